package node

import (
	"strings"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/slotsync"
	"redislab/node/store"
	"redislab/node/transport"
)

type clientFlags uint32

const (
	flagMaster          clientFlags = 1 << iota // our master: its commands are applied, nothing is replied
	flagReplica                                 // a replica fed by us
	flagMonitor                                 // sent MONITOR
	flagDirtyExec                               // a queued command was refused: EXEC aborts
	flagDirtyCAS                                // a watched key changed: EXEC answers nil
	flagCloseAfterReply                         // close once the output is out
	flagCloseNow                                // close and drop the output
	flagNoEvict                                 // CLIENT NO-EVICT ON
	flagReplyOff                                // CLIENT REPLY OFF
	flagReplySkip                               // CLIENT REPLY SKIP: the reply of the current command is dropped
	flagReplySkipNext                           // … and this one makes the next command the skipped one
	flagPaused                                  // its command waits for the end of CLIENT PAUSE
	flagLegacySync                              // a replica that sent SYNC instead of PSYNC
	flagAsking                                  // sent ASKING: may use a slot that is being imported
	flagReadOnly                                // sent READONLY: a replica in a cluster serves it
	flagScriptClient                            // stands for the running script
	flagDebugNextScript                         // SCRIPT DEBUG YES: its next script is run line by line
	flagDebugSync                               // … in the node itself instead of a copy
	flagInDebugSession                          // a debug session owns its connection
	flagNoTouch                                 // CLIENT NO-TOUCH ON
	flagCapaRedirect                            // CLIENT CAPA REDIRECT: a replica sends it to its master
	flagSlotImport                              // the source of an atomic slot migration: its commands are applied, nothing is replied
)

// client is one connection, or the stand-in for one, with everything that Redis keeps for it. Use it only between enter and leave,
// except where a transport says otherwise.
type client struct {
	n             *Node
	t             transport.Conn // nil for none
	id            uint64
	addr          string // remote ip:port
	laddr         string // local ip:port
	name          string
	user          *acl.User // nil for the master, which may do everything
	authenticated bool
	flags         clientFlags

	libName, libVer string

	bytesIn, bytesOut, commandCount int64 // since it connected

	createdAt    int64 // ms
	lastActiveAt int64 // ms

	w                 resp.Writer    // output that the transport has not taken yet
	out               inFlightOutput // … and output that it has
	replyMuted        bool           // output from muteMark on is dropped, except for kept
	muteMark          resp.Mark
	writingPush       bool // a message that must be kept is being written
	pushesWhileMuted  []byte
	deferredPushes    []byte // messages that wait for the reply to its own command
	outputBeforeReset int64  // unread output from before RESET ended the login
	softLimitSince    int64  // when the soft output limit was first exceeded (ms), 0 if it is not
	holdOutput        bool   // output must not be taken (a replica waiting for its RDB)
	inOutputQueue     bool   // is in Node.clientsWithOutput

	reader   resp.Reader
	queryBuf []byte // input that is not a whole command yet, or that came while the client was blocked

	ctx         command.Ctx
	db          *store.DB
	lastCommand *command.Spec // the last command, nil if it was unknown

	multi        *transaction
	watchedKeys  []watchedKey
	tracking     *trackingOptions // nil unless it sent CLIENT TRACKING
	block        *blockState
	delayedFault *Trouble     // what is to go wrong with a command that was delayed for it, while that command runs
	replica      *replicaLink // what a master keeps for a replica
	session      *Session     // nil unless the node is Embedded
	importJob    string       // with flagSlotImport, the name of the import
	writeOffset  int64        // replication offset after the client's last write, for WAIT

	memoryAccount clientMemoryAccount // its part of what maxmemory-clients limits
}

func (c *client) hasFlag(f clientFlags) bool { return c.flags&f != 0 }

// isPlaintext reports whether the connection was made without TLS.
func (c *client) isPlaintext() bool { return c.t != nil && !c.t.TLS() }

// isReplica reports whether the client is a replica. Redis counts monitors as replicas too; isReplica does not.
func (c *client) isReplica() bool { return c.hasFlag(flagReplica) && !c.hasFlag(flagMonitor) }

