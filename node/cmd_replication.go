package node

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"redislab/node/command"
	"redislab/node/persist"
	"redislab/node/repl"
	"redislab/node/version"
)

func (n *Node) replicationHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"replicaof": n.cmdReplicaof, "slaveof": n.cmdReplicaof, "role": n.cmdRole, "wait": n.cmdWait, "waitaof": n.cmdWaitAOF,
		"replconf": n.cmdReplconf, "psync": n.cmdSync, "sync": n.cmdSync, "failover": n.cmdFailover,
	}
}

func (n *Node) cmdReplicaof(ctx *command.Ctx) {
	if n.cluster != nil {
		ctx.Error(command.ErrReplicaofCluster)
		return
	}
	if n.replica.FailoverState() != repl.FailoverNone {
		ctx.Error(command.ErrReplicaofFailover)
		return
	}
	host, word := ctx.Arg(1), ctx.Arg(2)
	if strings.EqualFold(host, "no") && strings.EqualFold(word, "one") {
		if n.isReplica() {
			n.replicationStep(repl.Unfollow{})
			n.replNoticef("MASTER MODE enabled (user request from '%s')", ctx.Client.(*client).logLine())
		}
		ctx.OK()
		return
	}
	if ctx.Client.(*client).hasFlag(flagReplica) {
		ctx.Error("ERR Command is not valid when client is a replica.")
		return
	}
	port, ok := intArg(ctx, 2)
	if !ok || port < 0 || port > 65535 {
		ctx.Error(command.ErrMasterPort)
		return
	}
	if master := n.replica.View().Master; strings.EqualFold(master.Host, host) && master.Port == int(port) {
		n.replNoticef("REPLICAOF would result into synchronization with the master we are already connected with. No operation performed.")
		ctx.Simple("OK Already connected to specified master")
		return
	}
	n.replicationStep(repl.Follow{Host: host, Port: int(port)})
	n.noticef("REPLICAOF %s:%d enabled (user request from '%s')", host, port, ctx.Client.(*client).logLine())
	ctx.OK()
}

func (n *Node) cmdRole(ctx *command.Ctx) {
	if n.isReplica() {
		v := n.replica.View()
		ctx.Array(5)
		ctx.BulkString("slave")
		ctx.BulkString(v.Master.Host)
		ctx.Int(int64(v.Master.Port))
		ctx.BulkString(v.State.String())
		offset := int64(-1)
		if n.replica.Connected() {
			offset = n.replHistory.Offset
		}
		ctx.Int(offset)
		return
	}
	ctx.Array(3)
	ctx.BulkString("master")
	ctx.Int(n.replHistory.Offset)
	m, count := ctx.Defer(), 0
	for _, l := range n.master.replicaLinks {
		if l.state != replicaOnline {
			continue
		}
		ctx.Array(3)
		ctx.BulkString(l.address())
		ctx.BulkString(strconv.Itoa(l.port))
		ctx.BulkString(strconv.FormatInt(l.ackOffset, 10))
		count++
	}
	ctx.PutArray(m, count)
}

// address returns the address that the replica announced, or else the one that it comes from.
func (l *replicaLink) address() string {
	if l.ip != "" {
		return l.ip
	}
	return l.c.ip()
}

// dualChannelSince is the release that can send the snapshot and the stream side by side. A node never does, like a server with
// dual-channel-replication-enabled no, so the figures about that are 0.
const dualChannelSince = version.Valkey80

func (n *Node) writeReplicationInfo(t *infoText) {
	if n.isReplica() {
		n.writeReplicaInfo(t)
	} else {
		t.addLine("role", "master")
	}
	t.addLine("connected_slaves", len(n.master.replicaLinks))
	if n.settings.minReplicas > 0 && n.settings.minReplicasLag > 0 {
		t.addLine("min_slaves_good_slaves", n.countGoodReplicas())
	}
	for i, l := range n.master.replicaLinks {
		lag := int64(0)
		if l.state == replicaOnline {
			lag = n.replicaLagSeconds(l)
		}
		text := fmt.Sprintf("ip=%s,port=%d,state=%s,offset=%d,lag=%d", l.address(), l.port, l.state, l.ackOffset, lag)
		if n.version.Behaves(dualChannelSince) {
			text += ",type=replica"
		} else if n.version.Behaves(version.Redis88) {
			text += ",io-thread=0"
		}
		t.addLine(fmt.Sprintf("slave%d", i), text)
	}
	if n.version.Behaves(dualChannelSince) {
		t.addLine("replicas_waiting_psync", 0)
	}
	t.addLine("master_failover_state", n.replica.FailoverState().String())
	t.addLine("master_replid", n.replHistory.ID)
	t.addLine("master_replid2", n.replHistory.ID2)
	t.addLine("master_repl_offset", n.replHistory.Offset)
	t.addLine("second_repl_offset", n.replHistory.Second)
	b := n.master.backlog
	t.addLine("repl_backlog_active", b != nil)
	t.addLine("repl_backlog_size", n.directives.Int("repl-backlog-size"))
	if b == nil {
		t.addLine("repl_backlog_first_byte_offset", 0)
		t.addLine("repl_backlog_histlen", 0)
		return
	}
	t.addLine("repl_backlog_first_byte_offset", b.FirstOffset())
	t.addLine("repl_backlog_histlen", b.Len())
}

