// Package replication connects a node to its master and its replicas. It carries out what the state machine of package repl decides,
// sends and receives snapshots, and feeds the replication stream.
package replication

import (
	"fmt"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/storage"
	"redislab/node/machine/cluster"
	"redislab/node/machine/repl"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Shell holds both sides of replication, since a replica may have replicas of its own.
type Shell struct {
	Needs
	Counters Counters

	lastPropagatedDB int // database of the last propagated command, -1 unknown
	history          repl.History
	master           masterState
	replica          replicaRoleState
}

// Counters are replication's figures in INFO. CONFIG RESETSTAT clears them.
type Counters struct {
	SyncFull, SyncPartialOK, SyncPartialError int64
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

// dualChannelSince is the release that can send the snapshot and the stream side by side. A node never does, like a server with
// dual-channel-replication-enabled no, so the figures about that are 0.
const dualChannelSince = version.Valkey80

// WriteInfo writes INFO replication.
func (rep *Shell) WriteInfo(t *core.InfoText) {
	if rep.IsReplica() {
		rep.writeReplicaInfo(t)
	} else {
		t.AddLine("role", "master")
	}
	t.AddLine("connected_slaves", len(rep.master.replicaLinks))
	if rep.Settings.MinReplicas > 0 && rep.Settings.MinReplicasLag > 0 {
		t.AddLine("min_slaves_good_slaves", rep.CountGoodReplicas())
	}
	for i, l := range rep.master.replicaLinks {
		lag := rep.replicaLagSeconds(l)
		text := fmt.Sprintf("ip=%s,port=%d,state=%s,offset=%d,lag=%d", l.address(), l.port, l.state, l.ackOffset, lag)
		if rep.Version.Behaves(dualChannelSince) {
			text += ",type=replica"
		} else if rep.Version.Behaves(version.Redis88) {
			text += ",io-thread=0"
		}
		t.AddLine(fmt.Sprintf("slave%d", i), text)
	}
	if rep.Version.Behaves(dualChannelSince) {
		t.AddLine("replicas_waiting_psync", 0)
	}
	t.AddLine("master_failover_state", rep.replica.FailoverState().String())
	t.AddLine("master_replid", rep.history.ID)
	t.AddLine("master_replid2", rep.history.ID2)
	t.AddLine("master_repl_offset", rep.history.Offset)
	t.AddLine("second_repl_offset", rep.history.Second)
	b := rep.master.backlog
	t.AddLine("repl_backlog_active", b != nil)
	t.AddLine("repl_backlog_size", rep.Directives.Int("repl-backlog-size"))
	if b == nil {
		t.AddLine("repl_backlog_first_byte_offset", 0)
		t.AddLine("repl_backlog_histlen", 0)
		return
	}
	t.AddLine("repl_backlog_first_byte_offset", b.FirstOffset())
	t.AddLine("repl_backlog_histlen", b.Len())
}

func (rep *Shell) writeReplicaInfo(t *core.InfoText) {
	f, v := &rep.replica, rep.replica.View()
	status, lastIO := "down", int64(-1)
	if f.Connected() {
		status, lastIO = "up", (rep.NowMs-v.Heard)/1000
	}
	offset := rep.history.Offset
	if !f.HasMasterHistory() {
		offset = 1 // Redis prints this until the replica has a place in a history
	}
	t.AddLine("role", "slave")
	t.AddLine("master_host", v.Master.Host)
	t.AddLine("master_port", v.Master.Port)
	t.AddLine("master_link_status", status)
	t.AddLine("master_last_io_seconds_ago", lastIO)
	t.AddLine("master_sync_in_progress", v.State == repl.LinkTransferring)
	unread := 0
	if f.masterClient != nil {
		unread = len(f.masterClient.QueryBuf) // part of a command, or input that a pause holds back
	}
	t.AddLine("slave_read_repl_offset", offset+int64(len(f.unapplied)+unread))
	t.AddLine("slave_repl_offset", offset)
	if rep.Version.Behaves(dualChannelSince) {
		t.AddLine("replicas_repl_buffer_size", 0)
		t.AddLine("replicas_repl_buffer_peak", 0)
	} else if rep.Version.Behaves(version.Redis88) {
		t.AddLine("replica_full_sync_buffer_size", 0)
		t.AddLine("replica_full_sync_buffer_peak", 0)
	}
	if s := v.Snapshot; v.State == repl.LinkTransferring {
		perc := 0.0 // as in Redis: odd while the total is -1 (not known yet), and 0 if there is no size
		if s.Total != 0 {
			perc = float64(s.Read) / float64(s.Total) * 100
		}
		t.AddLine("master_sync_total_bytes", s.Total)
		t.AddLine("master_sync_read_bytes", s.Read)
		t.AddLine("master_sync_left_bytes", s.Total-s.Read)
		t.AddLine("master_sync_perc", perc)
		t.AddLine("master_sync_last_io_seconds_ago", (rep.NowMs-v.Heard)/1000)
	}
	if !f.Connected() {
		down := int64(-1)
		if v.DownSince != 0 {
			down = (rep.NowMs - v.DownSince) / 1000
		}
		t.AddLine("master_link_down_since_seconds", down)
	}
	t.AddLine("slave_priority", rep.Directives.Int("replica-priority"))
	t.AddLine("slave_read_only", rep.Settings.ReplicaReadOnly)
	t.AddLine("replica_announced", rep.Directives.Bool("replica-announced"))
}
