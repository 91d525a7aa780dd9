package data

import (
	"bytes"
	"math"
	"strconv"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// listEndArg reads LEFT or RIGHT.
func listEndArg(c *command.Ctx, i int) (e listEnd, ok bool) {
	switch {
	case isWord(c.Argv[i], "left"):
		return listHead, true
	case isWord(c.Argv[i], "right"):
		return listTail, true
	}
	c.Error(command.ErrSyntax)
	return listHead, false
}

// listEndsArg reads the end to take from and the end to put to.
func listEndsArg(c *command.Ctx, i int) (from, to listEnd, ok bool) {
	if from, ok = listEndArg(c, i); !ok {
		return from, to, false
	}
	to, ok = listEndArg(c, i+1)
	return from, to, ok
}

func lmove(c *command.Ctx) {
	if from, to, ok := listEndsArg(c, 3); ok {
		moveOrNull(c, from, to)
	}
}

func rpoplpush(c *command.Ctx) { moveOrNull(c, listTail, listHead) }

func moveOrNull(c *command.Ctx, from, to listEnd) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindList)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	moveListElement(c, listOf(o), from, to)
}

// moveListElement moves an element from the list at argument 1 to the list at argument 2 and replies with it. It reports whether it did.
func moveListElement(c *command.Ctx, src *store.List, from, to listEnd) bool {
	dst := src
	if !bytes.Equal(c.Argv[1], c.Argv[2]) {
		o, ok := lookupWrite(c, c.Argv[2], store.KindList)
		if !ok {
			return false
		}
		if dst = nil; o != nil {
			dst = listOf(o)
		}
	}
	var b []byte // a copy: pushing may overwrite what was popped
	popFrom(src, from, func(e []byte) {
		c.Bulk(e)
		b = append(b, e...)
	})
	created := dst == nil
	if created {
		dst = newList(c)
	}
	if _, integer := store.ParseInt(b); integer && src.Encoding() == "quicklist" {
		dst.Grow(&c.Keys.Limits, nil) // Redis has popped a number, whose length it doesn't count
	} else {
		dst.Grow(&c.Keys.Limits, b)
	}
	pushTo(dst, to, b)
	if created {
		c.DB.Put(c.Argv[2], store.NewValue(dst))
	}
	c.DB.Modified(c.Argv[2])
	c.Notify('l', to.pushEvent(), c.Argv[2])
	afterListRemoval(c, from.popEvent(), c.Argv[1], src, 1)
	return true
}

// mpopArgs holds the arguments that LMPOP, ZMPOP and their blocking forms have in common: numkeys key … WHERE [COUNT n].
type mpopArgs struct {
	keys    [][]byte
	fromEnd bool // RIGHT or MAX
	count   int64
}

// parseMpop reads the arguments from numkeys on; first and last are the words for the two ends.
func parseMpop(c *command.Ctx, i int, first, last string) (m mpopArgs, ok bool) {
	n, ok := intArgInRange(c, i, 1, math.MaxInt64, command.ErrNumkeys)
	if !ok {
		return m, false
	}
	if n >= int64(len(c.Argv)-i-1) {
		c.Error(command.ErrSyntax)
		return m, false
	}
	m.keys, m.count = c.Argv[i+1:i+1+int(n)], 1
	rest := c.Argv[i+1+int(n):]
	switch {
	case isWord(rest[0], first):
	case isWord(rest[0], last):
		m.fromEnd = true
	default:
		c.Error(command.ErrSyntax)
		return m, false
	}
	switch {
	case len(rest) == 1:
		return m, true
	case len(rest) >= 3 && isWord(rest[1], "count"):
		if m.count, ok = intArgInRange(c, len(c.Argv)-len(rest)+2, 1, math.MaxInt64, command.ErrCount); !ok {
			return m, false
		}
		if len(rest) == 3 {
			return m, true
		}
	}
	c.Error(command.ErrSyntax)
	return m, false
}

// mpop runs LMPOP or ZMPOP, or their blocking forms, whose first argument is a timeout.
func mpop(c *command.Ctx, kind store.Kind, blocking bool) {
	numkeys, first, last := 1, "left", "right"
	if blocking {
		numkeys = 2
	}
	if kind == store.KindZSet {
		first, last = "min", "max"
	}
	m, ok := parseMpop(c, numkeys, first, last)
	var timeout time.Duration
	if ok && blocking {
		timeout, ok = timeoutArg(c, 1)
	}
	if !ok {
		return
	}
	key, o, ok := firstExistingKey(c, m.keys, kind)
	switch {
	case !ok:
	case o == nil && blocking:
		blockOnKeys(c, m.keys, kind, timeout, replyNullArray)
	case o == nil:
		c.NullArray()
	case kind == store.KindZSet:
		replyZpopWithKey(c, key, zsetOf(o), m)
	default:
		replyPopWithKey(c, key, listOf(o), m)
	}
}

// replyPopWithKey replies with the key and the popped elements. It propagates a plain pop with the number of elements that were popped.
func replyPopWithKey(c *command.Ctx, key []byte, l *store.List, m mpopArgs) {
	e, name := listHead, "LPOP"
	if m.fromEnd {
		e, name = listTail, "RPOP"
	}
	c.Array(2)
	c.Bulk(key)
	n := popAndReply(c, key, l, e, m.count)
	c.PropagateStrings(name, string(key), strconv.Itoa(n))
}
