// Package replication connects a node to its master and its replicas. It carries out what the state machine of package repl decides,
// sends and receives snapshots, and feeds the replication stream.
package replication

import (
	"fmt"
	"time"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/internal/clients"
	"redislab/node/internal/core"
	"redislab/node/internal/storage"
	"redislab/node/repl"
	"redislab/node/resp"
	"redislab/node/script"
	"redislab/node/store"
)

// Shell holds both sides of replication, since a replica may have replicas of its own.
type Shell struct {
	Needs

	lastPropagatedDB int // database of the last propagated command, -1 unknown
	history          repl.History
	master           masterState
	replica          replicaRoleState
}

// Needs is what a Shell uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients *clients.Registry
	Disk    *storage.Disk

	Cluster interface {
		AdoptOpenSlots(aux map[string]string)
		CheckPendingSetSlots()
		Machine() *cluster.Machine
		Member(id string) (member cluster.NodeView, known bool)
		RedirectBlockedClients()
		ReportProgress()
	}
	Scripts interface {
		Caller() *clients.Client
		Libraries() *script.Functions
		LibraryChecker() func(code []byte) error
		LibraryLoader(set *script.Functions) func(code string) error
	}
	Keyspace interface {
		FlushAll() (removed int)
		ReplaceKeyspace(ks *store.Keyspace)
	}
	Shutdown interface {
		Finish()
		Waits() bool
	}
	Dispatcher interface {
		Call(c *clients.Client, spec *command.Spec, argv [][]byte)
		Dispatch(c *clients.Client, argv [][]byte) (waits bool)
	}
}

// Init makes the node a master with a new history.
func (rep *Shell) Init() {
	rep.history, rep.lastPropagatedDB = repl.NewHistory(rep.NewID()), -1
	rep.replica.Follower = repl.NewFollower(replicaMachineHost{rep})
}

// CopyRole gives a fork the role and history of its original, but no links.
func (rep *Shell) CopyRole(from *Shell) {
	rep.history = from.history
	rep.replica.Follower = from.replica.CopyFor(replicaMachineHost{rep})
}

// Close closes the connection to the master when the node ends.
func (rep *Shell) Close() {
	if l := rep.replica.link; l != nil && l.conn != nil {
		l.conn.Close()
	}
}

// ID returns master_replid.
func (rep *Shell) ID() string { return rep.history.ID }

// Offset returns master_repl_offset.
func (rep *Shell) Offset() int64 { return rep.history.Offset }

// ReplicaCount returns connected_slaves.
func (rep *Shell) ReplicaCount() int { return len(rep.master.replicaLinks) }

// Backlog returns the backlog for reading; nil if there is none.
func (rep *Shell) Backlog() *repl.Backlog { return rep.master.backlog }

// Follower returns the state machine for reading.
func (rep *Shell) Follower() *repl.Follower { return rep.replica.Follower }

const CronInterval = time.Second

// Cron keeps links alive and notices dead ones.
func (rep *Shell) Cron() {
	m := &rep.master
	if rep.Disk.RunningLoad() == nil && !rep.Now.Before(rep.replica.nextTickAt) {
		rep.replica.Tick(rep.Now)
		rep.runReplicationOutputs()
	}
	rep.sendAck()
	m.cronSeconds++
	if len(m.replicaLinks) > 0 {
		if m.cronSeconds%max(rep.Settings.ReplPingPeriod, 1) == 0 && rep.HasReplicationStream() && !rep.Clients.Pause.IsForFailover() {
			rep.feedStream(resp.AppendCommand(nil, "ping"))
		}
		rep.sendKeepalives()
		rep.dropTimedOutReplicas()
		rep.maybeStartSync()
	}
	rep.expireBacklog()
	rep.onReplicasChanged()
}

// expireBacklog frees the backlog of a master that has had no replicas for repl-backlog-ttl seconds. The node gets a new replication ID
// too, because without a backlog nobody could tell what a former replica has missed.
func (rep *Shell) expireBacklog() {
	m := &rep.master
	ttl := rep.Directives.Int("repl-backlog-ttl")
	if len(m.replicaLinks) > 0 || m.backlog == nil || rep.IsReplica() || ttl == 0 || rep.NowMs-m.noReplicasSince <= ttl*1000 {
		return
	}
	rep.history.Restart(rep.NewID())
	m.backlog = nil
	rep.Noticef("Replication backlog freed after %d seconds without connected replicas.", ttl)
}

// replNoticef logs a line about replication in the words of the node's version.
func (rep *Shell) replNoticef(format string, args ...any) {
	rep.Noticef(repl.WordingFor(rep.Version, format), args...)
}

// replErrorf returns an error for the log, in the words of the node's version.
func (rep *Shell) replErrorf(format string, args ...any) error {
	return fmt.Errorf(repl.WordingFor(rep.Version, format), args...)
}
