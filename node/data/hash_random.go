package data

import "redislab/node/command"

func hrandfield(c *command.Ctx) {
	if len(c.Argv) > 2 {
		hrandfieldCount(c)
		return
	}
	o, ok := lookupLiveHash(c)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	f, _ := hashOf(o).Random(c.Keys.Rand)
	c.Bulk(f)
}

func hrandfieldCount(c *command.Ctx) {
	count, values, ok := randomCountArg(c, "withvalues")
	if !ok {
		return
	}
	o, ok := lookupLiveHash(c)
	if !ok {
		return
	}
	if o == nil || count == 0 {
		replyEmptyArray(c)
		return
	}
	h := hashOf(o)
	var f, v []byte
	write := func() {
		pairHeader(c, values)
		if c.Bulk(f); values {
			c.Bulk(v)
		}
	}
	pick := func() []byte {
		f, v = h.Random(c.Keys.Rand)
		return f
	}
	switch {
	case count < 0:
		pairsHeader(c, int(-count), values)
		repeat(-count, func() { pick(); write() })
	case count < int64(h.Len()/sparseSampleRatio):
		pairsHeader(c, int(count), values)
		pickDistinct(int(count), pick, write)
	default:
		picked := newSampler(c.Keys.Rand, h.Len(), count)
		pairsHeader(c, picked.count, values)
		for f, v = range h.All() {
			if picked.next() {
				write()
			}
		}
	}
}