// newClient registers a client; laddr and addr are ip:port.
func (n *Node) newClient(t transport.Conn, addr, laddr string) *client {
	n.nextClientID++
	c := &client{
		n: n, t: t, id: n.nextClientID, addr: addr, laddr: laddr,
		createdAt: n.nowMs, lastActiveAt: n.nowMs, db: n.ks.DB(0),
	}
	c.w.Proto, c.w.Full = 2, c.onOutputBlockFull
	c.reader.Limits = resp.DefaultLimits()
	c.reader.Limits.MaxBulk = n.maxBulkLen()
	c.logOut()
	c.ctx = command.Ctx{Writer: &c.w, Speaks: n.version, Keys: n.ks, Server: n, Client: c}
	n.clients[c.id] = c
	return c
}

// markHasOutput has the transport look at the client at the end of the batch.
func (c *client) markHasOutput() {
	if !c.inOutputQueue && c.t != nil {
		c.inOutputQueue = true
		c.n.clientsWithOutput = append(c.n.clientsWithOutput, c)
	}
}

// closeAsync drops the client's output and closes the connection as soon as the transport looks at it.
func (c *client) closeAsync() {
	c.flags |= flagCloseNow
	if c.t != nil {
		c.t.Cut()
	}
	c.markHasOutput()
}

// Gone implements transport.Client.
func (c *client) Gone() {
	c.out.closeTimer.Stop()
	c.n.removeClient(c)
}

// afterPush must be called after writing to a client from outside its own command.
func (c *client) afterPush() {
	c.checkOutputLimit()
	c.updateMemoryAccount()
	c.markHasOutput()
}

// outputClass returns the client's row in client-output-buffer-limit.
func (c *client) outputClass() int {
	switch {
	case c.isReplica():
		return 1
	case c.n.pubsub.Count(c) > 0:
		return 2
	}
	return 0
}

// checkOutputLimit closes the client if it leaves too much output unread.
func (c *client) checkOutputLimit() {
	size := c.unsentBytes()
	if size < 1024 || c.hasFlag(flagCloseNow|flagMaster) {
		c.softLimitSince = 0
		return
	}
	limit := c.outputLimit()
	hard := limit.Hard != 0 && size >= int64(limit.Hard)
	soft := limit.Soft != 0 && size >= int64(limit.Soft)
	switch {
	case hard:
	case !soft:
		c.softLimitSince = 0
		return
	case c.softLimitSince == 0:
		c.softLimitSince = c.n.nowMs
		c.n.server.Wake() // some of it may have been sent already
		return
	case c.n.nowMs-c.softLimitSince <= int64(limit.SoftSeconds)*1000:
		return
	}
	c.n.warnf("Client %s scheduled to be closed ASAP for overcoming of output buffer limits.", c.logLine())
	c.n.stats.outputLimitDisconnects++
	c.closeAsync()
}

// removeClient forgets a client whose connection is closed or about to be. A second call does nothing.
func (n *Node) removeClient(c *client) {
	if n.clients[c.id] != c {
		return
	}
	delete(n.clients, c.id)
	c.flags |= flagCloseNow
	c.countSent(-c.out.size)
	n.pubsub.UnsubscribeAll(c)
	n.watchers.remove(c)
	n.tracking.untrack(c)
	n.unblock(c)
	delete(n.monitors, c)
	if c.replica != nil {
		n.removeReplica(c)
	}
	if c.hasFlag(flagMaster) {
		n.onMasterLinkLost(c)
	}
	if c.hasFlag(flagSlotImport) && n.cluster.sync.imports[c.importJob] == c {
		n.slotSyncStep(slotsync.Disconnected{Job: c.importJob})
	}
	c.queryBuf, c.multi = nil, nil
	c.dropOutput()
	if n.limitsClientMemory() {
		c.recountMemory()
	}
}

// clientTypeName returns the client's type for CLIENT LIST TYPE and CLIENT KILL TYPE.
func (c *client) clientTypeName() string {
	switch {
	case c.hasFlag(flagMaster):
		return "master"
	case c.isReplica():
		return "replica"
	case c.n.pubsub.Count(c) > 0:
		return "pubsub"
	}
	return "normal"
}

func (c *client) userName() string {
	if c.user == nil {
		return "(superuser)"
	}
	return c.user.Name
}

func (c *client) ip() string {
	if i := strings.LastIndexByte(c.addr, ':'); i >= 0 {
		return strings.Trim(c.addr[:i], "[]")
	}
	return c.addr
}
