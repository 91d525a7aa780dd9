package node

import (
	"errors"
	"fmt"
	"strings"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/version"
)

// Before a command runs, dispatch calls accessRefusal, route and stateRefusal in turn. All checks are in the order of
// processCommand in Redis's server.c, because a client sees only the first error. EXEC is checked once for its whole
// queue; if it is refused, the reply is EXECABORT (see reject). For a blocked command that runs again, see
// refusalOnWake.

// accessRefusal returns why the client may not run a command at all, "" if it may.
func (n *Node) accessRefusal(c *client, spec *command.Spec, argv [][]byte) string {
	if spec.Flags&command.Protected != 0 && !n.allowsProtectedCommand(c, spec) {
		return command.DebugNotAllowed(spec.Name)
	}
	if c.needsAuth() && spec.Flags&command.NoAuth == 0 {
		return command.ErrNoAuth
	}
	if c.multi != nil && spec.Flags&command.NoMulti != 0 {
		return n.notInMultiError(spec)
	}
	if c.user.Unlimited() {
		return ""
	}
	if reason := c.checkACL(spec, argv); reason != acl.Allowed {
		return c.denialReply(reason, spec)
	}
	return ""
}

// stateRefusal returns why a command with these flags may not run now, "" if it may.
func (n *Node) stateRefusal(c *client, spec *command.Spec, argv [][]byte, flags command.Flags) string {
	lacks := ^flags
	if spec.Name == "exec" && c.multi != nil {
		flags |= c.multi.combinedFlags
		lacks |= c.multi.missingFlags // EXEC itself may run on stale data or during a load, its commands perhaps not
	}
	write := flags&command.Write != 0
	busy := n.scripts.currentRun != nil // a script is running and lets clients in, see Busy
	if n.hasMemoryLimit() && !busy {
		denied := flags&command.DenyOOM != 0 || c.refusesQueueOnOOM(spec)
		c.recountMemory() // includes the reply to the previous command
		n.scripts.wasOverMaxmemory = n.makeRoomByEviction(c.incomingBytes(argv), flags&command.DenyOOM != 0) == evictFailed || !c.hasFlag(flagMaster) && n.argsWouldExceedMemory(spec, argv, c.incomingBytes(argv))
		if n.scripts.wasOverMaxmemory && denied {
			return command.ErrOOM
		}
	}
	if n.tracking.active {
		n.trimTrackingTable()
	}
	if write || spec.Name == "ping" {
		if text := n.writeRefusal(c, write); text != "" {
			return text
		}
	}
	if c.w.Proto == 2 && n.pubsub.Count(c) > 0 && !allowedInPubSub(spec) {
		return fmt.Sprintf(command.ErrPubSubContextF, spec.FullName())
	}
	if n.version == version.Valkey80 && strings.HasSuffix(spec.Name, "unsubscribe") && n.pubsub.Count(c) == 0 {
		return fmt.Sprintf(command.ErrNoSubF, spec.Name)
	}
	if n.isStaleReplica() && lacks&command.Stale != 0 {
		return command.ErrMasterDown
	}
	if n.loading.active && lacks&command.Loading != 0 || n.loading.isAsync() && flags&command.NoAsyncLoading != 0 {
		return n.directives.Named(command.ErrLoading)
	}
	if busy && spec.Flags&command.AllowBusy == 0 {
		return n.directives.Named(n.scripts.currentRun.busyError())
	}
	if c.hasFlag(flagReplica) && flags&(command.Write|command.ReadOnly|command.MayReplicate) != 0 {
		return command.ErrReplicaInteract
	}
	return ""
}

// errMasterWriteAfterFailedSave is why a replica ends when its master sends a write after a failed save, see aofWriteRefusal.
var errMasterWriteAfterFailedSave = errors.New("the last background save failed")

// writeRefusal returns why a write is refused, "" if it is not: the last save or write to the append-only file
// failed, too few replicas are connected, or this is a read-only replica. Failed saves and writes make PING fail too.
func (n *Node) writeRefusal(c *client, write bool) string {
	s := &n.settings
	if s.stopWritesOnSaveError && n.saveState.hasSavePoints && !n.saveState.lastSaveOK {
		if !c.hasFlag(flagMaster) {
			return n.directives.Named(command.ErrMisconf)
		}
		n.aofWriteRefusal(c, write, errMasterWriteAfterFailedSave)
	}
	if err := n.aof.Refusal(); err != nil {
		if text := n.aofWriteRefusal(c, write, err); text != "" {
			return text
		}
	}
	if !write {
		return ""
	}
	if !n.isReplica() && !c.hasFlag(flagMaster|flagSlotImport) && s.minReplicas > 0 && s.minReplicasLag > 0 && n.countGoodReplicas() < s.minReplicas {
		return command.ErrNoReplicas
	}
	if n.isReplica() && s.replicaReadOnly && !c.hasFlag(flagMaster) {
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
func (n *Node) allowsProtectedCommand(c *client, spec *command.Spec) bool {
	name := spec.Name
	if spec.Parent != "" {
		name = spec.Parent
	}
	switch n.directives.String("enable-" + name + "-command") {
	case "yes":
		return true
	case "local":
		return n.isLocal(c.ip())
	}
	return false
}
