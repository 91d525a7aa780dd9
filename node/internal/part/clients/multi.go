package clients

import (
	"fmt"
	"slices"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// What later releases have changed.
const (
	queueOverMaxmemorySince = version.Redis74 | version.Valkey80 // over maxmemory, only commands that need memory are refused
	dropQueueEarlySince     = version.Valkey80                   // as soon as it is certain that EXEC will fail
)

// transaction is an open transaction.
type transaction struct {
	Queue         []queuedCommand
	CombinedFlags command.Flags // of all queued commands together
	MissingFlags  command.Flags // flags that at least one of them lacks
	argBytes      int           // bytes of arguments
	hasSelect     bool          // the queue has a valid SELECT
	selected      int           // the database of the last one
}

type queuedCommand struct {
	Spec *command.Spec
	Argv [][]byte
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

func (c *Client) QueueInTransaction(spec *command.Spec, argv [][]byte, flags command.Flags) {
	if c.HasFlag(FlagDirtyExec | FlagDirtyCAS) {
		return // it will be aborted anyway
	}
	own := core.CopyArgs(argv)
	c.Multi.Queue = append(c.Multi.Queue, queuedCommand{spec, own})
	c.Multi.CombinedFlags |= flags
	c.Multi.MissingFlags |= ^flags
	c.Multi.argBytes += core.ArgvBytes(own)
	if spec.Name == "select" {
		c.noteQueuedSelect(argv)
	}
}

// RefusesQueueOnOOM reports whether a command is refused over maxmemory just because the queue of a transaction takes memory too.
func (c *Client) RefusesQueueOnOOM(spec *command.Spec) bool {
	return c.Multi != nil && !RunsAtOnceInMulti(spec) && !c.reg.Version.Behaves(queueOverMaxmemorySince)
}

// failTransaction makes the client's EXEC fail. why is FlagDirtyExec or FlagDirtyCAS.
func (c *Client) failTransaction(why Flags) {
	c.Flags |= why
	if c.Multi != nil && c.reg.Version.Behaves(dropQueueEarlySince) {
		*c.Multi = transaction{}
	}
}

func (reg *Registry) TransactionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"multi": cmdMulti, "exec": reg.cmdExec, "discard": reg.cmdDiscard,
		"watch": reg.cmdWatch, "unwatch": reg.cmdUnwatch,
	}
}

func cmdMulti(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	if c.Multi != nil {
		ctx.Error(command.ErrNestedMulti) // the open transaction stays valid
		return
	}
	c.Multi = &transaction{}
	ctx.OK()
}

func (reg *Registry) cmdDiscard(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	if c.Multi == nil {
		ctx.Error(command.ErrDiscardWithoutMulti)
		return
	}
	reg.discard(c)
	ctx.OK()
}

func (reg *Registry) discard(c *Client) {
	c.Multi = nil
	c.Flags &^= FlagDirtyCAS | FlagDirtyExec
	reg.watchers.remove(c)
}

// cmdExec runs the queue as one unit: nothing else runs in between, and replicas get it
// as one transaction.
func (reg *Registry) cmdExec(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	if c.Multi == nil {
		ctx.Error(command.ErrExecWithoutMulti)
		return
	}
	reg.AdvancePastLastCommand()
	reg.failIfWatchedKeyExpired(c)
	switch {
	case c.HasFlag(FlagDirtyExec):
		reg.discard(c)
		ctx.Error(command.ErrExecAbort)
		return
	case c.HasFlag(FlagDirtyCAS):
		reg.discard(c)
		ctx.NullArray()
		return
	}
	queue := c.Multi.Queue
	reg.watchers.remove(c)
	reg.InExec = true
	ctx.Array(len(queue))
	for _, q := range queue {
		mark := c.W.Mark()
		switch {
		case q.Spec.Flags&command.DenyOOM != 0 && !c.HasFlag(FlagMaster) && reg.Keyspace.ArgsWouldExceedMemory(q.Spec, q.Argv, int64(core.ArgvBytes(q.Argv))):
			c.W.Error(command.ErrOOM) // EXEC was checked before the earlier commands of the queue took memory
		case c.User.Unlimited():
			reg.Dispatcher.Call(c, q.Spec, q.Argv)
		default:
			reg.callIfStillAllowed(c, q)
		}
		if text, failed := c.ErrorReplyAt(mark); failed {
			reg.RecordError(text)
			reg.Stats.ErrorsAttributed = reg.Stats.ErrorReplies
		}
	}
	reg.InExec = false
	reg.AdvancePastLastCommand()
	c.Multi = nil
	c.Flags &^= FlagDirtyCAS | FlagDirtyExec
	ctx.Dirty, ctx.Blocked = 0, nil // each command has counted and propagated its own changes
}

