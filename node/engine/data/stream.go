package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

func streamHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"xadd":                  xadd,
		"xtrim":                 xtrim,
		"xdel":                  xdel,
		"xdelex":                xdelex,
		"xackdel":               xackdel,
		"xlen":                  lengthHandler(store.KindStream),
		"xsetid":                xsetid,
		"xrange":                func(c *command.Ctx) { xrange(c, false) },
		"xrevrange":             func(c *command.Ctx) { xrange(c, true) },
		"xread":                 func(c *command.Ctx) { xread(c, false, nil) },
		"xreadgroup":            func(c *command.Ctx) { xread(c, true, nil) },
		"xgroup|create":         xgroupCreate,
		"xgroup|setid":          xgroupSetID,
		"xgroup|destroy":        xgroupDestroy,
		"xgroup|createconsumer": xgroupCreateConsumer,
		"xgroup|delconsumer":    xgroupDelConsumer,
		"xgroup|help":           command.ReplyHelp,
		"xack":                  xack,
		"xpending":              xpending,
		"xclaim":                xclaim,
		"xautoclaim":            xautoclaim,
		"xinfo|stream":          xinfoStream,
		"xinfo|groups":          xinfoGroups,
		"xinfo|consumers":       xinfoConsumers,
		"xinfo|help":            command.ReplyHelp,
	}
}

// streamOf returns the stream in an object that lookupRead has found.
func streamOf(o *store.Object) store.Stream { return o.Value().(store.Stream) }

// lookupWriteCountedAsRead is lookupWrite for commands that Redis counts as reads although they change a group. found is false if there is no
// key.
func lookupWriteCountedAsRead(c *command.Ctx, key []byte) (s store.Stream, found, ok bool) {
	o, ok := lookupRead(c, key, store.KindStream)
	if !ok || o == nil {
		return s, false, ok
	}
	return streamOf(c.DB.Edit(key)), true, true
}

// maxIDLength is the longest text of an ID, in bytes.
const maxIDLength = 20 + 1 + 20

// replyID writes an ID.
func replyID(c *command.Ctx, id stream.ID) {
	var text [maxIDLength]byte
	c.Bulk(id.Append(text[:0]))
}

func xdel(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindStream)
	switch {
	case !ok:
		return
	case o == nil:
		c.Int(0)
		return
	}
	ids, ok := streamIDArgs(c, c.Argv[2:])
	if !ok {
		return
	}
	removed := 0
	for _, id := range ids {
		if streamOf(o).Delete(id) {
			removed++
		}
	}
	if removed > 0 {
		c.Changed('t', "xdel", c.Argv[1])
		c.Dirty += removed - 1
	}
	c.Int(int64(removed))
}

func xsetid(c *command.Ctx) {
	id, ok := streamIDArg(c, c.Argv[2])
	if !ok {
		return
	}
	added, deleted := int64(-1), stream.ID{}
	for i := 3; i < len(c.Argv); i += 2 {
		more := i+1 < len(c.Argv)
		switch {
		case more && isWord(c.Argv[i], "entriesadded"):
			if added, ok = boundedIntArg(c, i+1, 0, math.MaxInt64, command.ErrSetIDAdded); !ok {
				return
			}
		case more && isWord(c.Argv[i], "maxdeletedid"):
			if deleted, ok = streamIDArg(c, c.Argv[i+1]); !ok {
				return
			}
			if id.Before(deleted) {
				c.Error(command.ErrSetIDDeleted)
				return
			}
		default:
			c.Error(command.ErrSyntax)
			return
		}
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindStream)
	switch {
	case !ok:
	case o == nil:
		c.Error(command.ErrNoKey)
	default:
		xsetidCommand(c, streamOf(o), id, added, deleted)
	}
}

// xsetidCommand implements XSETID. added is -1 and deleted is 0-0 if they were not given.
func xsetidCommand(c *command.Ctx, s store.Stream, id stream.ID, added int64, deleted stream.ID) {
	if id.Before(s.MaxDeleted) && isStrictSince(c, version.Redis72) {
		c.Error(command.ErrSetIDBelowDeleted)
		return
	}
	if s.Len() > 0 && id.Before(s.Newest()) {
		c.Error(command.ErrSetIDSmall)
		return
	}
	if added >= 0 && int64(s.Len()) > added {
		c.Error(command.ErrSetIDLength)
		return
	}
	s.Last = id
	if added >= 0 {
		s.Added = uint64(added)
	}
	if !deleted.IsZero() {
		s.MaxDeleted = deleted
	}
	c.OK()
	c.Notify('t', "xsetid", c.Argv[1])
	c.Dirty++
}
