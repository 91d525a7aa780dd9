package node

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/node/command"
	"redislab/node/event"
	"redislab/node/repl"
	"redislab/node/resp"
	"redislab/node/version"
)

// masterState is what a node keeps to feed replicas: the backlog and the links.
type masterState struct {
	backlog         *repl.Backlog
	commandScratch  []byte // the last command of the stream, kept to reuse its memory
	replicaLinks    []*replicaLink
	noReplicasSince int64 // since when there are no replicas (ms), for repl-backlog-ttl
	runningSync     *outgoingSync
	cronSeconds     int64
}

// replicaState is how far a replica has come with its sync.
type replicaState int

const (
	waitBgsaveStart        replicaState = iota // until a snapshot begins
	waitBgsaveEnd                              // the snapshot is being written to disk
	replicaSendingSnapshot                     // the snapshot is being sent
	replicaOnline                              // gets the stream
)

func (s replicaState) String() string {
	return [...]string{"wait_bgsave", "wait_bgsave", "send_bulk", "online"}[s]
}

// rdbFilter is what a full sync leaves out for a client that asks for only a part, like redis-cli --functions-rdb, or for a replica that
// needs another format than that of the node's own file.
type rdbFilter struct {
	keys, functions bool
	format          int // of the RDB, 0 for the usual one
}

// replicaLink is what a master keeps for one replica.
type replicaLink struct {
	clusterID      string // "" unless it has announced one
	readsValkey9   bool   // it has announced version 9 or later
	c              *client
	state          replicaState
	port           int
	ip             string
	supportsEOF    bool // accepts a diskless sync
	psync2         bool
	rdbOnly        bool
	snapshotFilter rdbFilter

	fsyncedOffset int64 // what it has reported as synced to its append-only file

	ackOffset      int64
	lastAckAt      int64 // ms
	snapshotOffset int64 // replication offset of its snapshot
	streamOn       bool  // the stream begins with the first ACK
	nextOffset     int64 // stream offset to send next, 0 while it gets no stream
	conn           net.Conn
	waitingSince   int64 // when it began to wait for its snapshot (ms)

	writeMu         sync.Mutex   // guards writes to conn before the stream begins
	fullResyncReply string       // +FULLRESYNC, not sent yet
	syncOwnsConn    bool         // only the sync's goroutine may write to conn
	writeStartedAt  atomic.Int64 // when the write of a piece of a diskless sync began (ms), 0 if none is running
}

// ensureReplicaLink returns the client's replicaLink, which it creates at the first REPLCONF or PSYNC.
func (c *client) ensureReplicaLink() *replicaLink {
	if c.replica == nil {
		c.replica = &replicaLink{c: c}
	}
	return c.replica
}

// hasReplicationStream reports whether changes go into a replication stream of our own.
func (n *Node) hasReplicationStream() bool { return n.master.backlog != nil && !n.isReplica() }

// propagateNow appends one command to the stream. db is -1 for commands that do not depend
// on the database.
func (n *Node) propagateNow(db int, argv [][]byte) {
	if !n.hasReplicationStream() {
		return
	}
	buf := n.master.commandScratch[:0]
	if db >= 0 && db != n.lastPropagatedDB {
		n.lastPropagatedDB = db
		buf = resp.AppendCommand(buf, "SELECT", strconv.Itoa(db))
	}
	buf = resp.AppendCommand(buf, argv...)
	n.feedStream(buf)
	if cap(buf) <= 64<<10 { // one huge value must not pin its memory
		n.master.commandScratch = buf
	}
}

// dbForPropagatedMulti returns the database for the MULTI that encloses the queued changes. Since Redis 7.2, SELECT comes after MULTI.
func (n *Node) dbForPropagatedMulti() int {
	if n.version.Writes(version.Redis72) {
		return -1
	}
	return n.pendingPropagation[0].db
}

// feedStream appends bytes to the stream, which is the backlog, and notifies every replica that has its snapshot or waits for it
// to end.
func (n *Node) feedStream(p []byte) {
	n.replHistory.Offset += int64(len(p))
	n.master.backlog.Append(p)
	for _, l := range n.master.replicaLinks {
		if l.nextOffset > 0 && !l.c.hasFlag(flagCloseNow) {
			l.c.afterPush()
		}
	}
	n.master.trimBacklog()
}

