package replication

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/storage"
	"redislab/node/machine/repl"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
	"redislab/node/resp"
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

// replicaLink is what a master keeps for one replica.
type replicaLink struct {
	rep            *Shell
	clusterID      string // "" unless it has announced one
	readsValkey9   bool   // it has announced version 9 or later
	c              *clients.Client
	state          replicaState
	port           int
	ip             string
	supportsEOF    bool // accepts a diskless sync
	psync2         bool
	rdbOnly        bool
	snapshotFilter storage.RDBFilter

	fsyncedOffset int64 // what it has reported as synced to its append-only file

	ackOffset    int64
	lastAckAt    int64 // ms
	streamOn     bool  // the stream begins with the first ACK
	nextOffset   int64 // stream offset to send next, 0 while it gets no stream
	conn         net.Conn
	waitingSince int64 // when it began to wait for its snapshot (ms)

	writeMu         sync.Mutex   // guards writes to conn before the stream begins
	fullResyncReply string       // +FULLRESYNC, not sent yet
	syncOwnsConn    bool         // only the sync's goroutine may write to conn
	writeStartedAt  atomic.Int64 // when the write of a piece of a diskless sync began (ms), 0 if none is running
}

// ensureReplicaLink returns the client's replicaLink, which it creates at the first REPLCONF or PSYNC.
func (rep *Shell) ensureReplicaLink(c *clients.Client) *replicaLink {
	if c.Replica == nil {
		c.Replica = &replicaLink{rep: rep, c: c}
	}
	return c.Replica.(*replicaLink)
}

// HasReplicationStream reports whether changes go into a replication stream of our own.
func (rep *Shell) HasReplicationStream() bool { return rep.master.backlog != nil && !rep.IsReplica() }

// PropagateNow appends one command to the stream. db is -1 for commands that do not depend
// on the database.
func (rep *Shell) PropagateNow(db int, argv [][]byte) {
	if !rep.HasReplicationStream() {
		return
	}
	buf := rep.master.commandScratch[:0]
	if db >= 0 && db != rep.lastPropagatedDB {
		rep.lastPropagatedDB = db
		buf = resp.AppendCommand(buf, "SELECT", strconv.Itoa(db))
	}
	buf = resp.AppendCommand(buf, argv...)
	rep.feedStream(buf)
	if cap(buf) <= 64<<10 { // one huge value must not pin its memory
		rep.master.commandScratch = buf
	}
}

// feedStream appends bytes to the stream, which is the backlog, and notifies every replica that has its snapshot or waits for it
// to end.
func (rep *Shell) feedStream(p []byte) {
	rep.history.Offset += int64(len(p))
	if rep.master.backlog == nil {
		return
	}
	rep.master.backlog.Append(p)
	for _, l := range rep.master.replicaLinks {
		if l.nextOffset > 0 && !l.c.HasFlag(clients.FlagCloseNow) {
			l.c.AfterPush()
		}
	}
	rep.master.trimBacklog()
}

// trimBacklog frees what every replica has been sent and the backlog need not keep.
func (m *masterState) trimBacklog() {
	b := m.backlog
	if b == nil {
		return
	}
	wanted := b.NextOffset()
	for _, l := range m.replicaLinks {
		if l.nextOffset > 0 && !l.c.HasFlag(clients.FlagCloseNow) {
			wanted = min(wanted, l.nextOffset)
		}
	}
	b.Trim(wanted)
}

// NextChunk returns the next piece of the stream for the replica, nil if it has everything.
func (l *replicaLink) NextChunk() []byte {
	if l.UnsentBytes() == 0 {
		return nil
	}
	piece := l.rep.master.backlog.At(l.nextOffset)
	l.nextOffset += int64(len(piece))
	return piece
}

// UnsentBytes returns how many bytes of the stream are still to be sent to the replica.
func (l *replicaLink) UnsentBytes() int64 {
	if b := l.rep.master.backlog; b != nil && l.nextOffset > 0 {
		return b.NextOffset() - l.nextOffset
	}
	return 0
}

