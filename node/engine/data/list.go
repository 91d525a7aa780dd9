package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// listEnd is one end of a list.
type listEnd int

const (
	listHead listEnd = iota
	listTail
)

func listHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"lpush":      func(c *command.Ctx) { push(c, listHead, false) },
		"rpush":      func(c *command.Ctx) { push(c, listTail, false) },
		"lpushx":     func(c *command.Ctx) { push(c, listHead, true) },
		"rpushx":     func(c *command.Ctx) { push(c, listTail, true) },
		"lpop":       func(c *command.Ctx) { listPop(c, listHead) },
		"rpop":       func(c *command.Ctx) { listPop(c, listTail) },
		"llen":       lengthHandler(store.KindList),
		"lindex":     lindex,
		"lset":       lset,
		"lrange":     lrange,
		"ltrim":      ltrim,
		"lrem":       lrem,
		"linsert":    linsert,
		"lpos":       lpos,
		"lmove":      lmove,
		"rpoplpush":  rpoplpush,
		"lmpop":      func(c *command.Ctx) { mpop(c, store.KindList, false) },
		"blpop":      func(c *command.Ctx) { blockingPop(c, listHead) },
		"brpop":      func(c *command.Ctx) { blockingPop(c, listTail) },
		"blmove":     blmove,
		"brpoplpush": brpoplpush,
		"blmpop":     func(c *command.Ctx) { mpop(c, store.KindList, true) },
	}
}

// listOf returns the list in an object that lookupRead has found.
func listOf(o *store.Object) *store.List { return o.Value().(*store.List) }

// newList returns an empty list in the smallest encoding of the version.
func newList(c *command.Ctx) *store.List {
	l := store.NewList(&c.Keys.Limits)
	l.Compact(&c.Keys.Limits)
	return l
}

// afterListRemoval is afterRemoval for a list, which may become a listpack again.
func afterListRemoval(c *command.Ctx, event string, key []byte, l *store.List, n int) {
	l.Shrink(&c.Keys.Limits)
	afterRemoval(c, 'l', event, key, l, n)
}

func (e listEnd) pushEvent() string { return [...]string{"lpush", "rpush"}[e] }
func (e listEnd) popEvent() string  { return [...]string{"lpop", "rpop"}[e] }

func pushTo(l *store.List, e listEnd, b []byte) {
	if e == listHead {
		l.PushFront(b)
		return
	}
	l.PushBack(b)
}

func popFrom(l *store.List, e listEnd, fn func(b []byte)) {
	if e == listHead {
		l.PopFront(fn)
		return
	}
	l.PopBack(fn)
}

func push(c *command.Ctx, e listEnd, mustExist bool) {
	key := c.Argv[1]
	o, ok := lookupWrite(c, key, store.KindList)
	if !ok {
		return
	}
	if o == nil && mustExist {
		c.Int(0)
		return
	}
	var l *store.List
	if o != nil {
		l = listOf(o)
	} else {
		l = newList(c)
	}
	l.Grow(&c.Keys.Limits, c.Argv[2:]...)
	for _, b := range c.Argv[2:] {
		pushTo(l, e, b)
	}
	if o == nil {
		c.DB.Put(key, store.NewValue(l))
	}
	c.Int(int64(l.Len()))
	c.Changed('l', e.pushEvent(), key)
	c.Dirty += len(c.Argv) - 3
}

// listPop implements LPOP and RPOP, with or without a count.
func listPop(c *command.Ctx, e listEnd) {
	count, counted := int64(1), len(c.Argv) == 3
	if len(c.Argv) > 3 {
		replyArityError(c)
		return
	}
	if counted {
		var ok bool
		if count, ok = nonNegativeArg(c, 2, command.ErrNotPositive); !ok {
			return
		}
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindList)
	switch {
	case !ok:
	case o == nil && counted:
		c.NullArray()
	case o == nil:
		c.Null()
	case counted:
		popAndReply(c, c.Argv[1], listOf(o), e, count)
	default:
		l := listOf(o)
		popFrom(l, e, c.Bulk)
		afterListRemoval(c, e.popEvent(), c.Argv[1], l, 1)
	}
}

// popAndReply pops up to count elements, replies with them as an array and returns how many there were.
func popAndReply(c *command.Ctx, key []byte, l *store.List, e listEnd, count int64) int {
	n := int(min(count, int64(l.Len())))
	c.Array(n)
	if n == 0 {
		return 0
	}
	for range n {
		popFrom(l, e, c.Bulk)
	}
	afterListRemoval(c, e.popEvent(), key, l, n)
	return n
}

// collectionLen returns the number of elements of a collection, 0 if o is nil.
func collectionLen(o *store.Object) int {
	if o == nil {
		return 0
	}
	return o.Value().Len()
}

func lindex(c *command.Ctx) {
	o, ok := lookupRead(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	i, ok := intArg(c, 2)
	if !ok {
		return
	}
	l := listOf(o)
	if i, ok = listIndex(i, l); !ok {
		c.Null()
		return
	}
	c.Bulk(l.Index(int(i)))
}

// listIndex converts an index that may be negative to one that counts from the head. ok reports whether it is in range.
func listIndex(i int64, l *store.List) (int64, bool) {
	if i < 0 {
		i += int64(l.Len())
	}
	return i, i >= 0 && i < int64(l.Len())
}

func lset(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	if o == nil {
		c.Error(command.ErrNoKey)
		return
	}
	i, ok := intArg(c, 2)
	if !ok {
		return
	}
	l := listOf(o)
	l.Grow(&c.Keys.Limits, c.Argv[3]) // as in Redis, even if the index is out of range
	if i, ok = listIndex(i, l); !ok {
		c.Error(command.ErrIndexRange)
		return
	}
	l.Set(int(i), c.Argv[3])
	l.Shrink(&c.Keys.Limits)
	c.OK()
	c.Changed('l', "lset", c.Argv[1])
}

func lrange(c *command.Ctx) {
	start, stop, ok := intPairArg(c, 2)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	from, to, ok := normalizeRankRange(start, stop, collectionLen(o))
	if !ok {
		c.Array(0)
		return
	}
	c.Array(to - from)
	for b := range listOf(o).Range(from, to-from) {
		c.Bulk(b)
	}
}

func ltrim(c *command.Ctx) {
	start, stop, ok := intPairArg(c, 2)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	if o == nil {
		c.OK()
		return
	}
	l := listOf(o)
	before := l.Len()
	from, to, _ := normalizeRankRange(start, stop, before)
	l.Trim(from, to)
	// The event is sent even if nothing was removed, but then the command is not propagated.
	afterListRemoval(c, "ltrim", c.Argv[1], l, before-l.Len())
	c.OK()
}

func lrem(c *command.Ctx) {
	count, ok := negatableArg(c, 2, version.Redis74|version.Valkey80)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	if o == nil {
		c.Int(0)
		return
	}
	l := listOf(o)
	limit := min(max(count, -count), int64(l.Len()))
	n := l.DeleteEqual(c.Argv[3], int(limit), count < 0)
	if n > 0 {
		afterListRemoval(c, "lrem", c.Argv[1], l, n)
	}
	c.Int(int64(n))
}
