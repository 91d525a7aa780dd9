package data

import (
	"math"
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

// xgroupOptions are the options of XGROUP CREATE and SETID.
type xgroupOptions struct {
	mkStream    bool // MKSTREAM
	entriesRead int64
}

func parseXgroupOptions(c *command.Ctx, create bool) (opt xgroupOptions, ok bool) {
	opt.entriesRead = stream.Unknown
	for i := 5; i < len(c.Argv); i++ {
		switch {
		case create && isWord(c.Argv[i], "mkstream"):
			opt.mkStream = true
		case i+1 < len(c.Argv) && isWord(c.Argv[i], "entriesread"):
			i++
			if opt.entriesRead, ok = boundedIntArg(c, i, stream.Unknown, math.MaxInt64, command.ErrGroupRead); !ok {
				return opt, false
			}
		default:
			c.Error(command.UnknownSubcommandOrArgs(c.Argv))
			return opt, false
		}
	}
	return opt, true
}

// entriesReadIn returns the number of entries that the group has read. Redis 8.8 limits it to those that the stream ever had.
func (o xgroupOptions) entriesReadIn(c *command.Ctx, s store.Stream) int64 {
	if c.Speaks.Behaves(version.Redis88) {
		return min(o.entriesRead, int64(s.Added))
	}
	return o.entriesRead
}

// subcommandStream finds the stream of an XGROUP or XINFO sub-command. found is false if it has replied with an error.
func subcommandStream(c *command.Ctx) (s store.Stream, found bool) {
	lookup, missing := lookupWrite, command.ErrGroupNoKey
	if c.Spec.Parent == "xinfo" {
		lookup, missing = lookupRead, command.ErrNoKey
	}
	o, ok := lookup(c, c.Argv[2], store.KindStream)
	if !ok {
		return s, false
	}
	if o == nil {
		c.Error(missing)
		return s, false
	}
	return streamOf(o), true
}

// groupArg finds the stream and the group of an XGROUP or XINFO sub-command. The group is nil if it has replied with an error.
func groupArg(c *command.Ctx) (store.Stream, *stream.Group) {
	s, found := subcommandStream(c)
	if !found {
		return s, nil
	}
	g := s.Group(c.Argv[3])
	if g == nil {
		c.Error(command.NoGroupForKey(c.Argv[3], c.Argv[2]))
	}
	return s, g
}

func xgroupCreate(c *command.Ctx) {
	opt, ok := parseXgroupOptions(c, true)
	if !ok {
		return
	}
	key := c.Argv[2]
	o, ok := lookupWrite(c, key, store.KindStream)
	switch {
	case !ok:
		return
	case o == nil && !opt.mkStream:
		c.Error(command.ErrGroupNoKey)
		return
	case len(c.Argv) > 8:
		c.Error(command.UnknownSubcommandOrArgs(c.Argv))
		return
	}
	var id stream.ID
	switch last := isWord(c.Argv[4], "$"); {
	case !last:
		if id, ok = streamIDArg(c, c.Argv[4]); !ok {
			return
		}
	case o != nil:
		id = streamOf(o).Last
	}
	if o == nil {
		c.DB.Put(key, store.NewValue(store.NewStream()))
		o = c.DB.Edit(key)
		c.DB.Modified(key)
	}
	if streamOf(o).AddGroup(c.Arg(3), id, opt.entriesReadIn(c, streamOf(o))) == nil {
		c.Error(command.ErrGroupExists)
		return
	}
	c.OK()
	c.Notify('t', "xgroup-create", key)
	c.Dirty++
}

func xgroupSetID(c *command.Ctx) {
	opt, ok := parseXgroupOptions(c, false)
	if !ok {
		return
	}
	s, g := groupArg(c)
	if g == nil {
		return
	}
	if len(c.Argv) > 7 {
		c.Error(command.UnknownSubcommandOrArgs(c.Argv))
		return
	}
	id := s.Last
	if !isWord(c.Argv[4], "$") {
		if id, _, ok = rangeArg(c, c.Argv[4], 0); !ok {
			return
		}
	}
	g.Last, g.Read = id, opt.entriesReadIn(c, s)
	c.OK()
	c.Notify('t', "xgroup-setid", c.Argv[2])
	c.Dirty++
}

func xgroupDestroy(c *command.Ctx) {
	s, found := subcommandStream(c)
	if !found {
		return
	}
	g := s.Group(c.Argv[3])
	if g == nil {
		c.Int(0)
		return
	}
	s.RemoveGroup(g)
	c.Int(1)
	c.Notify('t', "xgroup-destroy", c.Argv[2])
	c.Dirty++
	c.DB.Grown(c.Arg(2), store.KindStream) // wakes the clients that wait for entries of this group
}

func xgroupCreateConsumer(c *command.Ctx) {
	_, g := groupArg(c)
	switch {
	case g == nil:
	case g.Consumer(c.Argv[4]) != nil:
		c.Int(0)
	default:
		newConsumer(c, c.Argv[2], g, c.Argv[4])
		c.Int(1)
	}
}

func xgroupDelConsumer(c *command.Ctx) {
	_, g := groupArg(c)
	if g == nil {
		return
	}
	member := g.Consumer(c.Argv[4])
	if member == nil {
		c.Int(0)
		return
	}
	pending := member.Pending()
	g.RemoveConsumer(member)
	c.Notify('t', "xgroup-delconsumer", c.Argv[2])
	c.Dirty++
	c.Int(int64(pending))
}

// activeTimeSince is the release since which a consumer is created and seen whenever it asks for entries, and has another time for
// when it last got some.
const activeTimeSince = version.Redis72

// touchConsumer finds the consumer that a command names and records that it was seen. It creates the consumer if there is none.
func touchConsumer(c *command.Ctx, key []byte, g *stream.Group, name []byte) (member *stream.Consumer, made bool) {
	if member = g.Consumer(name); member != nil {
		member.Seen = c.Now
		return member, false
	}
	return newConsumer(c, key, g, name), true
}

func newConsumer(c *command.Ctx, key []byte, g *stream.Group, name []byte) *stream.Consumer {
	c.Notify('t', "xgroup-createconsumer", key)
	c.Dirty++
	return g.AddConsumer(string(name), c.Now)
}

func xack(c *command.Ctx) {
	s, found, ok := lookupWriteCountedAsRead(c, c.Argv[1])
	if !ok {
		return
	}
	var g *stream.Group
	if found {
		g = s.Group(c.Argv[2])
	}
	if g == nil {
		c.Int(0)
		return
	}
	ids, ok := streamIDArgs(c, c.Argv[3:])
	if !ok {
		return
	}
	acked := 0
	for _, id := range ids {
		if g.Ack(id) {
			acked++
		}
	}
	c.Dirty += acked
	c.Int(int64(acked))
}

// propagateClaim propagates which consumer has an entry now, and the last ID of its group. The command has the same result however often it runs.
func propagateClaim(c *command.Ctx, key []byte, group string, last stream.ID, id []byte, p *stream.Pending) {
	if c.Unheard {
		return
	}
	var room [3][maxIDLength]byte
	c.Propagate([]byte("XCLAIM"), key, []byte(group), []byte(p.Consumer.Name), []byte("0"), id,
		[]byte("TIME"), strconv.AppendInt(room[0][:0], p.Time, 10),
		[]byte("RETRYCOUNT"), strconv.AppendInt(room[1][:0], int64(p.Count), 10),
		[]byte("FORCE"), []byte("JUSTID"), []byte("LASTID"), last.Append(room[2][:0]))
}

// propagateGroupPosition propagates how far a group has read.
func propagateGroupPosition(c *command.Ctx, key []byte, g *stream.Group) {
	c.Propagate([]byte("XGROUP"), []byte("SETID"), key, []byte(g.Name), g.Last.Append(nil),
		[]byte("ENTRIESREAD"), strconv.AppendInt(nil, g.Read, 10))
}