// trimBacklog frees what every replica has been sent and the backlog need not keep.
func (m *masterState) trimBacklog() {
	b := m.backlog
	if b == nil {
		return
	}
	wanted := b.NextOffset()
	for _, l := range m.replicaLinks {
		if l.nextOffset > 0 && !l.c.hasFlag(flagCloseNow) {
			wanted = min(wanted, l.nextOffset)
		}
	}
	b.Trim(wanted)
}

// nextChunk returns the next piece of the stream for the replica, nil if it has everything.
func (l *replicaLink) nextChunk() []byte {
	if l.unsentBytes() == 0 {
		return nil
	}
	piece := l.c.n.master.backlog.At(l.nextOffset)
	l.nextOffset += int64(len(piece))
	return piece
}

// unsentBytes returns how many bytes of the stream are still to be sent to the replica.
func (l *replicaLink) unsentBytes() int64 {
	if b := l.c.n.master.backlog; b != nil && l.nextOffset > 0 {
		return b.NextOffset() - l.nextOffset
	}
	return 0
}

// createBacklog creates the backlog. Its first byte will be the next one of the stream.
func (n *Node) createBacklog() {
	n.master.backlog = repl.NewBacklog(int(n.directives.Int("repl-backlog-size")), n.replHistory.Offset+1)
	n.master.noReplicasSince = n.nowMs
}

func (n *Node) resizeBacklog() {
	if b := n.master.backlog; b != nil && b.Size() != int(n.directives.Int("repl-backlog-size")) {
		b.Resize(int(n.directives.Int("repl-backlog-size")))
	}
}

// cmdSync handles SYNC and PSYNC. The stream continues where the replica stopped if the backlog still has that part; otherwise a
// full sync begins.
func (n *Node) cmdSync(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	psync := ctx.Spec.Name == "psync"
	if c.hasFlag(flagReplica) {
		return
	}
	if psync && len(ctx.Argv) > 3 && !n.acceptFailover(ctx) {
		return
	}
	if n.replica.FailoverState() != repl.FailoverNone {
		ctx.Error(command.ErrSyncFailover)
		return
	}
	if n.isReplica() && !n.replica.Connected() {
		ctx.Error(command.ErrSyncNoMaster)
		return
	}
	if c.w.Len() > 0 {
		ctx.Error(command.ErrSyncPending)
		return
	}
	l := c.ensureReplicaLink()
	if l.snapshotFilter != (rdbFilter{}) && !l.supportsEOF {
		ctx.Error(command.ErrSyncFiltered)
		return
	}
	n.noticef("Replica %s asks for synchronization", l.name())
	n.emitEvent(event.PSync, "replica", l.name(), "request", parsePsync(ctx))
	if psync {
		id := ctx.Arg(1)
		offset, ok := intArg(ctx, 2)
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
		why := n.replHistory.PsyncRefusal(id, offset, n.master.backlog)
		if why == "" {
			n.acceptPartialSync(l, offset)
			return
		}
		if id == "?" {
			n.noticef("Full resync requested by replica %s", l.name())
		} else {
			n.noticef("Partial resynchronization not accepted: %s", why)
			n.stats.syncPartialError++
		}
	} else {
		c.flags |= flagLegacySync
	}
	n.stats.syncFull++
	n.beginFullSync(l)
}

func parsePsync(ctx *command.Ctx) string {
	words := make([]string, len(ctx.Argv))
	for i, a := range ctx.Argv {
		words[i] = string(a)
	}
	return strings.Join(words, " ")
}

// name returns the name of a replica in the log and the events: its address.
func (l *replicaLink) name() string {
	if l.port != 0 {
		return net.JoinHostPort(l.address(), strconv.Itoa(l.port))
	}
	return l.address() + ":<unknown-replica-port>"
}

