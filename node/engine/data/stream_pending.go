package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
)

// xpendingOptions are the arguments of XPENDING after key and group.
type xpendingOptions struct {
	minIdle  int64
	from, to stream.ID
	count    int64
	consumer []byte // nil for all consumers
}

func xpending(c *command.Ctx) {
	var opt xpendingOptions
	summary := len(c.Argv) == 3
	if !summary {
		var ok bool
		if opt, ok = parseXpendingOptions(c); !ok {
			return
		}
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindStream)
	if !ok {
		return
	}
	var g *stream.Group
	if o != nil {
		g = streamOf(o).Group(c.Argv[2])
	}
	switch {
	case g == nil:
		c.Error(command.NoKeyOrGroup(c.Argv[1], c.Argv[2]))
	case summary:
		replyPendingSummary(c, g)
	default:
		opt.replyList(c, g)
	}
}

func parseXpendingOptions(c *command.Ctx) (opt xpendingOptions, ok bool) {
	if len(c.Argv) < 6 || len(c.Argv) > 9 {
		c.Error(command.ErrSyntax)
		return opt, false
	}
	i := 3
	if isWord(c.Argv[3], "idle") {
		if opt.minIdle, ok = intArg(c, 4); !ok {
			return opt, false
		}
		if i = 5; len(c.Argv) < 8 {
			c.Error(command.ErrSyntax)
			return opt, false
		}
	}
	if opt.count, ok = intArg(c, i+2); !ok {
		return opt, false
	}
	if opt.from, ok = parseRangeStartID(c, c.Argv[i]); !ok {
		return opt, false
	}
	if opt.to, ok = parseRangeEndID(c, c.Argv[i+1]); !ok {
		return opt, false
	}
	if i+3 < len(c.Argv) {
		opt.consumer = c.Argv[i+3]
	}
	return opt, true
}

// replyPendingSummary replies with the number of pending entries, the first and the last one, and the number that each consumer has.
func replyPendingSummary(c *command.Ctx, g *stream.Group) {
	c.Array(4)
	c.Int(int64(g.Pending()))
	if g.Pending() == 0 {
		c.Null()
		c.Null()
		c.NullArray()
		return
	}
	first, last := g.Ends()
	replyID(c, first)
	replyID(c, last)
	mark, n := c.Defer(), 0
	for _, m := range g.Consumers() {
		if m.Pending() > 0 {
			c.Array(2)
			c.BulkString(m.Name)
			c.BulkInt(int64(m.Pending()))
			n++
		}
	}
	c.PutArray(mark, n)
}

func (o *xpendingOptions) replyList(c *command.Ctx, g *stream.Group) {
	walk := stream.Walk(g.Between)
	if o.consumer != nil {
		m := g.Consumer(o.consumer)
		if m == nil {
			c.Array(0)
			return
		}
		walk = g.Of(m)
	}
	mark, n := c.Defer(), int64(0)
	walk(o.from, o.to, func(id stream.ID, p *stream.Pending) bool {
		idle := c.Now - p.Time
		switch {
		case n >= o.count:
			return false
		case o.minIdle != 0 && idle < o.minIdle:
			return true
		}
		n++
		c.Array(4)
		replyID(c, id)
		c.BulkString(p.Consumer.Name)
		c.Int(max(idle, 0))
		c.Int(int64(p.Count))
		return true
	})
	c.PutArray(mark, int(n))
}
