package data

import (
	"math"
	"math/big"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Blocking commands take an element if there is one, and wait otherwise. The node runs them again when a key becomes ready.

const (
	// rerunOnWakeSince is the release since which a retry does just what the first attempt would.
	rerunOnWakeSince    = version.Redis72
	boundedTimeoutSince = version.Redis72
)

// isRedis70Retry reports whether the command is a retry as in Redis 7.0. That looks only at the key that became ready, and skips
// another type of value, for which the first attempt replies WRONGTYPE.
func isRedis70Retry(c *command.Ctx) bool { return c.Retry && !c.Speaks.Behaves(rerunOnWakeSince) }

// timeoutArg reads a timeout in seconds. Redis counts in whole milliseconds, rounded up.
func timeoutArg(c *command.Ctx, i int) (d time.Duration, ok bool) {
	if len(c.Argv[i]) == 1 && c.Argv[i][0] == '0' {
		return 0, true
	}
	f, ok := parseLongDouble(c.Arg(i))
	if !ok {
		c.Error(command.ErrTimeoutFloat)
		return 0, false
	}
	ms := int64(math.MinInt64) // what Redis makes of numbers beyond 64 bits
	if f.Mul(f, big.NewFloat(1000)); f.Cmp(big.NewFloat(1<<63)) < 0 {
		var accuracy big.Accuracy
		if ms, accuracy = f.Int64(); accuracy == big.Below {
			ms++
		}
	} else if c.Speaks.Behaves(boundedTimeoutSince) {
		c.Error(command.ErrTimeoutTooLong)
		return 0, false
	}
	if ms > math.MaxInt64-c.Now && isStrictSince(c, boundedTimeoutSince) {
		c.Error(command.ErrTimeoutTooLong)
		return 0, false
	}
	if ms < 0 {
		c.Error(command.ErrTimeoutNegative)
		return 0, false
	}
	if ms > math.MaxInt64/int64(time.Millisecond) {
		return 0, true // longer than time.Duration can express: wait forever
	}
	return time.Duration(ms) * time.Millisecond, true
}

// firstExistingKey returns the first of the keys that exists, with its value for editing. ok is false if firstExistingKey has replied with an
// error.
func firstExistingKey(c *command.Ctx, keys [][]byte, kind store.Kind) (key []byte, o *store.Object, ok bool) {
	for _, key := range keys {
		if isRedis70Retry(c) && c.Ready != "" && c.Ready != string(key) {
			continue
		}
		o := c.DB.Edit(key)
		if o == nil {
			continue
		}
		if o.Kind() == kind {
			return key, o, true
		}
		if !isRedis70Retry(c) {
			c.Error(command.ErrWrongType)
			return nil, nil, false
		}
	}
	return nil, nil, true
}

// blockOnKeys makes the command wait for one of the keys. If it may not block, refuse replies at once. After the timeout the reply is a
// null array.
func blockOnKeys(c *command.Ctx, keys [][]byte, kind store.Kind, timeout time.Duration, refuse func(*command.Ctx)) {
	if !c.CanBlock {
		refuse(c)
		return
	}
	names := resp.ConvertWords[string](keys)
	c.Wait(command.Block{Keys: names, Kind: kind, Timeout: timeout, OnExpiry: replyNullArray})
}

func replyNullArray(c *command.Ctx) { c.NullArray() }
func replyNull(c *command.Ctx)      { c.Null() }

// blockingPop implements BLPOP and BRPOP.
func blockingPop(c *command.Ctx, e listEnd) {
	last := len(c.Argv) - 1
	timeout, ok := timeoutArg(c, last)
	if !ok {
		return
	}
	key, o, ok := firstExistingKey(c, c.Argv[1:last], store.KindList)
	switch {
	case !ok:
	case o == nil:
		blockOnKeys(c, c.Argv[1:last], store.KindList, timeout, replyNullArray)
	default:
		l := listOf(o)
		c.Array(2)
		c.Bulk(key)
		popFrom(l, e, c.Bulk)
		afterListRemoval(c, e.popEvent(), key, l, 1)
		c.PropagateStrings([...]string{"LPOP", "RPOP"}[e], string(key))
	}
}

func blmove(c *command.Ctx) {
	from, to, ok := listEndsArg(c, 3)
	if !ok {
		return
	}
	timeout, ok := timeoutArg(c, 5)
	if !ok {
		return
	}
	switch {
	case !moveOrBlock(c, from, to, timeout):
	case isRedis70Retry(c):
		ends := [...]string{"left", "right"}
		c.PropagateStrings("LMOVE", c.Arg(1), c.Arg(2), ends[from], ends[to])
	default:
		c.PropagateStrings("LMOVE", c.Arg(1), c.Arg(2), c.Arg(3), c.Arg(4))
	}
}

func brpoplpush(c *command.Ctx) {
	timeout, ok := timeoutArg(c, 3)
	if !ok || !moveOrBlock(c, listTail, listHead, timeout) {
		return
	}
	c.PropagateStrings("RPOPLPUSH", c.Arg(1), c.Arg(2))
}

func moveOrBlock(c *command.Ctx, from, to listEnd, timeout time.Duration) (moved bool) {
	_, o, ok := firstExistingKey(c, c.Argv[1:2], store.KindList)
	switch {
	case !ok:
		return false
	case o == nil:
		blockOnKeys(c, c.Argv[1:2], store.KindList, timeout, replyNull)
		return false
	}
	return moveListElement(c, listOf(o), from, to)
}
