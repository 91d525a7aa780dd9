package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/stream"
)

// streamIDArg reads an ID; "-" and "+" are not IDs here. ok is false if streamIDArg has replied with an error.
func streamIDArg(c *command.Ctx, arg []byte) (id stream.ID, ok bool) {
	if id, ok = parseID(arg); !ok {
		c.Error(command.ErrStreamID)
	}
	return id, ok
}

func parseID(arg []byte) (id stream.ID, ok bool) {
	if isWord(arg, "-") || isWord(arg, "+") {
		return id, false
	}
	return stream.ParseID(arg, 0)
}

// streamIDArgs reads several IDs.
func streamIDArgs(c *command.Ctx, args [][]byte) (ids []stream.ID, ok bool) {
	ids = make([]stream.ID, len(args))
	for i, arg := range args {
		if ids[i], ok = streamIDArg(c, arg); !ok {
			return nil, false
		}
	}
	return ids, true
}

// parseRangeStartID and parseRangeEndID read the ends of a range: "-", "+" or an ID, which a "(" before it excludes. If the ID lacks its second
// part, they choose the one that makes the range larger.
func parseRangeStartID(c *command.Ctx, arg []byte) (id stream.ID, ok bool) {
	id, open, ok := rangeArg(c, arg, 0)
	if !ok || !open {
		return id, ok
	}
	if id, ok = id.Next(); !ok {
		c.Error(command.ErrStreamStart)
	}
	return id, ok
}

func parseRangeEndID(c *command.Ctx, arg []byte) (id stream.ID, ok bool) {
	id, open, ok := rangeArg(c, arg, math.MaxUint64)
	if !ok || !open {
		return id, ok
	}
	if id, ok = id.Prev(); !ok {
		c.Error(command.ErrStreamEnd)
	}
	return id, ok
}

func rangeArg(c *command.Ctx, arg []byte, missing uint64) (id stream.ID, open, ok bool) {
	open = len(arg) > 1 && arg[0] == '('
	if open {
		arg = arg[1:]
	}
	switch first, last := isWord(arg, "-"), isWord(arg, "+"); {
	case !open && first:
		return id, false, true
	case !open && last:
		return stream.MaxID, false, true
	case !first && !last:
		id, ok = stream.ParseID(arg, missing)
	}
	if !ok {
		c.Error(command.ErrStreamID)
	}
	return id, open, ok
}