// createBacklog creates the backlog. Its first byte will be the next one of the stream.
func (rep *Shell) createBacklog() {
	rep.master.backlog = repl.NewBacklog(int(rep.Directives.Int("repl-backlog-size")), rep.history.Offset+1)
	rep.master.noReplicasSince = rep.NowMs
}

func (rep *Shell) ResizeBacklog() {
	if b := rep.master.backlog; b != nil && b.Size() != int(rep.Directives.Int("repl-backlog-size")) {
		b.Resize(int(rep.Directives.Int("repl-backlog-size")))
	}
}

// cmdSync handles SYNC and PSYNC. The stream continues where the replica stopped if the backlog still has that part; otherwise a
// full sync begins.
func (rep *Shell) cmdSync(ctx *command.Ctx) {
	c := ctx.Client.(*clients.Client)
	psync := ctx.Spec.Name == "psync"
	if c.HasFlag(clients.FlagReplica) {
		return
	}
	if psync && len(ctx.Argv) > 3 && !rep.acceptFailover(ctx) {
		return
	}
	if rep.replica.FailoverState() != repl.FailoverNone {
		ctx.Error(command.ErrSyncFailover)
		return
	}
	if rep.IsReplica() && !rep.replica.Connected() {
		ctx.Error(command.ErrSyncNoMaster)
		return
	}
	if c.W.Len() > 0 {
		ctx.Error(command.ErrSyncPending)
		return
	}
	l := rep.ensureReplicaLink(c)
	if l.snapshotFilter != (storage.RDBFilter{}) && !l.supportsEOF {
		ctx.Error(command.ErrSyncFiltered)
		return
	}
	rep.Noticef("Replica %s asks for synchronization", l.name())
	rep.EmitEvent(event.PSync, "replica", l.name(), "request", strings.Join(core.ArgStrings(ctx, 0), " "))
	if psync {
		id := ctx.Arg(1)
		offset, ok := core.IntArg(ctx, 2)
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
		why := rep.history.PsyncRefusal(id, offset, rep.master.backlog)
		if why == "" {
			rep.acceptPartialSync(l, offset)
			return
		}
		if id == "?" {
			rep.Noticef("Full resync requested by replica %s", l.name())
		} else {
			rep.Noticef("Partial resynchronization not accepted: %s", why)
			rep.Counters.SyncPartialError++
		}
	} else {
		c.Flags |= clients.FlagLegacySync
	}
	rep.Counters.SyncFull++
	rep.beginFullSync(l)
}

// name returns the name of a replica in the log and the events: its address.
func (l *replicaLink) name() string {
	if l.port != 0 {
		return net.JoinHostPort(l.address(), strconv.Itoa(l.port))
	}
	return l.address() + ":<unknown-replica-port>"
}

// addReplicaLink adds a client to the replicas. Its connection leaves the event loop.
func (rep *Shell) addReplicaLink(l *replicaLink) error {
	c := l.c
	c.Flags |= clients.FlagReplica
	if rep.master.backlog == nil {
		// This is the first replica ever, or since the backlog was dropped. Earlier changes are in no stream, so the history
		// needs an ID that no replica knows.
		if !rep.IsReplica() {
			rep.history.Restart(rep.NewID())
		}
		rep.createBacklog()
		rep.Noticef("Replication backlog created, my new replication IDs are '%s' and '%s'", rep.history.ID, rep.history.ID2)
	}
	s, err := c.Conn.Detach()
	if err != nil {
		return err
	}
	rep.master.replicaLinks = append(rep.master.replicaLinks, l)
	c.Conn, l.conn = s, s.Conn()
	return nil
}

