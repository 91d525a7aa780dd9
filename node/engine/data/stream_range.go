package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
)

// xrange implements XRANGE and XREVRANGE.
func xrange(c *command.Ctx, back bool) {
	first, last := c.Argv[2], c.Argv[3]
	if back {
		first, last = last, first
	}
	from, ok := parseRangeStartID(c, first)
	if !ok {
		return
	}
	to, ok := parseRangeEndID(c, last)
	if !ok {
		return
	}
	count := int64(-1)
	for i := 4; i < len(c.Argv); i += 2 {
		if i+1 == len(c.Argv) || !isWord(c.Argv[i], "count") {
			c.Error(command.ErrSyntax)
			return
		}
		if count, ok = intArg(c, i+1); !ok {
			return
		}
		count = max(count, 0)
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindStream)
	switch {
	case !ok:
	case o == nil:
		c.Array(0)
	case count == 0:
		c.NullArray()
	case back:
		replyEntries(c, streamOf(o).Reverse(from, to), count)
	default:
		replyEntries(c, streamOf(o).Range(from, to), count)
	}
}

// replyEntries replies with up to count entries, or with all if count is not positive.
func replyEntries(c *command.Ctx, r stream.Range, count int64) {
	mark, n := c.Defer(), 0
	for r.Next() {
		replyEntry(c, &r)
		if n++; int64(n) == count {
			break
		}
	}
	c.PutArray(mark, n)
}

// replyEntry replies with one entry.
func replyEntry(c *command.Ctx, r *stream.Range) {
	c.Array(2)
	replyIDAndFields(c, r)
}

// replyIDAndFields writes the first two elements of an entry's array.
func replyIDAndFields(c *command.Ctx, r *stream.Range) {
	replyID(c, r.ID)
	c.Array(2 * r.Len())
	for range r.Len() {
		field, value := r.Pair()
		c.Bulk(field)
		c.Bulk(value)
	}
}

// replyEntryByID replies with the entry that has an ID, and reports whether there is one.
func replyEntryByID(c *command.Ctx, s store.Stream, id stream.ID) bool {
	r := s.Range(id, id)
	if !r.Next() {
		return false
	}
	replyEntry(c, &r)
	return true
}
