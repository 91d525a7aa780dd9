package data

import (
	"redislab/node/command"
	"redislab/node/store"
)

func bitop(c *command.Ctx) {
	op, later := bitOperation(c, c.Argv[1])
	if op == nil {
		c.Error(command.ErrSyntax)
		return
	}
	if is(c.Argv[1], "not") && len(c.Argv) != 4 {
		c.Error("ERR BITOP NOT must be called with a single source key.")
		return
	}
	sources := make([][]byte, 0, len(c.Argv)-3)
	size := 0
	for _, key := range c.Argv[3:] {
		o, ok := lookup(c, key, store.KindString)
		if !ok {
			return
		}
		var b []byte
		if o != nil {
			b = o.Bytes()
		}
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

// combiner computes a BITOP into out, which is as long as the longest source and all zeros. Shorter sources count as padded with
// zeros.
type combiner func(out []byte, sources [][]byte)

// bitOperation returns nil for a name that the version does not know. later is true for operations that Redis 7.0 lacks.
func bitOperation(c *command.Ctx, name []byte) (op combiner, later bool) {
	switch {
	case is(name, "and"):
		return bitsInAll, false
	case is(name, "or"):
		return bitsInAny, false
	case is(name, "xor"):
		return bitsInOdd, false
	case is(name, "not"):
		return bitsInverted, false
	case !c.Speaks.Offers(command.BitopSetLogic):
	case is(name, "diff"):
		return firstAgainstRest(func(first, rest byte) byte { return first &^ rest }), true
	case is(name, "diff1"):
		return firstAgainstRest(func(first, rest byte) byte { return rest &^ first }), true
	case is(name, "andor"):
		return firstAgainstRest(func(first, rest byte) byte { return first & rest }), true
	case is(name, "one"):
		return bitsInOne, true
	}
	return nil, false
}

func bitsInAll(out []byte, sources [][]byte) {
	copy(out, sources[0])
	for _, s := range sources[1:] {
		for i, b := range s {
			out[i] &= b
		}
		clear(out[len(s):])
	}
}

func bitsInAny(out []byte, sources [][]byte) {
	for _, s := range sources {
		for i, b := range s {
			out[i] |= b
		}
	}
}

func bitsInOdd(out []byte, sources [][]byte) {
	for _, s := range sources {
		for i, b := range s {
			out[i] ^= b
		}
	}
}

func bitsInverted(out []byte, sources [][]byte) {
	for i, b := range sources[0] {
		out[i] = ^b
	}
}

func bitsInOne(out []byte, sources [][]byte) {
	seen := make([]byte, len(out))
	for _, s := range sources {
		for i, b := range s {
			out[i] = out[i]&^b | b&^seen[i]
			seen[i] |= b
		}
	}
}

// firstAgainstRest returns the operation that combines the first source with the OR of all others.
func firstAgainstRest(op func(first, rest byte) byte) combiner {
	return func(out []byte, sources [][]byte) {
		bitsInAny(out, sources[1:])
		for i := range out {
			var first byte
			if i < len(sources[0]) {
				first = sources[0][i]
			}
			out[i] = op(first, out[i])
		}
	}
}
