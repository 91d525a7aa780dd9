package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// lookupRead finds a key for reading. o is nil if the key does not exist. ok is false if the value has another type; lookup has then
// replied WRONGTYPE.
func lookupRead(c *command.Ctx, key []byte, kind store.Kind) (o *store.Object, ok bool) {
	o = c.DB.Get(key)
	if o != nil && o.Kind() != kind {
		c.Error(command.ErrWrongType)
		return nil, false
	}
	return o, true
}

// lookupWrite is like lookupRead, for changing the value in place.
func lookupWrite(c *command.Ctx, key []byte, kind store.Kind) (o *store.Object, ok bool) {
	o = c.DB.Edit(key)
	if o != nil && o.Kind() != kind {
		c.Error(command.ErrWrongType)
		return nil, false
	}
	return o, true
}

// bytesOrNil returns the bytes of a string, or nil for a key that doesn't exist.
func bytesOrNil(o *store.Object) []byte {
	if o == nil {
		return nil
	}
	return o.Bytes()
}

// intArg reads argument i as a 64-bit integer. ok is false if intArg has replied with an error.
func intArg(c *command.Ctx, i int) (n int64, ok bool) {
	return intArgWithError(c, i, command.ErrNotInteger)
}

// intPairArg is intArg for the arguments i and i+1.
func intPairArg(c *command.Ctx, i int) (first, second int64, ok bool) {
	if first, ok = intArg(c, i); ok {
		second, ok = intArg(c, i+1)
	}
	return first, second, ok
}

// intArgWithError is intArg with the command's own error text.
func intArgWithError(c *command.Ctx, i int, text string) (n int64, ok bool) {
	if n, ok = store.ParseInt(c.Argv[i]); !ok {
		c.Error(text)
	}
	return n, ok
}

// negatableArg is intArg for a number whose sign gives a direction. Since a release, the smallest integer is refused.
func negatableArg(c *command.Ctx, i int, since version.Version) (n int64, ok bool) {
	if isStrictSince(c, since) {
		return intArgInRange(c, i, -math.MaxInt64, math.MaxInt64, "")
	}
	return intArg(c, i)
}

// isWord reports whether an argument is a given word, which must be in lower case. The argument ends at a zero byte, as in Redis,
// which compares C strings.
func isWord(arg []byte, word string) bool {
	if len(arg) != len(word) && (len(arg) < len(word) || arg[len(word)] != 0) {
		return false
	}
	for i, b := range arg[:len(word)] {
		if b >= 'A' && b <= 'Z' {
			b |= 0x20
		}
		if b != word[i] {
			return false
		}
	}
	return true
}

// isStrictSince reports whether the node has a check that rejects what Redis 7.0 accepted. The default version has none of these, so
// that older programs and files keep working.
func isStrictSince(c *command.Ctx, since version.Version) bool {
	return c.Speaks != version.All && c.Speaks.Behaves(since)
}
