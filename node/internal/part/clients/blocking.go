package clients

import (
	"slices"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
)

// Block is what a client waits for. Exactly one of the groups of fields is in use.
type Block struct {
	// KeyWait: the command is run again when one of them becomes ready
	KeyWait      *command.Block
	ServeHandler command.Handler // what runs instead of the command, see Block.Serve
	db           int
	timer        *host.Timer

	recheckTimer *host.Timer // see Block.Recheck

	// the command, and how long it ran before it had to wait; spec is nil where its time does not count
	Spec    *command.Spec
	Argv    [][]byte
	runTime time.Duration

	AfterAsking bool // the command came after ASKING

	// wait: WAIT or WAITAOF for acknowledgements
	WaitsForAcks    bool
	NeedsFsync      bool // WAITAOF: only what is on disk counts
	NeedsLocalFsync bool // … and it must be on our own disk too
	WantedAcks      int
	Offset          int64

	AwaitsExternalReply bool // something without the node's lock has the reply: MIGRATE's target, or Config.Own
	WaitsForUnpause     bool // CLIENT PAUSE: argv is processed from the start afterwards
	WaitsForShutdown    bool // SHUTDOWN that waits for replicas
}

// blockedClients finds blocked clients by the keys that they wait for, in the order in which they began to wait.
type blockedClients struct {
	byKey              map[watchKey][]*Client
	wakeOnDelete       map[watchKey]bool // keys for which a waiting client also wants to know when they are deleted: its Block has Serve
	waitingForAcks     []*Client         // clients in WAIT
	waitingForShutdown []*Client         // clients whose SHUTDOWN has no reply yet
	count              int
}

func (b *blockedClients) waitsFor(db int, key string) bool {
	return len(b.byKey) > 0 && len(b.byKey[watchKey{db, key}]) > 0
}

// readyKeys holds the keys that got a value or lost it since blocked clients were last served.
type readyKeys struct {
	list []watchKey
	seen map[watchKey]bool
}

func (r *readyKeys) add(db int, key string) {
	k := watchKey{db, key}
	if !r.seen[k] {
		r.seen[k] = true
		r.list = append(r.list, k)
	}
}

// BlockOnKeys blocks the client as its command asked. A client whose command was run again and must wait on
// keeps its place in the queues.
func (reg *Registry) BlockOnKeys(c *Client, spec *command.Spec, argv [][]byte, took time.Duration) {
	defer reg.startRecheckTimer(c, c.Ctx.Blocked.Recheck)
	if c.Block != nil {
		return
	}
	b := c.Ctx.Blocked
	c.Block = &Block{KeyWait: b, db: c.DB.ID, Spec: spec, Argv: core.CopyArgs(argv), runTime: took, AfterAsking: c.HasFlag(FlagAsking)}
	reg.blockedClients.count++
	for _, key := range b.Keys {
		k := watchKey{c.DB.ID, key}
		if b.Serve != nil {
			reg.blockedClients.wakeOnDelete[k] = true
		}
		if queue := reg.blockedClients.byKey[k]; len(queue) == 0 || queue[len(queue)-1] != c { // otherwise the command names the key twice
			reg.blockedClients.byKey[k] = append(queue, c)
		}
	}
	reg.StartBlockTimer(c, b.Timeout, func() { reg.timeOutBlock(c) })
}

// StartBlockTimer starts the timer of the client's current wait. over runs under the lock, unless the wait has ended before.
func (reg *Registry) StartBlockTimer(c *Client, timeout time.Duration, over func()) {
	if timeout <= 0 {
		return
	}
	block := c.Block
	block.timer = reg.Host.AfterFunc(timeout, func() {
		if c.Block == block {
			over()
		}
	})
}

// timeOutBlock replies to a blocked command whose timeout has passed.
func (reg *Registry) timeOutBlock(c *Client) {
	b := c.Block
	reg.recordUnblockedCall(c, b, false)
	reg.Answer(c, func() {
		c.Ctx.Writer, c.Ctx.Argv, c.Ctx.DB = &c.W, b.Argv, reg.Keys.DB(b.db)
		b.KeyWait.OnExpiry(&c.Ctx)
		c.Ctx.Argv = nil
	})
}

// Unblock ends the client's wait and removes the client from all queues. The caller must then call Resume, unless the
// client is gone: otherwise the input that has arrived meanwhile is never processed.
func (reg *Registry) Unblock(c *Client) {
	b := c.Block
	if b == nil {
		return
	}
	c.Block = nil
	b.timer.Stop()
	b.recheckTimer.Stop()
	switch {
	case b.AwaitsExternalReply:
		return
	case b.WaitsForUnpause:
		reg.Pause.waiting = removeClient(reg.Pause.waiting, c)
		c.Flags &^= FlagPaused
		return
	case b.WaitsForAcks:
		reg.blockedClients.waitingForAcks = removeClient(reg.blockedClients.waitingForAcks, c)
		reg.recordUnblockedCall(c, b, false) // however it has ended: after an error, Redis too counts it twice
	case b.WaitsForShutdown:
		reg.blockedClients.waitingForShutdown = removeClient(reg.blockedClients.waitingForShutdown, c)
	default:
		for _, key := range b.KeyWait.Keys {
			k := watchKey{b.db, key}
			if rest := removeClient(reg.blockedClients.byKey[k], c); len(rest) > 0 {
				reg.blockedClients.byKey[k] = rest
			} else {
				delete(reg.blockedClients.byKey, k)
				delete(reg.blockedClients.wakeOnDelete, k)
			}
		}
	}
	reg.blockedClients.count--
}

