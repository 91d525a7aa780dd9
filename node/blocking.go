package node

import (
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/host"
	"redislab/node/repl"
	"redislab/node/version"
)

// blockState is what a client waits for. Exactly one of the groups of fields is in use.
type blockState struct {
	// keyWait: the command is run again when one of them becomes ready
	keyWait      *command.Block
	serveHandler command.Handler // what runs instead of the command, see Block.Serve
	db           int
	timer        *host.Timer

	recheckTimer *host.Timer // see Block.Recheck

	// the command, and how long it ran before it had to wait; spec is nil where its time does not count
	spec    *command.Spec
	argv    [][]byte
	runTime time.Duration

	afterAsking bool // the command came after ASKING

	// wait: WAIT or WAITAOF for acknowledgements
	waitsForAcks    bool
	needsFsync      bool // WAITAOF: only what is on disk counts
	needsLocalFsync bool // … and it must be on our own disk too
	wantedAcks      int
	offset          int64

	awaitsExternalReply bool // something without the node's lock has the reply: MIGRATE's target, or Config.Own
	waitsForUnpause     bool // CLIENT PAUSE: argv is processed from the start afterwards
	waitsForShutdown    bool // SHUTDOWN that waits for replicas
}

// blockedClients finds blocked clients by the keys that they wait for, in the order in which they began to wait.
type blockedClients struct {
	byKey          map[watchKey][]*client
	wakeOnDelete   map[watchKey]bool // keys for which a waiting client also wants to know when they are deleted: its Block has Serve
	waitingForAcks []*client         // clients in WAIT
	count          int
}

func (b *blockedClients) init() {
	b.byKey, b.wakeOnDelete = map[watchKey][]*client{}, map[watchKey]bool{}
}

func (b *blockedClients) waitsFor(db int, key string) bool {
	return len(b.byKey) > 0 && len(b.byKey[watchKey{db, key}]) > 0
}

// readyKeys holds the keys that got a value or lost it since blocked clients were last served.
type readyKeys struct {
	list []watchKey
	seen map[watchKey]bool
}

func (r *readyKeys) init() { r.seen = map[watchKey]bool{} }

func (r *readyKeys) add(db int, key string) {
	k := watchKey{db, key}
	if !r.seen[k] {
		r.seen[k] = true
		r.list = append(r.list, k)
	}
}

// blockOnKeys blocks the client as its command asked. A client whose command was run again and must wait on
// keeps its place in the queues.
func (n *Node) blockOnKeys(c *client, spec *command.Spec, argv [][]byte, took time.Duration) {
	defer n.startRecheckTimer(c, c.ctx.Blocked.Recheck)
	if c.block != nil {
		return
	}
	b := c.ctx.Blocked
	c.block = &blockState{keyWait: b, db: c.db.ID, spec: spec, argv: copyArgs(argv), runTime: took, afterAsking: c.hasFlag(flagAsking)}
	n.blockedClients.count++
	for _, key := range b.Keys {
		k := watchKey{c.db.ID, key}
		if b.Serve != nil {
			n.blockedClients.wakeOnDelete[k] = true
		}
		if queue := n.blockedClients.byKey[k]; len(queue) == 0 || queue[len(queue)-1] != c { // otherwise the command names the key twice
			n.blockedClients.byKey[k] = append(queue, c)
		}
	}
	n.startBlockTimer(c, b.Timeout, func() { n.timeOutBlock(c) })
}

// startBlockTimer starts the timer of the client's current wait. over runs under the lock, unless the wait has ended before.
func (n *Node) startBlockTimer(c *client, timeout time.Duration, over func()) {
	if timeout <= 0 {
		return
	}
	block := c.block
	block.timer = n.host.AfterFunc(timeout, func() {
		if c.block == block {
			over()
		}
	})
}

// timeOutBlock replies to a blocked command whose timeout has passed.
func (n *Node) timeOutBlock(c *client) {
	b := c.block
	n.recordUnblockedCall(c, b, false)
	n.unblock(c)
	c.ctx.Writer, c.ctx.Argv, c.ctx.DB = &c.w, b.argv, n.ks.DB(b.db)
	mark := c.beginReply()
	b.keyWait.OnExpiry(&c.ctx)
	c.ctx.Argv = nil
	c.afterReply(mark)
	n.unblockedClients = append(n.unblockedClients, c)
}

// unblock ends the client's wait and removes the client from all queues. The caller must then add the client to n.unblockedClients, unless the
// client is gone: otherwise the input that has arrived meanwhile is never processed.
func (n *Node) unblock(c *client) {
	b := c.block
	if b == nil {
		return
	}
	c.block = nil
	b.timer.Stop()
	b.recheckTimer.Stop()
	switch {
	case b.awaitsExternalReply:
		return
	case b.waitsForUnpause:
		n.pause.waiting = removeClient(n.pause.waiting, c)
		c.flags &^= flagPaused
		return
	case b.waitsForAcks:
		n.blockedClients.waitingForAcks = removeClient(n.blockedClients.waitingForAcks, c)
		n.recordUnblockedCall(c, b, false) // however it has ended: after an error, Redis too counts it twice
	case b.waitsForShutdown:
		n.shutdown.waitingClients = removeClient(n.shutdown.waitingClients, c)
	default:
		for _, key := range b.keyWait.Keys {
			k := watchKey{b.db, key}
			if rest := removeClient(n.blockedClients.byKey[k], c); len(rest) > 0 {
				n.blockedClients.byKey[k] = rest
			} else {
				delete(n.blockedClients.byKey, k)
				delete(n.blockedClients.wakeOnDelete, k)
			}
		}
	}
	n.blockedClients.count--
}