// addReplicaLink adds a client to the replicas. Its connection leaves the event loop.
func (n *Node) addReplicaLink(l *replicaLink) error {
	c := l.c
	c.flags |= flagReplica
	if n.master.backlog == nil {
		// This is the first replica ever, or since the backlog was dropped. Earlier changes are in no stream, so the history
		// needs an ID that no replica knows.
		if !n.isReplica() {
			n.replHistory.Restart(n.newID())
		}
		n.createBacklog()
		n.noticef("Replication backlog created, my new replication IDs are '%s' and '%s'", n.replHistory.ID, n.replHistory.ID2)
	}
	s, err := c.t.Detach()
	if err != nil {
		return err
	}
	n.master.replicaLinks = append(n.master.replicaLinks, l)
	c.t, l.conn = s, s.Conn()
	return nil
}

// acceptPartialSync replies +CONTINUE and sends what the replica has missed.
func (n *Node) acceptPartialSync(l *replicaLink, offset int64) {
	if l.psync2 {
		l.c.w.Simple("CONTINUE " + n.replHistory.ID)
	} else {
		l.c.w.Simple("CONTINUE")
	}
	l.nextOffset = offset
	missed := l.unsentBytes()
	l.state, l.lastAckAt = replicaOnline, n.nowMs
	if err := n.addReplicaLink(l); err != nil {
		n.warnf("%v", err)
		l.c.closeAsync()
		return
	}
	n.stats.syncPartialOK++
	n.noticef("Partial resynchronization request from %s accepted. Sending %d bytes of backlog starting from offset %d.", l.name(), missed, offset)
	n.emitEvent(event.Continue, "replica", l.name(), "bytes", strconv.FormatInt(missed, 10), "offset", strconv.FormatInt(offset, 10))
	n.emitEvent(event.ReplicaOnline, "replica", l.name())
	l.c.markHasOutput()
}

// startStream starts to send the stream to a replica that has its snapshot.
func (n *Node) startStream(l *replicaLink) {
	l.streamOn = false
	l.c.holdOutput = false
	l.c.markHasOutput()
	n.noticef("Synchronization with replica %s succeeded", l.name())
	n.emitEvent(event.ReplicaOnline, "replica", l.name())
	if n.replHistory.Offset == 0 && !l.rdbOnly && !n.isReplica() && n.version.Behaves(version.Valkey91) {
		n.feedStream(resp.AppendCommand(nil, "ping")) // CLUSTER SLOTS leaves out a replica whose offset is 0
	}
}

// removeReplica forgets a replica whose connection closed.
func (n *Node) removeReplica(c *client) {
	l := c.replica
	i := slices.Index(n.master.replicaLinks, l)
	if i < 0 {
		return
	}
	n.master.replicaLinks = slices.Delete(n.master.replicaLinks, i, i+1)
	n.master.trimBacklog()
	if len(n.master.replicaLinks) == 0 {
		n.master.noReplicasSince = n.nowMs
	}
	n.logReplEvent("Connection with replica %s lost.", l.name())
	n.emitEvent(event.ReplicaGone, "replica", l.name())
	if n.master.runningSync != nil {
		n.master.runningSync.removeReplica(l)
	}
	n.onReplicasChanged()
}

// onReplicasChanged continues what waits for replicas to catch up: a shutdown or else a failover. It must be called after a replica has
// acknowledged more of the stream or has gone.
func (n *Node) onReplicasChanged() {
	if n.shutdown.active && !n.hasLaggingReplicas() {
		n.finishShutdown()
		return
	}
	n.replicationStep(repl.ReplicasChanged{})
}

// disconnectReplicas closes the connections of all replicas, so that they reconnect and sync again.
func (m *masterState) disconnectReplicas() {
	for _, l := range slices.Clone(m.replicaLinks) {
		l.c.closeAsync()
		if l.conn != nil {
			l.conn.Close()
		}
	}
}

// countGoodReplicas counts the replicas whose last acknowledgement is recent enough for min-replicas-to-write.
func (n *Node) countGoodReplicas() (good int) {
	for _, l := range n.master.replicaLinks {
		if l.state == replicaOnline && n.replicaLagSeconds(l) <= n.settings.minReplicasLag {
			good++
		}
	}
	return good
}

// replicaLagSeconds returns the number of seconds since the replica's last acknowledgement.
func (n *Node) replicaLagSeconds(l *replicaLink) int64 { return n.nowMs/1000 - l.lastAckAt/1000 }
