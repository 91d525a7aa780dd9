package data

import (
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// lookupSets returns the sets at some keys, nil for keys that do not exist.
func lookupSets(c *command.Ctx, keys [][]byte) (sets []*store.Set, ok bool) {
	sets = make([]*store.Set, len(keys))
	for i, key := range keys {
		o, ok := lookupRead(c, key, store.KindSet)
		if !ok {
			return nil, false
		}
		if o != nil {
			sets[i] = setOf(o)
		}
	}
	return sets, true
}

// setOperation computes a set from sets; lim decides on the encoding of the result.
type setOperation func(lim *store.Limits, sets []*store.Set) *store.Set

func setOperationHandler(c *command.Ctx, compute setOperation) {
	sets, ok := lookupSets(c, c.Argv[1:])
	if !ok {
		return
	}
	result := compute(&c.Keys.Limits, sets)
	c.Set(result.Len())
	for m := range result.All() {
		c.Bulk(m)
	}
}

func setOperationStoreHandler(c *command.Ctx, event string, compute setOperation) {
	if sets, ok := lookupSets(c, c.Argv[2:]); ok {
		storeResult(c, c.Argv[1], compute(&c.Keys.Limits, sets), 's', event)
	}
}

func smallerSet(a, b *store.Set) int { return a.Len() - b.Len() }

// eachCommonMember visits the members that all sets have until fn returns false.
func eachCommonMember(sets []*store.Set, fn func(m []byte) bool) {
	if slices.Contains(sets, nil) {
		return
	}
	sets = slices.Clone(sets)
	slices.SortStableFunc(sets, smallerSet)
	// The same set may be named twice, and a set must not be read while it is being walked.
	others := slices.DeleteFunc(sets[1:], func(s *store.Set) bool { return s == sets[0] })
	for m := range sets[0].All() {
		common := !slices.ContainsFunc(others, func(s *store.Set) bool { return !s.Has(m) })
		if common && !fn(m) {
			return
		}
	}
}

func intersection(lim *store.Limits, sets []*store.Set) *store.Set {
	if slices.Contains(sets, nil) {
		return store.NewSet()
	}
	result := store.NewSetFrom(lim, slices.MinFunc(sets, smallerSet))
	eachCommonMember(sets, func(m []byte) bool {
		result.Add(lim, m)
		return true
	})
	result.Compact(lim)
	return result
}

func sinter(c *command.Ctx) {
	sets, ok := lookupSets(c, c.Argv[1:])
	if !ok {
		return
	}
	mark, n := c.Defer(), 0
	eachCommonMember(sets, func(m []byte) bool {
		c.Bulk(m)
		n++
		return true
	})
	c.PutSet(mark, n)
}

func sintercard(c *command.Ctx) {
	keys, limit, ok := parseIntercard(c)
	if !ok {
		return
	}
	sets, ok := lookupSets(c, keys)
	if !ok {
		return
	}
	n := int64(0)
	eachCommonMember(sets, func([]byte) bool {
		n++
		return n != limit
	})
	c.Int(n)
}

// parseIntercard reads numkeys key … [LIMIT n]. A limit of 0 means none.
func parseIntercard(c *command.Ctx) (keys [][]byte, limit int64, ok bool) {
	n, ok := intArgInRange(c, 1, 1, 1<<63-1, command.ErrNumkeys)
	if !ok {
		return nil, 0, false
	}
	if n > int64(len(c.Argv)-2) {
		c.Error(command.ErrTooManyKeys)
		return nil, 0, false
	}
	keys = c.Argv[2 : 2+n]
	for i := 2 + int(n); i < len(c.Argv); i += 2 {
		if !isWord(c.Argv[i], "limit") || i+1 == len(c.Argv) {
			c.Error(command.ErrSyntax)
			return nil, 0, false
		}
		if limit, ok = nonNegativeArg(c, i+1, command.ErrNegLimit); !ok {
			return nil, 0, false
		}
	}
	return keys, limit, true
}

func union(lim *store.Limits, sets []*store.Set) *store.Set {
	result := store.NewSet()
	for _, s := range sets {
		if s == nil {
			continue
		}
		for m := range s.All() {
			result.Add(lim, m)
		}
	}
	return result
}

func difference(lim *store.Limits, sets []*store.Set) *store.Set {
	result := store.NewSet()
	first := sets[0]
	if first == nil || slices.Contains(sets[1:], first) {
		return result
	}
	others := slices.DeleteFunc(slices.Clone(sets[1:]), func(s *store.Set) bool { return s == nil })
	if lim.Speaks.Behaves(store.PackedSets) && shouldDiffByRemoval(first, others) {
		result = union(lim, sets[:1])
		for _, s := range others {
			for m := range s.All() {
				result.Remove(m)
			}
		}
		return result
	}
	slices.SortStableFunc(others, func(a, b *store.Set) int { return b.Len() - a.Len() })
	for m := range first.All() {
		if !slices.ContainsFunc(others, func(s *store.Set) bool { return s.Has(m) }) {
			result.Add(lim, m)
		}
	}
	return result
}

// shouldDiffByRemoval reports whether Redis copies the first set of a difference and removes the others' members from the copy. The
// result then has the encoding and the order of that copy.
func shouldDiffByRemoval(first *store.Set, others []*store.Set) bool {
	members := first.Len()
	for _, s := range others {
		members += s.Len()
	}
	return first.Len()*(1+len(others))/2 > members
}
