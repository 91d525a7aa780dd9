package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

func xinfoConsumers(c *command.Ctx) {
	_, g := groupArg(c)
	if g == nil {
		return
	}
	c.Array(len(g.Consumers()))
	for _, m := range g.Consumers() {
		active := beginConsumerReply(c, 3)
		c.StringField("name", m.Name)
		c.IntField("pending", int64(m.Pending()))
		c.IntField("idle", max(c.Now-m.Seen, 0))
		if !active {
			continue
		}
		c.BulkString("inactive")
		if m.Active == stream.Never {
			c.Int(-1)
		} else {
			c.Int(c.Now - m.Active)
		}
	}
}

// beginConsumerReply begins the fields of a consumer. If the version has active times, it counts one more field and returns true.
func beginConsumerReply(c *command.Ctx, fields int) (active bool) {
	if active = c.Speaks.Behaves(activeTimeSince); active {
		fields++
	}
	c.Map(fields)
	return active
}

func xinfoGroups(c *command.Ctx) {
	s, found := subcommandStream(c)
	if !found {
		return
	}
	c.Array(len(s.Groups()))
	for _, g := range s.Groups() {
		c.Map(6)
		c.StringField("name", g.Name)
		c.IntField("consumers", int64(len(g.Consumers())))
		c.IntField("pending", int64(g.Pending()))
		replyGroupProgress(c, g)
	}
}

// replyGroupProgress replies with how far a group has read.
func replyGroupProgress(c *command.Ctx, g *stream.Group) {
	c.BulkString("last-delivered-id")
	replyID(c, g.Last)
	c.BulkString("entries-read")
	replyIntOrNull(c, g.Read, g.Read != stream.Unknown)
	c.BulkString("lag")
	lag, ok := countingOf(c).Lag(g)
	replyIntOrNull(c, lag, ok)
}

func replyIntOrNull(c *command.Ctx, n int64, ok bool) {
	if ok {
		c.Int(n)
	} else {
		c.Null()
	}
}

func xinfoStream(c *command.Ctx) {
	s, found := subcommandStream(c)
	if !found {
		return
	}
	options := c.Argv[3:]
	if len(options) == 0 {
		replyInfoHeader(c, s, 10)
		replyFirstAndLast(c, s)
		return
	}
	count := int64(10)
	if len(options) != 1 && len(options) != 3 || !isWord(options[0], "full") || len(options) == 3 && !isWord(options[1], "count") {
		c.Error(command.UnknownSubcommandOrArgs(c.Argv))
		return
	}
	if len(options) == 3 {
		var ok bool
		if count, ok = intArg(c, 5); !ok {
			return
		}
		if count < 0 {
			count = 10
		}
	}
	replyInfoHeader(c, s, 9)
	replyInfoFull(c, s, count)
}

// replyInfoHeader replies with the fields that both forms begin with. fields is the number of all fields in the reply.
func replyInfoHeader(c *command.Ctx, s store.Stream, fields int) {
	producers := c.Speaks.Behaves(version.Redis86)
	if producers {
		fields += 6
	}
	c.Map(fields)
	c.IntField("length", int64(s.Len()))
	c.IntField("radix-tree-keys", int64(s.Blocks()))
	c.IntField("radix-tree-nodes", int64(s.RadixNodes()))
	c.BulkString("last-generated-id")
	replyID(c, s.Last)
	c.BulkString("max-deleted-entry-id")
	replyID(c, s.MaxDeleted)
	c.IntField("entries-added", int64(s.Added))
	c.BulkString("recorded-first-entry-id")
	replyID(c, s.First())
	if !producers {
		return
	}
	for _, limit := range [...]string{"idmp-duration", "idmp-maxsize"} {
		c.IntField(limit, c.Server.ConfigInt("stream-"+limit))
	}
	for _, counter := range [...]string{"pids-tracked", "iids-tracked", "iids-added", "iids-duplicates"} {
		c.IntField(counter, 0) // XADD refuses idempotent producers
	}
}

func replyFirstAndLast(c *command.Ctx, s store.Stream) {
	c.IntField("groups", int64(len(s.Groups())))
	c.BulkString("first-entry")
	first := s.Range(stream.ID{}, stream.MaxID)
	replyEntryOrNull(c, &first)
	c.BulkString("last-entry")
	last := s.Reverse(stream.ID{}, stream.MaxID)
	replyEntryOrNull(c, &last)
}

func replyEntryOrNull(c *command.Ctx, r *stream.Range) {
	if r.Next() {
		replyEntry(c, r)
	} else {
		c.Null()
	}
}

// replyInfoFull replies with up to count entries, and up to count pending ones of each group and consumer. A count of 0 means all.
func replyInfoFull(c *command.Ctx, s store.Stream, count int64) {
	c.BulkString("entries")
	replyEntries(c, s.Range(stream.ID{}, stream.MaxID), count)
	c.BulkString("groups")
	c.Array(len(s.Groups()))
	for _, g := range s.Groups() {
		if c.Speaks.Behaves(version.Redis88) {
			c.Map(8)
		} else {
			c.Map(7)
		}
		c.StringField("name", g.Name)
		replyGroupProgress(c, g)
		replyPendingList(c, g.Pending(), count, g.Between, true)
		c.BulkString("consumers")
		c.Array(len(g.Consumers()))
		for _, m := range g.Consumers() {
			active := beginConsumerReply(c, 4)
			c.StringField("name", m.Name)
			c.IntField("seen-time", m.Seen)
			if active {
				c.IntField("active-time", m.Active)
			}
			replyPendingList(c, m.Pending(), count, g.Of(m), false)
		}
	}
}

// replyPendingList replies with the number of pending entries and up to count of them, with their consumers if owner is set.
func replyPendingList(c *command.Ctx, total int, count int64, walk stream.Walk, owner bool) {
	c.IntField("pel-count", int64(total))
	if owner && c.Speaks.Behaves(version.Redis88) {
		c.IntField("nacked-count", 0) // there is no XNACK
	}
	c.BulkString("pending")
	mark, n := c.Defer(), int64(0)
	walk(stream.ID{}, stream.MaxID, func(id stream.ID, p *stream.Pending) bool {
		n++
		if owner {
			c.Array(4)
			replyID(c, id)
			c.BulkString(p.Consumer.Name)
		} else {
			c.Array(3)
			replyID(c, id)
		}
		c.Int(p.Time)
		c.Int(int64(p.Count))
		return n != count
	})
	c.PutArray(mark, int(n))
}
