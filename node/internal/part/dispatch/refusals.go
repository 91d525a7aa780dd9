package dispatch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/keyspace"
	"redislab/node/redis/version"
)

// Before a command runs, Dispatch calls accessRefusal, RouteError and stateRefusal in turn. All checks are in the order of
// processCommand in Redis's server.c, because a client sees only the first error. EXEC is checked once for its whole
// queue; if it is refused, the reply is EXECABORT (see Reject). For a blocked command that runs again, see
// RefusalOnWake.

// accessRefusal returns why the client may not run a command at all, "" if it may.
func (d *Dispatcher) accessRefusal(c *clients.Client, spec *command.Spec, argv [][]byte) string {
	if spec.Flags&command.Protected != 0 && !d.allowsProtectedCommand(c, spec) {
		return command.DebugNotAllowed(spec.Name)
	}
	if c.NeedsAuth() && spec.Flags&command.NoAuth == 0 {
		return command.ErrNoAuth
	}
	if c.Multi != nil && spec.Flags&command.NoMulti != 0 {
		return d.notInMultiError(spec)
	}
	if c.User.Unlimited() {
		return ""
	}
	if reason := c.CheckACL(spec, argv); reason != acl.Allowed {
		return c.DenialReply(reason, spec)
	}
	return ""
}

// stateRefusal returns why a command with these flags may not run now, "" if it may.
func (d *Dispatcher) stateRefusal(c *clients.Client, spec *command.Spec, argv [][]byte, flags command.Flags) string {
	lacks := ^flags
	if spec.Name == "exec" && c.Multi != nil {
		flags |= c.Multi.CombinedFlags
		lacks |= c.Multi.MissingFlags // EXEC itself may run on stale data or during a load, its commands perhaps not
	}
	write := flags&command.Write != 0
	busy := d.Scripts.Running() // a script is running and lets clients in, see Busy
	if d.HasMemoryLimit() && !busy {
		denied := flags&command.DenyOOM != 0 || c.RefusesQueueOnOOM(spec)
		c.RecountMemory() // includes the reply to the previous command
		over := d.Keyspace.MakeRoomByEviction(c.IncomingBytes(argv), flags&command.DenyOOM != 0) == keyspace.EvictFailed || !c.HasFlag(clients.FlagMaster) && d.Keyspace.ArgsWouldExceedMemory(spec, argv, c.IncomingBytes(argv))
		d.Scripts.NoteOverMaxmemory(over)
		if over && denied {
			return command.ErrOOM
		}
	}
	if d.Clients.IsTracking() {
		d.Clients.TrimTrackingTable()
	}
	if write || spec.Name == "ping" {
		if text := d.WriteRefusal(c, write); text != "" {
			return text
		}
	}
	if c.W.Proto == 2 && d.Clients.PubSub.Count(c) > 0 && !allowedInPubSub(spec) {
		return fmt.Sprintf(command.ErrPubSubContextF, spec.FullName())
	}
	if d.Version == version.Valkey80 && strings.HasSuffix(spec.Name, "unsubscribe") && d.Clients.PubSub.Count(c) == 0 {
		return fmt.Sprintf(command.ErrNoSubF, spec.Name)
	}
	if d.Replication.IsStaleReplica() && lacks&command.Stale != 0 {
		return command.ErrMasterDown
	}
	if d.Disk.IsLoading() && lacks&command.Loading != 0 || d.Disk.LoadsAsync() && flags&command.NoAsyncLoading != 0 {
		return d.Directives.Named(command.ErrLoading)
	}
	if busy && spec.Flags&command.AllowBusy == 0 {
		return d.Scripts.BusyReply()
	}
	if c.HasFlag(clients.FlagReplica) && flags&(command.Write|command.ReadOnly|command.MayReplicate) != 0 {
		return command.ErrReplicaInteract
	}
	return ""
}

// errMasterWriteAfterFailedSave is why a replica ends when its master sends a write after a failed save, see AOFWriteRefusal.
var errMasterWriteAfterFailedSave = errors.New("the last background save failed")

// WriteRefusal returns why a write is refused, "" if it is not: the last save or write to the append-only file
// failed, too few replicas are connected, or this is a read-only replica. Failed saves and writes make PING fail too.
func (d *Dispatcher) WriteRefusal(c *clients.Client, write bool) string {
	s := &d.Settings
	if s.StopWritesOnSaveError && d.HasSavePoints() && d.Disk.LastSaveFailed() {
		if !c.HasFlag(clients.FlagMaster) {
			return d.Directives.Named(command.ErrMisconf)
		}
		d.Disk.AOFWriteRefusal(c, write, errMasterWriteAfterFailedSave)
	}
	if err := d.Disk.AOF.Refusal(); err != nil {
		if text := d.Disk.AOFWriteRefusal(c, write, err); text != "" {
			return text
		}
	}
	if !write {
		return ""
	}
	if !d.Replication.IsReplica() && !c.HasFlag(clients.FlagMaster|clients.FlagSlotImport) && s.MinReplicas > 0 && s.MinReplicasLag > 0 && d.Replication.CountGoodReplicas() < s.MinReplicas {
		return command.ErrNoReplicas
	}
	if d.Replication.IsReplica() && s.ReplicaReadOnly && !c.HasFlag(clients.FlagMaster) {
		return command.ErrReadOnly
	}
	return ""
}

func allowedInPubSub(spec *command.Spec) bool {
	if spec.Parent != "" {
		return false // SLOWLOG RESET is not RESET
	}
	switch spec.Name {
	case "ping", "subscribe", "ssubscribe", "sunsubscribe", "unsubscribe", "psubscribe", "punsubscribe", "quit", "reset":
		return true
	}
	return false
}

// allowsProtectedCommand applies enable-debug-command and the other enable-*-command directives.
func (d *Dispatcher) allowsProtectedCommand(c *clients.Client, spec *command.Spec) bool {
	name := cmp.Or(spec.Parent, spec.Name)
	switch d.Directives.String("enable-" + name + "-command") {
	case "yes":
		return true
	case "local":
		return d.IsLocal(c.IP())
	}
	return false
}

// lookupError returns the reply to a command that the table can't run.
func (d *Dispatcher) lookupError(spec *command.Spec, argv [][]byte, outcome command.Outcome) string {
	text := outcome.Error(spec, argv)
	if len(argv) == 1 && d.Version.Behaves(version.Redis88) {
		return strings.TrimSuffix(text, ", with args beginning with: ")
	}
	return text
}

// notInMultiError returns the reply to a command that a transaction can't have.
func (d *Dispatcher) notInMultiError(spec *command.Spec) string {
	if d.Version.Behaves(version.Valkey91) {
		return strings.Replace(command.ErrNotInMulti, "Command", "Command '"+spec.FullName()+"'", 1)
	}
	return command.ErrNotInMulti
}

// RefusalOnWake returns the error for a woken command that may not run any more, "" if it may.
func (d *Dispatcher) RefusalOnWake(c *clients.Client, b *clients.Block) string {
	if !d.Version.Behaves(clients.RerunOnWakeSince) || d.Disk.IsLoading() {
		return ""
	}
	refusal := d.accessRefusal(c, b.Spec, b.Argv)
	if refusal == "" && d.ClusterOpen {
		if b.AfterAsking {
			c.Flags |= clients.FlagAsking
		}
		refusal = d.Cluster.RouteError(c, b.Spec, b.Argv, b.Spec.Flags)
		c.Flags &^= clients.FlagAsking
	}
	if refusal == "" {
		refusal = d.stateRefusal(c, b.Spec, b.Argv, b.Spec.Flags)
	}
	return refusal
}
