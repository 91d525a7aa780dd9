package data

import (
	"bytes"
	"fmt"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

func bitop(c *command.Ctx) {
	op, later := bitopByName(c, c.Argv[1])
	if op == nil {
		c.Error(command.ErrSyntax)
		return
	}
	if isWord(c.Argv[1], "not") && len(c.Argv) != 4 {
		c.Error("ERR BITOP NOT must be called with a single source key.")
		return
	}
	if later && len(c.Argv) == 4 && !isWord(c.Argv[1], "one") {
		c.Error(fmt.Sprintf("ERR BITOP %s must be called with at least two source keys.", bytes.ToUpper(c.Argv[1])))
		return
	}
	later = later && !c.Speaks.Writes(command.BitopSetLogic) // replicas get the result
	sources := make([][]byte, 0, len(c.Argv)-3)
	size := 0
	for _, key := range c.Argv[3:] {
		o, ok := lookupRead(c, key, store.KindString)
		if !ok {
			return
		}
		b := bytesOrNil(o)
		sources = append(sources, b)
		size = max(size, len(b))
	}
	key := c.Argv[2]
	if size > 0 {
		out := make([]byte, size)
		op(out, sources)
		c.DB.Put(key, store.NewBuf(out))
		c.Changed('$', "set", key)
		if later {
			c.Propagate([]byte("SET"), key, out)
		}
	} else if c.DB.Delete(key) {
		c.Changed('g', "del", key)
		if later {
			c.Propagate([]byte("DEL"), key)
		}
	}
	c.Int(int64(size))
}

// bitopFunc computes a BITOP into out, which is as long as the longest source and all zeros. Shorter sources count as padded with
// zeros.
type bitopFunc func(out []byte, sources [][]byte)

// bitopByName returns nil for a name that the version does not know. later is true for operations that Redis 7.0 lacks.
func bitopByName(c *command.Ctx, name []byte) (op bitopFunc, later bool) {
	switch {
	case isWord(name, "and"):
		return bitwiseAnd, false
	case isWord(name, "or"):
		return bitwiseOr, false
	case isWord(name, "xor"):
		return bitwiseXor, false
	case isWord(name, "not"):
		return bitwiseNot, false
	case !c.Speaks.Offers(command.BitopSetLogic):
	case isWord(name, "diff"):
		return combineFirstWithRest(func(first, rest byte) byte { return first &^ rest }), true
	case isWord(name, "diff1"):
		return combineFirstWithRest(func(first, rest byte) byte { return rest &^ first }), true
	case isWord(name, "andor"):
		return combineFirstWithRest(func(first, rest byte) byte { return first & rest }), true
	case isWord(name, "one"):
		return bitwiseOne, true
	}
	return nil, false
}

func bitwiseAnd(out []byte, sources [][]byte) {
	copy(out, sources[0])
	for _, s := range sources[1:] {
		for i, b := range s {
			out[i] &= b
		}
		clear(out[len(s):])
	}
}

func bitwiseOr(out []byte, sources [][]byte) {
	for _, s := range sources {
		for i, b := range s {
			out[i] |= b
		}
	}
}

func bitwiseXor(out []byte, sources [][]byte) {
	for _, s := range sources {
		for i, b := range s {
			out[i] ^= b
		}
	}
}

func bitwiseNot(out []byte, sources [][]byte) {
	for i, b := range sources[0] {
		out[i] = ^b
	}
}

func bitwiseOne(out []byte, sources [][]byte) {
	seen := make([]byte, len(out))
	for _, s := range sources {
		for i, b := range s {
			out[i] = out[i]&^b | b&^seen[i]
			seen[i] |= b
		}
	}
}

// combineFirstWithRest returns the operation that combines the first source with the OR of all others.
func combineFirstWithRest(op func(first, rest byte) byte) bitopFunc {
	return func(out []byte, sources [][]byte) {
		bitwiseOr(out, sources[1:])
		for i := range out {
			var first byte
			if i < len(sources[0]) {
				first = sources[0][i]
			}
			out[i] = op(first, out[i])
		}
	}
}