// callIfStillAllowed runs a queued command if the user may still run it: the rules may have changed since it was queued.
func (reg *Registry) callIfStillAllowed(c *Client, q queuedCommand) {
	why := ""
	switch c.CheckACL(q.Spec, q.Argv) {
	case acl.Allowed:
		reg.Dispatcher.Call(c, q.Spec, q.Argv)
		return
	case acl.DeniedCommand:
		why = "no permission to execute the command or subcommand"
	case acl.DeniedDatabase:
		why = "no permission"
	case acl.DeniedKey:
		why = "no permission to touch the specified keys"
	case acl.DeniedChannel:
		why = "no permission to access one of the channels used as arguments"
	}
	c.W.Error(fmt.Sprintf(command.ErrDeniedLaterF, why))
}

func (reg *Registry) cmdWatch(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	if c.Multi != nil {
		ctx.Error(command.ErrWatchInMulti)
		return
	}
	if !c.HasFlag(FlagDirtyCAS) {
		for _, key := range ctx.Argv[1:] {
			reg.watch(c, watchKey{c.DB.ID, string(key)})
		}
	}
	ctx.OK()
}

func (reg *Registry) cmdUnwatch(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	reg.watchers.remove(c)
	c.Flags &^= FlagDirtyCAS
	ctx.OK()
}

// watcherTable holds the clients that watch a key, in the order in which they began.
type watcherTable map[watchKey][]*Client

func (reg *Registry) watch(c *Client, k watchKey) {
	if slices.ContainsFunc(c.watchedKeys, func(w watchedKey) bool { return w.watchKey == k }) {
		return
	}
	c.watchedKeys = append(c.watchedKeys, watchedKey{k, reg.Keys.DB(k.db).Expired(k.key)})
	reg.watchers[k] = append(reg.watchers[k], c)
}

// remove ends all watches of a client.
func (t watcherTable) remove(c *Client) {
	for _, w := range c.watchedKeys {
		k := w.watchKey
		list := t[k]
		if i := slices.Index(list, c); i >= 0 {
			list = slices.Delete(list, i, i+1)
		}
		if len(list) == 0 {
			delete(t, k)
		} else {
			t[k] = list
		}
	}
	c.watchedKeys = nil
}

func (reg *Registry) touchWatchedKey(db int, key string) {
	k := watchKey{db, key}
	for _, c := range slices.Clone(reg.watchers[k]) {
		i := slices.IndexFunc(c.watchedKeys, func(w watchedKey) bool { return w.watchKey == k })
		if w := &c.watchedKeys[i]; w.expired && reg.Keys.DB(db).Peek([]byte(key)) == nil {
			w.expired = false
			continue
		}
		c.failTransaction(FlagDirtyCAS)
		reg.watchers.remove(c)
	}
}

// failIfWatchedKeyExpired makes the transaction fail if a watched key has expired since WATCH.
func (reg *Registry) failIfWatchedKeyExpired(c *Client) {
	for _, k := range c.watchedKeys {
		db := reg.Keys.DB(k.db)
		if !k.expired && reg.Keys.Expiry != store.ExpiryIgnore && db.Expired(k.key) {
			c.Flags |= FlagDirtyCAS
		}
	}
}

// TouchAll makes transactions fail that watch a key of db, if the key exists now or will exist after the database is
// replaced (FLUSHDB, SWAPDB, a full sync). with is the new database; nil means an empty one.
func (reg *Registry) TouchAll(db, with *store.DB) {
	for k, list := range reg.watchers {
		if k.db != db.ID {
			continue
		}
		if db.Exists([]byte(k.key)) || with != nil && with.Exists([]byte(k.key)) {
			for _, c := range list {
				c.failTransaction(FlagDirtyCAS)
			}
		}
	}
}

// RunsAtOnceInMulti reports whether a command runs at once even inside MULTI.
func RunsAtOnceInMulti(spec *command.Spec) bool {
	if spec.Parent != "" {
		return false
	}
	switch spec.Name {
	case "exec", "discard", "multi", "watch", "quit", "reset":
		return true
	}
	return false
}

// TouchKey tells the clients that watch or track a key that it has changed.
func (reg *Registry) TouchKey(db *store.DB, key []byte) {
	if len(reg.watchers) > 0 && len(reg.watchers[watchKey{db.ID, string(key)}]) > 0 { // a map index does not copy the string
		reg.touchWatchedKey(db.ID, string(key))
	}
	if reg.tracking.active {
		reg.invalidateKey(key)
	}
}