func removeClient(list []*client, c *client) []*client {
	switch i := slices.Index(list, c); {
	case i < 0:
		return list
	case i == 0: // mostly the first in the queue is served first: the others need not move
		list[0] = nil
		return list[1:]
	default:
		return slices.Delete(list, i, i+1)
	}
}

// serveReadyKeys serves blocked clients from the keys that became ready, the client that has waited longest first. Serving a client may make
// other keys ready (BLMOVE), so serveReadyKeys repeats until no key is left.
func (n *Node) serveReadyKeys() {
	if n.scripts.currentRun != nil {
		return // nobody may see the data in the middle of a script
	}
	for len(n.readyKeys.list) > 0 {
		list := n.readyKeys.list
		n.readyKeys.list = nil
		clear(n.readyKeys.seen)
		for _, k := range list {
			n.serveBlockedOnKey(k)
		}
	}
}

// serveBlockedOnKey offers a key to the waiting clients in turn. It stops when the key has nothing left for them, because there may be many.
// Meanwhile only a client that was served leaves the queue, so at stays valid.
func (n *Node) serveBlockedOnKey(k watchKey) {
	for at := 0; at < len(n.blockedClients.byKey[k]); {
		c := n.blockedClients.byKey[k][at]
		n.retryBlockedCommand(c, k)
		if queue := n.blockedClients.byKey[k]; at < len(queue) && queue[at] == c {
			at++ // this client waits on
		}
		if !n.blockedClients.wakeOnDelete[k] && n.ks.DB(k.db).Peek([]byte(k.key)) == nil {
			return
		}
	}
}

// retryBlockedCommand runs a blocked command again if the key now holds what the command waits for.
func (n *Node) retryBlockedCommand(c *client, k watchKey) {
	b := c.block
	if b == nil || b.keyWait == nil || c.hasFlag(flagCloseNow) {
		return
	}
	db := n.ks.DB(k.db)
	o := db.Peek([]byte(k.key))
	if b.keyWait.Serve != nil {
		if b.serveHandler = b.keyWait.Serve(k.key, o); b.serveHandler == nil {
			return
		}
	} else if o == nil || o.Kind() != b.keyWait.Kind {
		return
	}
	if n.heldByPause(c, k) {
		return
	}
	if n.tracking.active {
		defer n.trackAfterCommand(c, b.argv)
	}
	mark := c.beginReply()
	c.ctx.Retry, c.ctx.Ready, c.ctx.Blocked = true, k.key, nil
	own := c.db
	c.db = n.ks.DB(b.db)
	n.currentClient = c
	if refusal := n.refusalOnWake(c, b); refusal != "" {
		n.cmdStats[b.spec.ID].rejected++
		c.w.Error(refusal)
	} else {
		n.call(c, b.spec, b.argv)
	}
	n.currentClient = nil
	c.db = own
	c.ctx.Retry, c.ctx.Ready, c.ctx.Argv = false, "", nil
	if c.ctx.Blocked != nil {
		c.unmuteReplies()
		n.requeueBlockedClient(c, k)
		return
	}
	n.unblock(c)
	c.afterReply(mark)
	n.unblockedClients = append(n.unblockedClients, c)
}

// markAllKeysReady marks all keys of a database that clients wait for as ready, after a change of the whole database
// such as SWAPDB or a full sync.
func (n *Node) markAllKeysReady(db int) {
	for k := range n.blockedClients.byKey {
		if k.db == db {
			n.readyKeys.add(k.db, k.key)
		}
	}
}

// redirectBlockedSince is the release that redirects blocked clients when the node gets a new master, and lets READONLY readers wait on.
const redirectBlockedSince = version.Valkey90

// unblockForNewMaster ends the waits that can't go on, because the node has become a replica or has another master.
func (n *Node) unblockForNewMaster() {
	redirects := n.version.Behaves(redirectBlockedSince)
	if redirects && n.cluster != nil {
		n.redirectBlockedClients()
		return
	}
	if redirects && n.replica.FailoverState() == repl.FailoverRunning {
		return // the target may still refuse
	}
	for _, c := range n.clients {
		switch b := c.block; {
		case b == nil || b.waitsForUnpause || b.waitsForShutdown:
		case redirects && c.hasFlag(flagReadOnly) && (b.waitsForAcks || b.keyWait != nil && b.spec.Flags&command.Write == 0):
		case redirects && c.hasFlag(flagCapaRedirect) && b.keyWait != nil:
			n.unblockWithError(c, n.redirectError())
		default:
			c.flags |= flagCloseAfterReply
			n.unblockWithError(c, command.ErrUnblockedRole)
		}
	}
}

// unblockWithError ends a client's wait with an error reply.
func (n *Node) unblockWithError(c *client, text string) {
	n.recordUnblockedCall(c, c.block, true)
	n.unblock(c)
	mark := c.beginReply()
	c.w.Error(text)
	c.afterReply(mark)
	n.unblockedClients = append(n.unblockedClients, c)
}