// acceptPartialSync replies +CONTINUE and sends what the replica has missed.
func (rep *Shell) acceptPartialSync(l *replicaLink, offset int64) {
	if l.psync2 {
		l.c.W.Simple("CONTINUE " + rep.history.ID)
	} else {
		l.c.W.Simple("CONTINUE")
	}
	l.nextOffset = offset
	missed := l.UnsentBytes()
	l.state, l.lastAckAt = replicaOnline, rep.NowMs
	if err := rep.addReplicaLink(l); err != nil {
		rep.Warnf("%v", err)
		l.c.CloseAsync()
		return
	}
	rep.Counters.SyncPartialOK++
	rep.Noticef("Partial resynchronization request from %s accepted. Sending %d bytes of backlog starting from offset %d.", l.name(), missed, offset)
	rep.EmitEvent(event.Continue, "replica", l.name(), "bytes", strconv.FormatInt(missed, 10), "offset", strconv.FormatInt(offset, 10))
	rep.EmitEvent(event.ReplicaOnline, "replica", l.name())
	l.c.MarkHasOutput()
}

// startStream starts to send the stream to a replica that has its snapshot.
func (rep *Shell) startStream(l *replicaLink) {
	l.streamOn = false
	l.c.HoldOutput = false
	l.c.MarkHasOutput()
	rep.Noticef("Synchronization with replica %s succeeded", l.name())
	rep.EmitEvent(event.ReplicaOnline, "replica", l.name())
	if rep.history.Offset == 0 && !l.rdbOnly && !rep.IsReplica() && rep.Version.Behaves(version.Valkey91) {
		rep.feedStream(resp.AppendCommand(nil, "ping")) // CLUSTER SLOTS leaves out a replica whose offset is 0
	}
}

// RemoveReplica forgets a replica whose connection closed.
func (rep *Shell) RemoveReplica(c *clients.Client) {
	l, _ := c.Replica.(*replicaLink)
	i := slices.Index(rep.master.replicaLinks, l)
	if i < 0 {
		return
	}
	rep.master.replicaLinks = slices.Delete(rep.master.replicaLinks, i, i+1)
	rep.master.trimBacklog()
	if len(rep.master.replicaLinks) == 0 {
		rep.master.noReplicasSince = rep.NowMs
	}
	rep.LogRoutine("Connection with replica %s lost.", l.name())
	rep.EmitEvent(event.ReplicaGone, "replica", l.name())
	if rep.master.runningSync != nil {
		rep.master.runningSync.removeReplica(l)
	}
	rep.onReplicasChanged()
}

// onReplicasChanged continues what waits for replicas to catch up: a shutdown or else a failover. It must be called after a replica has
// acknowledged more of the stream or has gone.
func (rep *Shell) onReplicasChanged() {
	if rep.Shutdown.Waits() && !rep.HasLaggingReplicas() {
		rep.Shutdown.Finish()
		return
	}
	rep.Step(repl.ReplicasChanged{})
}

// disconnectReplicas closes the connections of all replicas, so that they reconnect and sync again.
func (m *masterState) disconnectReplicas() {
	for _, l := range slices.Clone(m.replicaLinks) {
		l.c.CloseAsync()
		if l.conn != nil {
			l.conn.Close()
		}
	}
}

// CountGoodReplicas counts the replicas whose last acknowledgement is recent enough for min-replicas-to-write.
func (rep *Shell) CountGoodReplicas() (good int) {
	for _, l := range rep.master.replicaLinks {
		if l.state == replicaOnline && rep.replicaLagSeconds(l) <= rep.Settings.MinReplicasLag {
			good++
		}
	}
	return good
}

// replicaLagSeconds returns the number of seconds since the replica's last acknowledgement, or 0 if it isn't online.
func (rep *Shell) replicaLagSeconds(l *replicaLink) int64 {
	if !l.Online() {
		return 0
	}
	return rep.NowMs/1000 - l.lastAckAt/1000
}

func (l *replicaLink) Online() bool { return l.state == replicaOnline }

func (l *replicaLink) MarkAlive() { l.lastAckAt = l.rep.NowMs }
