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
	if n.replica.Handover() != repl.FailoverNone {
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
	if ctx.Client.(*client).is(flagReplica) {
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
			offset = n.history.Offset
		}
		ctx.Int(offset)
		return
	}
	ctx.Array(3)
	ctx.BulkString("master")
	ctx.Int(n.history.Offset)
	m, count := ctx.Defer(), 0
	for _, l := range n.master.links {
		if l.state != online {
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

func (n *Node) replicationInfo(t *infoText) {
	if n.isReplica() {
		n.replicaInfo(t)
	} else {
		t.line("role", "master")
	}
	t.line("connected_slaves", len(n.master.links))
	if n.settings.minReplicas > 0 && n.settings.minReplicasLag > 0 {
		t.line("min_slaves_good_slaves", n.goodReplicas())
	}
	for i, l := range n.master.links {
		lag := int64(0)
		if l.state == online {
			lag = n.lag(l)
		}
		text := fmt.Sprintf("ip=%s,port=%d,state=%s,offset=%d,lag=%d", l.address(), l.port, l.state, l.ackOffset, lag)
		if n.version.Behaves(dualChannelSince) {
			text += ",type=replica"
		}
		t.line(fmt.Sprintf("slave%d", i), text)
	}
	if n.version.Behaves(dualChannelSince) {
		t.line("replicas_waiting_psync", 0)
	}
	t.line("master_failover_state", n.replica.Handover().String())
	t.line("master_replid", n.history.ID)
	t.line("master_replid2", n.history.ID2)
	t.line("master_repl_offset", n.history.Offset)
	t.line("second_repl_offset", n.history.Second)
	b := n.master.backlog
	t.line("repl_backlog_active", b != nil)
	t.line("repl_backlog_size", n.directives.Int("repl-backlog-size"))
	if b == nil {
		t.line("repl_backlog_first_byte_offset", 0)
		t.line("repl_backlog_histlen", 0)
		return
	}
	t.line("repl_backlog_first_byte_offset", b.First())
	t.line("repl_backlog_histlen", b.Len())
}

func (n *Node) replicaInfo(t *infoText) {
	f, v := &n.replica, n.replica.View()
	status, lastIO := "down", int64(-1)
	if f.Connected() {
		status, lastIO = "up", (n.nowMs-v.Heard)/1000
	}
	offset := n.history.Offset
	if !f.InHistory() {
		offset = 1 // Redis prints this until the replica has a place in a history
	}
	t.line("role", "slave")
	t.line("master_host", v.Master.Host)
	t.line("master_port", v.Master.Port)
	t.line("master_link_status", status)
	t.line("master_last_io_seconds_ago", lastIO)
	t.line("master_sync_in_progress", v.State == repl.LinkTransferring)
	unread := 0
	if f.client != nil {
		unread = len(f.client.in) // part of a command, or input that a pause holds back
	}
	t.line("slave_read_repl_offset", offset+int64(len(f.unapplied)+unread))
	t.line("slave_repl_offset", offset)
	if n.version.Behaves(dualChannelSince) {
		t.line("replicas_repl_buffer_size", 0)
		t.line("replicas_repl_buffer_peak", 0)
	}
	if s := v.Snapshot; v.State == repl.LinkTransferring {
		perc := 0.0 // as in Redis: odd while the total is -1 (not known yet), and 0 if there is no size
		if s.Total != 0 {
			perc = float64(s.Read) / float64(s.Total) * 100
		}
		t.line("master_sync_total_bytes", s.Total)
		t.line("master_sync_read_bytes", s.Read)
		t.line("master_sync_left_bytes", s.Total-s.Read)
		t.line("master_sync_perc", perc)
		t.line("master_sync_last_io_seconds_ago", (n.nowMs-v.Heard)/1000)
	}
	if !f.Connected() {
		down := int64(-1)
		if v.DownSince != 0 {
			down = (n.nowMs - v.DownSince) / 1000
		}
		t.line("master_link_down_since_seconds", down)
	}
	t.line("slave_priority", n.directives.Int("replica-priority"))
	t.line("slave_read_only", n.settings.readOnly)
	t.line("replica_announced", n.directives.Bool("replica-announced"))
}

// replStateToSave reports whether an RDB file should contain our place in the replication history, and which
// database the stream has selected.
func (n *Node) replStateToSave() (db int, ok bool) {
	if n.isReplica() {
		return n.replica.streamDB, n.replica.InHistory()
	}
	if n.master.backlog == nil {
		return 0, false
	}
	return max(n.feedDB, 0), true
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
		n.history.ID, n.history.Offset = id, offset
		n.replicationStep(repl.Recovered{})
		n.replica.streamDB, _ = strconv.Atoi(aux["repl-stream-db"])
		return
	}
	n.history.ID2, n.history.Second = id, offset+1
	n.history.Offset += offset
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

// port returns the port that clients connect to: the one without TLS if there is one.
func (n *Node) port() int { return cmp.Or(n.plainPort(), int(n.directives.Int("tls-port"))) }

// plainPort returns the port without TLS, 0 if there is none.
func (n *Node) plainPort() int {
	addr, port := n.server.Addr(), int(n.directives.Int("port"))
	if port == 0 && n.anyPort && addr != nil {
		_, port = splitAddr(addr.String())
	}
	return port
}

// peerPort returns the port that replicas and sentinels announce: the TLS port if replication uses TLS, otherwise the port for clients.
func (n *Node) peerPort() int {
	if port := n.directives.Int("tls-port"); port != 0 && n.directives.Bool("tls-replication") {
		return int(port)
	}
	return n.port()
}

func splitAddr(addr string) (host string, port int) {
	host = hostOf(addr)
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		port, _ = strconv.Atoi(addr[i+1:])
	}
	return host, port
}