func removeClient(list []*Client, c *Client) []*Client {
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

// ServeReadyKeys serves blocked clients from the keys that became ready, the client that has waited longest first. Serving a client may make
// other keys ready (BLMOVE), so ServeReadyKeys repeats until no key is left.
func (reg *Registry) ServeReadyKeys() {
	if reg.Scripts.Running() {
		return // nobody may see the data in the middle of a script
	}
	for len(reg.readyKeys.list) > 0 {
		list := reg.readyKeys.list
		reg.readyKeys.list = nil
		clear(reg.readyKeys.seen)
		for _, k := range list {
			reg.serveBlockedOnKey(k)
		}
	}
}

// serveBlockedOnKey offers a key to the waiting clients in turn. It stops when the key has nothing left for them, because there may be many.
// Meanwhile only a client that was served leaves the queue, so at stays valid.
func (reg *Registry) serveBlockedOnKey(k watchKey) {
	for at := 0; at < len(reg.blockedClients.byKey[k]); {
		c := reg.blockedClients.byKey[k][at]
		reg.retryBlockedCommand(c, k)
		if queue := reg.blockedClients.byKey[k]; at < len(queue) && queue[at] == c {
			at++ // this client waits on
		}
		if !reg.blockedClients.wakeOnDelete[k] && reg.Keys.DB(k.db).Peek([]byte(k.key)) == nil {
			return
		}
	}
}

// retryBlockedCommand runs a blocked command again if the key now holds what the command waits for.
func (reg *Registry) retryBlockedCommand(c *Client, k watchKey) {
	b := c.Block
	if b == nil || b.KeyWait == nil || c.HasFlag(FlagCloseNow) {
		return
	}
	db := reg.Keys.DB(k.db)
	o := db.Peek([]byte(k.key))
	if b.KeyWait.Serve != nil {
		if b.ServeHandler = b.KeyWait.Serve(k.key, o); b.ServeHandler == nil {
			return
		}
	} else if o == nil || o.Kind() != b.KeyWait.Kind {
		return
	}
	if reg.heldByPause(c, k) {
		return
	}
	if reg.tracking.active {
		defer reg.TrackAfterCommand(c, b.Argv)
	}
	mark := c.BeginReply()
	c.Ctx.Retry, c.Ctx.Ready, c.Ctx.Blocked = true, k.key, nil
	own := c.DB
	c.DB = reg.Keys.DB(b.db)
	reg.Current = c
	if refusal := reg.Dispatcher.RefusalOnWake(c, b); refusal != "" {
		reg.CmdStats[b.Spec.ID].Rejected++
		c.W.Error(refusal)
	} else {
		reg.Dispatcher.Call(c, b.Spec, b.Argv)
	}
	reg.Current = nil
	c.DB = own
	c.Ctx.Retry, c.Ctx.Ready, c.Ctx.Argv = false, "", nil
	if c.Ctx.Blocked != nil {
		c.UnmuteReplies()
		reg.requeueBlockedClient(c, k)
		return
	}
	reg.Unblock(c)
	c.AfterReply(mark)
	reg.Resume(c)
}

// MarkAllKeysReady marks all keys of a database that clients wait for as ready, after a change of the whole database
// such as SWAPDB or a full sync.
func (reg *Registry) MarkAllKeysReady(db int) {
	for k := range reg.blockedClients.byKey {
		if k.db == db {
			reg.readyKeys.add(k.db, k.key)
		}
	}
}

// UnblockWithError ends a client's wait with an error reply.
func (reg *Registry) UnblockWithError(c *Client, text string) {
	reg.recordUnblockedCall(c, c.Block, true)
	reg.Answer(c, func() { c.W.Error(text) })
}

// Answer unblocks c with the reply that write produces.
func (reg *Registry) Answer(c *Client, write func()) {
	reg.Unblock(c)
	mark := c.BeginReply()
	write()
	c.AfterReply(mark)
	reg.Resume(c)
}

// Resume has the input that c has buffered processed at the end of the batch.
func (reg *Registry) Resume(c *Client) { reg.unblockedClients = append(reg.unblockedClients, c) }

// HasBlocked reports whether a client waits for keys, replicas or a shutdown.
func (reg *Registry) HasBlocked() bool { return reg.blockedClients.count > 0 }

// BlockForAcks blocks c in WAIT or WAITAOF.
func (reg *Registry) BlockForAcks(c *Client, want Block) {
	c.Block = &want
	reg.blockedClients.count++
	reg.blockedClients.waitingForAcks = append(reg.blockedClients.waitingForAcks, c)
}

// AckWaiters returns the clients in WAIT or WAITAOF. Unblocking one changes the list.
func (reg *Registry) AckWaiters() []*Client { return reg.blockedClients.waitingForAcks }

// FailShutdownWaiters answers the clients whose SHUTDOWN has failed or was aborted.
func (reg *Registry) FailShutdownWaiters() {
	for _, c := range slices.Clone(reg.blockedClients.waitingForShutdown) {
		reg.Answer(c, func() { c.W.Error(command.ErrShutdown) })
	}
}

// OnKeyDeleted wakes the clients that read the deleted stream with a consumer group.
func (reg *Registry) OnKeyDeleted(db *store.DB, key string) {
	reg.OnKeyAdded(db, key, store.KindStream)
}

func (reg *Registry) OnKeyAdded(db *store.DB, key string, _ store.Kind) {
	if reg.blockedClients.waitsFor(db.ID, key) {
		reg.readyKeys.add(db.ID, key)
	}
}

// AwaitShutdown blocks the client until the shutdown is over. It does nothing if c is nil.
func (reg *Registry) AwaitShutdown(c *Client) {
	if c != nil {
		c.Block = &Block{WaitsForShutdown: true}
		reg.blockedClients.count++
		reg.blockedClients.waitingForShutdown = append(reg.blockedClients.waitingForShutdown, c)
	}
}
