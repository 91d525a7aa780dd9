package node

import (
	"fmt"
	"slices"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/version"
)

// What later releases have changed.
const (
	queueOverMaxmemorySince = version.Redis74 | version.Valkey80 // over maxmemory, only commands that need memory are refused
	dropQueueEarlySince     = version.Valkey80                   // as soon as it is certain that EXEC will fail
)

// transaction is an open transaction.
type transaction struct {
	queue         []queuedCommand
	combinedFlags command.Flags // of all queued commands together
	missingFlags  command.Flags // flags that at least one of them lacks
	argBytes      int           // bytes of arguments
}

type queuedCommand struct {
	spec *command.Spec
	argv [][]byte
}

// watchedKey is a key that a client watches. expired means that the key had expired before WATCH: its deletion is then no change.
type watchedKey struct {
	watchKey
	expired bool
}

// watchKey names a key of a database.
type watchKey struct {
	db  int
	key string
}

func (c *client) queueInTransaction(spec *command.Spec, argv [][]byte, flags command.Flags) {
	if c.hasFlag(flagDirtyExec | flagDirtyCAS) {
		return // it will be aborted anyway
	}
	own := copyArgs(argv)
	c.multi.queue = append(c.multi.queue, queuedCommand{spec, own})
	c.multi.combinedFlags |= flags
	c.multi.missingFlags |= ^flags
	for _, a := range own {
		c.multi.argBytes += len(a)
	}
}

// refusesQueueOnOOM reports whether a command is refused over maxmemory just because the queue of a transaction takes memory too.
func (c *client) refusesQueueOnOOM(spec *command.Spec) bool {
	return c.multi != nil && !runsAtOnceInMulti(spec) && !c.n.version.Behaves(queueOverMaxmemorySince)
}

// failTransaction makes the client's EXEC fail. why is flagDirtyExec or flagDirtyCAS.
func (c *client) failTransaction(why clientFlags) {
	c.flags |= why
	if c.multi != nil && c.n.version.Behaves(dropQueueEarlySince) {
		*c.multi = transaction{}
	}
}

// copyArgs copies arguments into one block of memory.
func copyArgs(argv [][]byte) [][]byte {
	size := 0
	for _, a := range argv {
		size += len(a)
	}
	block := make([]byte, 0, size)
	own := make([][]byte, len(argv))
	for i, a := range argv {
		at := len(block)
		block = append(block, a...)
		own[i] = block[at:len(block):len(block)]
	}
	return own
}

func (n *Node) transactionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"multi": cmdMulti, "exec": n.cmdExec, "discard": n.cmdDiscard,
		"watch": n.cmdWatch, "unwatch": n.cmdUnwatch,
	}
}

func cmdMulti(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.multi != nil {
		ctx.Error(command.ErrNestedMulti) // the open transaction stays valid
		return
	}
	c.multi = &transaction{}
	ctx.OK()
}

func (n *Node) cmdDiscard(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.multi == nil {
		ctx.Error(command.ErrDiscardWithoutMulti)
		return
	}
	n.discard(c)
	ctx.OK()
}

func (n *Node) discard(c *client) {
	c.multi = nil
	c.flags &^= flagDirtyCAS | flagDirtyExec
	n.watchers.remove(c)
}

// cmdExec runs the queue as one unit: nothing else runs in between, and replicas get it
// as one transaction.
func (n *Node) cmdExec(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.multi == nil {
		ctx.Error(command.ErrExecWithoutMulti)
		return
	}
	n.advancePastLastCommand()
	n.failIfWatchedKeyExpired(c)
	switch {
	case c.hasFlag(flagDirtyExec):
		n.discard(c)
		ctx.Error(command.ErrExecAbort)
		return
	case c.hasFlag(flagDirtyCAS):
		n.discard(c)
		ctx.NullArray()
		return
	}
	queue := c.multi.queue
	n.watchers.remove(c)
	n.inExec = true
	ctx.Array(len(queue))
	for _, q := range queue {
		mark := c.w.Mark()
		switch {
		case q.spec.Flags&command.DenyOOM != 0 && !c.hasFlag(flagMaster) && n.argsWouldExceedMemory(q.spec, q.argv, int64(argvBytes(q.argv))):
			c.w.Error(command.ErrOOM) // EXEC was checked before the earlier commands of the queue took memory
		case c.user.Unlimited():
			n.call(c, q.spec, q.argv)
		default:
			n.callIfStillAllowed(c, q)
		}
		if text, failed := c.errorReplyAt(mark); failed {
			n.recordError(text)
			n.stats.errorsAttributed = n.stats.errorReplies
		}
	}
	n.inExec = false
	n.advancePastLastCommand()
	c.multi = nil
	c.flags &^= flagDirtyCAS | flagDirtyExec
	ctx.Dirty, ctx.Blocked = 0, nil // each command has counted and propagated its own changes
}

