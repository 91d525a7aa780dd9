package data

import (
	"strconv"

	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/version"
)

func hincrby(c *command.Ctx) {
	by, ok := intArg(c, 3)
	if !ok {
		return
	}
	f, ok := editField(c)
	if !ok {
		return
	}
	var old int64
	if f.exists {
		if old, ok = store.ParseInt(f.value); !ok {
			c.Error(command.ErrHashInt)
			return
		}
	}
	sum := old + by
	if (by > 0) != (sum > old) && by != 0 {
		c.Error(command.ErrOverflow)
		return
	}
	var tmp [20]byte
	f.h.SetKeepTTL(&c.Keys.Limits, c.Argv[2], strconv.AppendInt(tmp[:0], sum, 10))
	c.Int(sum)
	commitHash(c, "hincrby", f.h, f.hashCreated)
}

const errIncrementNotFinite = "ERR value is NaN or Infinity"

func hincrbyfloat(c *command.Ctx) {
	by, ok := parseLongDouble(c.Arg(3))
	if !ok {
		c.Error(command.ErrNotFloat)
		return
	}
	if by.IsInf() {
		c.Error(errIncrementNotFinite)
		return
	}
	f, ok := editField(c)
	if !ok {
		return
	}
	old := newLongDouble()
	if f.exists {
		if old, ok = parseLongDouble(string(f.value)); !ok {
			c.Error(command.ErrHashFloat)
			return
		}
	}
	sum, ok := addLongDouble(old, by)
	if !ok {
		c.Error(command.ErrNaNOrInf)
		return
	}
	f.h.SetKeepTTL(&c.Keys.Limits, c.Argv[2], []byte(sum))
	c.BulkString(sum)
	commitHash(c, "hincrbyfloat", f.h, f.hashCreated)
	// Replicas get the result, so that their own arithmetic does not matter.
	c.PropagateStrings("HSET", c.Arg(1), c.Arg(2), sum)
	if c.Speaks.Offers(version.Redis80) { // the replicas and the append-only file of Redis 7.4 lose the field's expiry
		propagateKeptExpiry(c, f.h, c.Argv[2])
	}
}
