package data

import (
	"bytes"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

const (
	// batchedPopsSince is the release since which one SREM propagates up to popBatchSize members that SPOP has taken.
	batchedPopsSince = version.Redis72
	popBatchSize     = 1024
	// If SPOP takes spopRebuildRatio times as many members as it leaves, Redis moves the rest to a new set.
	spopRebuildRatio = 5
)

func spop(c *command.Ctx) {
	if len(c.Argv) > 3 {
		c.Error(command.ErrSyntax)
		return
	}
	if len(c.Argv) == 3 {
		spopCount(c)
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindSet)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	s := setOf(o)
	var tmp [20]byte
	m := s.Pop(c.Keys.Rand, tmp[:])
	c.Bulk(m)
	c.Propagate([]byte("SREM"), c.Argv[1], m)
	afterRemoval(c, 's', "spop", c.Argv[1], s, 1)
}

func spopCount(c *command.Ctx) {
	count, ok := nonNegativeArg(c, 2, command.ErrNotPositive)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindSet)
	if !ok {
		return
	}
	if o == nil || count == 0 {
		c.Set(0)
		return
	}
	s := setOf(o)
	n := int(min(count, int64(s.Len())))
	c.Set(n)
	if n == s.Len() {
		spopAll(c, s)
		return
	}
	batch := 1
	if c.Speaks.Behaves(batchedPopsSince) {
		batch = popBatchSize
	}
	srem := [][]byte{[]byte("SREM"), c.Argv[1]}
	left := n
	popMembers(c, s, n, func(m []byte) {
		c.Bulk(m)
		if left--; c.Unheard {
			return
		}
		if srem = append(srem, bytes.Clone(m)); len(srem) == 2+batch || left == 0 {
			c.Propagate(srem...)
			srem = srem[:2]
		}
	})
	if s.Len()*spopRebuildRatio <= n && c.Speaks.Behaves(store.PackedSets) {
		s.Rebuild(&c.Keys.Limits)
	}
	c.Changed('s', "spop", c.Argv[1])
	c.Dirty += n - 1
}

// popMembers removes n random members and calls fn with each. Those of a listpack come in its order.
func popMembers(c *command.Ctx, s *store.Set, n int, fn func(m []byte)) {
	if s.Encoding() != "listpack" {
		var tmp [20]byte
		for range n {
			fn(s.Pop(c.Keys.Rand, tmp[:]))
		}
		return
	}
	picked := newSampler(c.Keys.Rand, s.Len(), int64(n))
	for m := range s.Clone().(*store.Set).All() {
		if picked.pickNext() {
			s.Remove(m)
			fn(m)
		}
	}
}

// spopAll replies with all members and deletes the set. Redis runs SUNION for that, which counts as a hit and sorts the integers
// at the beginning of a listpack.
func spopAll(c *command.Ctx, s *store.Set) {
	key := c.Argv[1]
	c.DB.Look(key)
	if s.Encoding() == "listpack" {
		s = union(&c.Keys.Limits, []*store.Set{s})
	}
	for m := range s.All() {
		c.Bulk(m)
	}
	c.Changed('s', "spop", key)
	c.Dirty += s.Len() - 1
	c.DB.Delete(key)
	c.Notify('g', "del", key)
	c.Propagate([]byte(serverDelCommand(c)), key)
}

func srandmember(c *command.Ctx) {
	if len(c.Argv) > 3 {
		c.Error(command.ErrSyntax)
		return
	}
	if len(c.Argv) == 3 {
		srandmemberCount(c)
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindSet)
	if !ok {
		return
	}
	if o == nil {
		c.Null()
		return
	}
	var tmp [20]byte
	c.Bulk(setOf(o).Random(c.Keys.Rand, tmp[:]))
}

func srandmemberCount(c *command.Ctx) {
	count, ok := signedCountArg(c, 2)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindSet)
	if !ok {
		return
	}
	if o == nil || count == 0 {
		c.Array(0)
		return
	}
	s := setOf(o)
	var tmp [20]byte
	if count < 0 {
		c.Array(int(-count))
		for range -count {
			c.Bulk(s.Random(c.Keys.Rand, tmp[:]))
		}
		return
	}
	if count < int64(s.Len()/sparseSampleRatio) && s.Encoding() != "listpack" {
		c.Array(int(count))
		var m []byte
		pickDistinct(int(count), func() []byte {
			m = s.Random(c.Keys.Rand, tmp[:])
			return m
		}, func() { c.Bulk(m) })
		return
	}
	picked := newSampler(c.Keys.Rand, s.Len(), count)
	c.Array(picked.sampleSize)
	for m := range s.All() {
		if picked.pickNext() {
			c.Bulk(m)
		}
	}
}
