package store

import (
	"slices"

	"redislab/node/redis/version"
)

// PackedSets is the release that added the encoding "listpack" for sets. It also began to choose a set's encoding before it adds members.
const PackedSets = version.Redis72

// maxIntsetEntries is the largest number of members that an intset may have, whatever the configuration says.
const maxIntsetEntries = 1 << 30

func (lim *Limits) intsetEntries() int { return min(lim.SetIntEntries, maxIntsetEntries) }

// setFitsListpack reports whether a listpack may have n members of up to longest bytes.
func (lim *Limits) setFitsListpack(n, longest int) bool {
	return n <= lim.SetEntries && longest <= lim.SetValue && lim.Speaks.Behaves(PackedSets)
}

// NewSetFrom returns an empty set for some of the members of another one. If it can be a listpack, it keeps them in the order in which
// they are added, even if the first ones are integers.
func NewSetFrom(lim *Limits, from *Set) *Set {
	if from.isIntset() || !lim.Speaks.Behaves(PackedSets) {
		return NewSet()
	}
	return &Set{packed: new(packedList)}
}

// Prepare chooses the encoding for the members that one command is about to add. As in Redis, their number counts even if some are
// repeated or in the set already.
func (s *Set) Prepare(lim *Limits, members [][]byte) {
	if s.dict != nil || !lim.Speaks.Behaves(PackedSets) {
		return
	}
	n, empty := len(members), s.Len() == 0
	switch {
	case s.isIntset() && n <= lim.SetIntEntries && (!empty || isInteger(members[0])):
	case s.packed != nil && n <= lim.SetEntries:
	case empty && n <= lim.SetEntries:
		s.toPack()
		s.packed.reserve(packedSize(members, 0))
	default:
		s.toDict()
	}
}

// Expect makes room in an empty set for members that a file lists one by one, and that are about to be added.
func (s *Set) Expect(lim *Limits, members [][]byte) {
	integers := !slices.ContainsFunc(members, func(m []byte) bool { return !isInteger(m) })
	switch {
	case len(members) > lim.intsetEntries() || !integers && !lim.setFitsListpack(len(members), 0):
		s.toDict()
		s.dict.Expect(len(members))
	case integers:
		s.ints = make(intset, 0, len(members))
	case !isInteger(members[0]):
		s.toPack()
		s.packed.reserve(packedSize(members, 0))
	}
}

// ExpectPacked is Expect for members that a file has as a listpack. They keep their order and their encoding unless there are too many.
func (s *Set) ExpectPacked(lim *Limits, members [][]byte) {
	if !lim.setFitsListpack(len(members), 0) {
		s.toDict()
		s.dict.Expect(len(members))
		return
	}
	s.toPack()
	s.packed.reserve(packedSize(members, 0))
}

// Compact converts a result that has just been built to an intset, if it can be one.
func (s *Set) Compact(lim *Limits) {
	if s.isIntset() || s.Len() > lim.intsetEntries() {
		return
	}
	var ints intset
	for m := range s.All() {
		v, ok := parseIntsetMember(m)
		if !ok {
			return
		}
		ints = append(ints, v)
	}
	slices.Sort(ints)
	*s = Set{ints: ints}
}

// Rebuild gives a set that has lost most of its members the encoding that NewSetFrom and Add would give the rest.
func (s *Set) Rebuild(lim *Limits) {
	if s.dict != nil && !lim.setFitsListpack(s.Len(), 0) {
		return
	}
	rest := NewSetFrom(lim, s)
	for m := range s.All() {
		rest.Add(lim, m)
	}
	*s = *rest
}

func (s *Set) toPack() {
	small := new(packedList)
	for m := range s.All() {
		small.pushBack(m)
	}
	*s = Set{packed: small}
}

func (s *Set) toDict() {
	old := *s
	*s = Set{dict: new(Dict[struct{}])}
	for m := range old.All() {
		s.put(m)
	}
}
