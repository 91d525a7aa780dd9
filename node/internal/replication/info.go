package replication

import (
	"fmt"

	"redislab/node/internal/core"
	"redislab/node/repl"
	"redislab/node/version"
)

// dualChannelSince is the release that can send the snapshot and the stream side by side. A node never does, like a server with
// dual-channel-replication-enabled no, so the figures about that are 0.
const dualChannelSince = version.Valkey80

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
