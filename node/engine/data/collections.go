package data

import (
	"fmt"
	"math"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// afterRemoval records that n elements were removed from the collection at key, and deletes the key if none is left.
func afterRemoval(c *command.Ctx, class byte, event string, key []byte, v store.Value, n int) {
	c.Changed(class, event, key)
	c.Dirty += n - 1
	if v.Len() == 0 {
		c.DB.Delete(key)
		c.Notify('g', "del", key)
	}
}

// storeResult stores the result of a …STORE command at key, or deletes the key if the result is empty. It replies with the
// result's length.
func storeResult(c *command.Ctx, key []byte, v store.Value, class byte, event string) {
	n := v.Len()
	if n > 0 {
		c.DB.Put(key, store.NewValue(v))
		c.Changed(class, event, key)
	} else if c.DB.Delete(key) {
		c.Changed('g', "del", key)
	}
	c.Int(int64(n))
}

// lengthHandler returns the handler that replies with the number of elements in a value of the given kind.
func lengthHandler(kind store.Kind) command.Handler {
	return func(c *command.Ctx) {
		if o, ok := lookupRead(c, c.Argv[1], kind); ok {
			c.Int(int64(collectionLen(o)))
		}
	}
}

// replyArityError replies that the number of arguments is wrong, for cases that the command table cannot express.
func replyArityError(c *command.Ctx) {
	c.Error(fmt.Sprintf(command.ErrArityF, strings.ToLower(c.Arg(0))))
}

// intArgInRange reads argument i as an integer from lo to hi. text is the error reply, "" for the usual ones.
func intArgInRange(c *command.Ctx, i int, lo, hi int64, text string) (n int64, ok bool) {
	n, ok = store.ParseInt(c.Argv[i])
	switch {
	case ok && n >= lo && n <= hi:
		return n, true
	case text != "":
		c.Error(text)
	case !ok:
		c.Error(command.ErrNotInteger)
	default:
		c.Error(fmt.Sprintf(command.ErrNotBetweenF, lo, hi))
	}
	return 0, false
}

// nonNegativeArg reads argument i as an integer that is not negative. text is as in between.
func nonNegativeArg(c *command.Ctx, i int, text string) (n int64, ok bool) {
	return intArgInRange(c, i, 0, math.MaxInt64, text)
}

// boundedIntArg is intArg for a number from lo to hi. text is the error for an integer outside that range.
func boundedIntArg(c *command.Ctx, i int, lo, hi int64, text string) (n int64, ok bool) {
	if n, ok = intArg(c, i); ok && (n < lo || n > hi) {
		c.Error(text)
		return 0, false
	}
	return n, ok
}

// signedCountArg reads the count of a command that replies with random elements. The smallest integer is refused because it has no
// positive counterpart.
func signedCountArg(c *command.Ctx, i int) (n int64, ok bool) {
	n, ok = intArgInRange(c, i, -math.MaxInt64, math.MaxInt64, "")
	if ok && n < -maxRandomCount {
		c.Error(command.ErrOutOfRange)
		return 0, false
	}
	return n, ok
}

// maxRandomCount is the largest number of elements for a negative count. Redis has no limit: it fills the memory with the reply.
const maxRandomCount = 1 << 27

// normalizeRankRange converts start and stop of LRANGE (negative ones count from the end, stop is included) to a half-open range of indexes.
// ok is false if the range is empty.
func normalizeRankRange(start, stop int64, length int) (from, to int, ok bool) {
	n := int64(length)
	if start < 0 {
		start = max(start+n, 0)
	}
	if stop < 0 {
		stop += n
	}
	if start > stop || start >= n {
		return 0, 0, false
	}
	return int(start), int(min(stop, n-1)) + 1, true
}
