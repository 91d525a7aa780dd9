package data

import (
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// zpop implements ZPOPMIN and ZPOPMAX.
func zpop(c *command.Ctx, last bool) {
	count, counted := int64(1), len(c.Argv) > 2
	if len(c.Argv) > 3 {
		c.Error(command.ErrSyntax)
		return
	}
	if counted {
		var ok bool
		if count, ok = nonNegativeArg(c, 2, command.ErrNotPositive); !ok {
			return
		}
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	if o == nil || count == 0 {
		c.Array(0)
		return
	}
	z := zsetOf(o)
	n := int(min(count, int64(z.Len())))
	nested := counted && c.Proto >= 3
	if nested {
		c.Array(n)
	} else {
		c.Array(2 * n)
	}
	popFromEnd(c, c.Argv[1], z, last, n, nested)
}

// popFromEnd pops n members from one end and replies with each and its score.
func popFromEnd(c *command.Ctx, key []byte, z *store.ZSet, last bool, n int, nested bool) {
	span := store.Span{First: 0, End: n}
	event := "zpopmin"
	at := 0
	if last {
		span = store.Span{First: z.Len() - n, End: z.Len()}
		event = "zpopmax"
		at = z.Len() - 1
	}
	cur := z.At(at)
	for range n {
		if nested {
			c.Array(2)
		}
		c.Bulk(cur.Member())
		c.Double(cur.Score())
		if last {
			cur.Prev()
		} else {
			cur.Next()
		}
	}
	z.DeleteSpan(span)
	afterRemoval(c, 'z', event, key, z, n)
}

func zpopName(last bool) string {
	if last {
		return "ZPOPMAX"
	}
	return "ZPOPMIN"
}

// blockingZpop implements BZPOPMIN and BZPOPMAX.
func blockingZpop(c *command.Ctx, last bool) {
	end := len(c.Argv) - 1
	timeout, ok := timeoutArg(c, end)
	if !ok {
		return
	}
	key, o, ok := firstExistingKey(c, c.Argv[1:end], store.KindZSet)
	switch {
	case !ok:
	case o == nil:
		blockOnKeys(c, c.Argv[1:end], store.KindZSet, timeout, replyNullArray)
	default:
		c.Array(3)
		c.Bulk(key)
		popFromEnd(c, key, zsetOf(o), last, 1, false)
		c.PropagateStrings(zpopName(last), string(key))
	}
}

// replyZpopWithKey replies with the key and the popped members, see replyPopWithKey.
func replyZpopWithKey(c *command.Ctx, key []byte, z *store.ZSet, m mpopArgs) {
	n := int(min(m.count, int64(z.Len())))
	c.Array(2)
	c.Bulk(key)
	c.Array(n)
	popFromEnd(c, key, z, m.fromEnd, n, true)
	c.PropagateStrings(zpopName(m.fromEnd), string(key), strconv.Itoa(n))
}