// callIfStillAllowed runs a queued command if the user may still run it: the rules may have changed since it was queued.
func (n *Node) callIfStillAllowed(c *client, q queuedCommand) {
	why := ""
	switch c.checkACL(q.spec, q.argv) {
	case acl.Allowed:
		n.call(c, q.spec, q.argv)
		return
	case acl.DeniedCommand:
		why = "no permission to execute the command or subcommand"
	case acl.DeniedKey:
		why = "no permission to touch the specified keys"
	case acl.DeniedChannel:
		why = "no permission to access one of the channels used as arguments"
	}
	c.w.Error(fmt.Sprintf(command.ErrDeniedLaterF, why))
}

func (n *Node) cmdWatch(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.multi != nil {
		ctx.Error(command.ErrWatchInMulti)
		return
	}
	if !c.hasFlag(flagDirtyCAS) {
		for _, key := range ctx.Argv[1:] {
			n.watch(c, watchKey{c.db.ID, string(key)})
		}
	}
	ctx.OK()
}

func (n *Node) cmdUnwatch(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	n.watchers.remove(c)
	c.flags &^= flagDirtyCAS
	ctx.OK()
}

// watcherTable holds the clients that watch a key, in the order in which they began.
type watcherTable map[watchKey][]*client

func (n *Node) watch(c *client, k watchKey) {
	for _, have := range c.watchedKeys {
		if have.watchKey == k {
			return
		}
	}
	c.watchedKeys = append(c.watchedKeys, watchedKey{k, n.ks.DB(k.db).Expired(k.key)})
	n.watchers[k] = append(n.watchers[k], c)
}

// remove ends all watches of a client.
func (t watcherTable) remove(c *client) {
	for _, w := range c.watchedKeys {
		k := w.watchKey
		list := t[k]
		for i, w := range list {
			if w == c {
				list = append(list[:i], list[i+1:]...)
				break
			}
		}
		if len(list) == 0 {
			delete(t, k)
		} else {
			t[k] = list
		}
	}
	c.watchedKeys = nil
}

func (n *Node) touchWatchedKey(db int, key string) {
	k := watchKey{db, key}
	for _, c := range slices.Clone(n.watchers[k]) {
		i := slices.IndexFunc(c.watchedKeys, func(w watchedKey) bool { return w.watchKey == k })
		if w := &c.watchedKeys[i]; w.expired && n.ks.DB(db).Peek([]byte(key)) == nil {
			w.expired = false
			continue
		}
		c.failTransaction(flagDirtyCAS)
		n.watchers.remove(c)
	}
}

// failIfWatchedKeyExpired makes the transaction fail if a watched key has expired since WATCH.
func (n *Node) failIfWatchedKeyExpired(c *client) {
	for _, k := range c.watchedKeys {
		db := n.ks.DB(k.db)
		if !k.expired && n.ks.Expiry != store.ExpiryIgnore && db.Expired(k.key) {
			c.flags |= flagDirtyCAS
		}
	}
}

// touchAll makes transactions fail that watch a key of db, if the key exists now or will exist after the database is
// replaced (FLUSHDB, SWAPDB, a full sync). with is the new database; nil means an empty one.
func (t watcherTable) touchAll(db, with *store.DB) {
	for k, list := range t {
		if k.db != db.ID {
			continue
		}
		if db.Exists([]byte(k.key)) || with != nil && with.Exists([]byte(k.key)) {
			for _, c := range list {
				c.failTransaction(flagDirtyCAS)
			}
		}
	}
}