func (n *Node) writeReplicaInfo(t *infoText) {
	f, v := &n.replica, n.replica.View()
	status, lastIO := "down", int64(-1)
	if f.Connected() {
		status, lastIO = "up", (n.nowMs-v.Heard)/1000
	}
	offset := n.replHistory.Offset
	if !f.HasMasterHistory() {
		offset = 1 // Redis prints this until the replica has a place in a history
	}
	t.addLine("role", "slave")
	t.addLine("master_host", v.Master.Host)
	t.addLine("master_port", v.Master.Port)
	t.addLine("master_link_status", status)
	t.addLine("master_last_io_seconds_ago", lastIO)
	t.addLine("master_sync_in_progress", v.State == repl.LinkTransferring)
	unread := 0
	if f.masterClient != nil {
		unread = len(f.masterClient.queryBuf) // part of a command, or input that a pause holds back
	}
	t.addLine("slave_read_repl_offset", offset+int64(len(f.unapplied)+unread))
	t.addLine("slave_repl_offset", offset)
	if n.version.Behaves(dualChannelSince) {
		t.addLine("replicas_repl_buffer_size", 0)
		t.addLine("replicas_repl_buffer_peak", 0)
	} else if n.version.Behaves(version.Redis88) {
		t.addLine("replica_full_sync_buffer_size", 0)
		t.addLine("replica_full_sync_buffer_peak", 0)
	}
	if s := v.Snapshot; v.State == repl.LinkTransferring {
		perc := 0.0 // as in Redis: odd while the total is -1 (not known yet), and 0 if there is no size
		if s.Total != 0 {
			perc = float64(s.Read) / float64(s.Total) * 100
		}
		t.addLine("master_sync_total_bytes", s.Total)
		t.addLine("master_sync_read_bytes", s.Read)
		t.addLine("master_sync_left_bytes", s.Total-s.Read)
		t.addLine("master_sync_perc", perc)
		t.addLine("master_sync_last_io_seconds_ago", (n.nowMs-v.Heard)/1000)
	}
	if !f.Connected() {
		down := int64(-1)
		if v.DownSince != 0 {
			down = (n.nowMs - v.DownSince) / 1000
		}
		t.addLine("master_link_down_since_seconds", down)
	}
	t.addLine("slave_priority", n.directives.Int("replica-priority"))
	t.addLine("slave_read_only", n.settings.replicaReadOnly)
	t.addLine("replica_announced", n.directives.Bool("replica-announced"))
}

// replStateToSave reports whether an RDB file should contain our place in the replication history, and which
// database the stream has selected.
func (n *Node) replStateToSave() (db int, ok bool) {
	if n.isReplica() {
		return n.replica.streamDB, n.replica.HasMasterHistory()
	}
	if n.master.backlog == nil {
		return 0, false
	}
	return max(n.lastPropagatedDB, 0), true
}

// restoreReplState continues from the place in the replication history that our own RDB file contains. A replica offers that place to its
// master. A master keeps it as its second ID, for the replicas that it had.
func (n *Node) restoreReplState(l *persist.Load) {
	aux := l.Aux
	id := aux["repl-id"]
	offset, err := strconv.ParseInt(aux["repl-offset"], 10, 64)
	if len(id) != len(repl.NoID) || err != nil || offset < 0 {
		return
	}
	if n.startsAsReplica() {
		n.replHistory.ID, n.replHistory.Offset = id, offset
		n.replicationStep(repl.Recovered{})
		n.replica.streamDB, _ = strconv.Atoi(aux["repl-stream-db"])
		return
	}
	n.replHistory.ID2, n.replHistory.Second = id, offset+1
	n.replHistory.Offset += offset
	n.createBacklog()
	// The replicas still have the keys that were expired when we loaded the file.
	word := "DEL"
	if n.settings.lazyExpire {
		word = "UNLINK"
	}
	for _, k := range l.Expired {
		n.propagateNow(k.DB, [][]byte{[]byte(word), []byte(k.Name)})
	}
}

// clientPort returns the port that clients connect to: the one without TLS if there is one.
func (n *Node) clientPort() int { return cmp.Or(n.plaintextPort(), int(n.directives.Int("tls-port"))) }

// plaintextPort returns the port without TLS, 0 if there is none.
func (n *Node) plaintextPort() int {
	addr, port := n.server.Addr(), int(n.directives.Int("port"))
	if port == 0 && n.picksFreePort && addr != nil {
		_, port = splitAddr(addr.String())
	}
	return port
}

// replicationPort returns the port that replicas and sentinels announce: the TLS port if replication uses TLS, otherwise the port for clients.
func (n *Node) replicationPort() int {
	if port := n.directives.Int("tls-port"); port != 0 && n.directives.Bool("tls-replication") {
		return int(port)
	}
	return n.clientPort()
}

func splitAddr(addr string) (host string, port int) {
	host = hostOfAddr(addr)
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		port, _ = strconv.Atoi(addr[i+1:])
	}
	return host, port
}
