package store

import (
	"iter"
	"math/rand/v2"
	"slices"
	"unsafe"
)

// Set is a set value. While all members are integers and there are few of them, they are in a sorted slice ("intset"). Since Redis 7.2,
// other members that are few and short lie in one block, in the order in which they were added ("listpack"). Afterwards they are in a Dict
// ("hashtable").
type Set struct {
	ints      intset
	packed    *packedList // a pointer, so that the other encodings don't pay for it
	dict      *Dict[struct{}]
	dictBytes int // keys and nodes of dict
}

// setEntryBytes is the memory of a Dict entry and its bucket.
const setEntryBytes = int(unsafe.Sizeof(Entry[struct{}]{})) + entryOverhead

// NewSet returns an empty set.
func NewSet() *Set { return new(Set) }

// Kind returns KindSet.
func (s *Set) Kind() Kind { return KindSet }

// Len returns the number of members.
func (s *Set) Len() int {
	switch {
	case s.dict != nil:
		return s.dict.Len()
	case s.packed != nil:
		return s.packed.n
	}
	return len(s.ints)
}

// Size returns the approximate memory in bytes.
func (s *Set) Size() int {
	if s.packed != nil {
		return s.packed.size() + 96
	}
	return s.dictBytes + cap(s.ints)*8 + 48
}

// Encoding returns "intset", "listpack" or "hashtable".
func (s *Set) Encoding() string {
	switch {
	case s.dict != nil:
		return "hashtable"
	case s.packed != nil:
		return "listpack"
	}
	return "intset"
}

func (s *Set) isIntset() bool { return s.dict == nil && s.packed == nil }

// Clone returns a deep copy.
func (s *Set) Clone() Value {
	switch {
	case s.packed != nil:
		small := s.packed.clone()
		return &Set{packed: &small}
	case s.dict == nil:
		return &Set{ints: slices.Clone(s.ints)}
	}
	c := &Set{dict: new(Dict[struct{}]), dictBytes: s.dictBytes}
	s.dict.Each(func(n *Entry[struct{}]) bool {
		c.dict.Insert(n.Key())
		return true
	})
	return c
}

// Lend returns a read-only view of the set as it is now: see Object.LendValue.
func (s *Set) Lend(l *Loans) Value {
	if s.dict == nil {
		return s.Clone()
	}
	return &Set{dict: s.dict.Lend(l), dictBytes: s.dictBytes}
}

// Add adds a copy of member and reports whether it is new.
func (s *Set) Add(lim *Limits, member []byte) bool {
	if s.isIntset() {
		if v, ok := parseIntsetMember(member); ok {
			added := s.ints.add(v)
			if added && len(s.ints) > lim.intsetEntries() {
				s.toDict()
			}
			return added
		}
		if lim.setFitsListpack(len(s.ints)+1, max(len(member), s.ints.maxTextLen())) {
			s.toPack()
		} else {
			s.toDict()
		}
	}
	if s.packed != nil {
		if _, found := s.packed.find(member, 1); found {
			return false
		}
		if lim.setFitsListpack(s.packed.n+1, len(member)) {
			s.packed.pushBack(member)
			return true
		}
		s.toDict()
	}
	return s.put(member)
}

func (s *Set) put(member []byte) bool {
	_, added := s.dict.InsertBytes(member)
	if added {
		s.dictBytes += setEntryBytes + len(member)
	}
	return added
}

// Remove removes a member and reports whether it existed.
func (s *Set) Remove(member []byte) bool {
	switch {
	case s.packed != nil:
		pos, found := s.packed.find(member, 1)
		if found {
			_, next := s.packed.at(pos)
			s.packed.remove(pos, next, 1)
		}
		return found
	case s.dict == nil:
		v, ok := parseIntsetMember(member)
		return ok && s.ints.remove(v)
	}
	n := s.dict.Delete(member)
	if n == nil {
		return false
	}
	s.dictBytes -= setEntryBytes + len(n.Key())
	return true
}

// Has reports whether member is in the set.
func (s *Set) Has(member []byte) bool {
	switch {
	case s.packed != nil:
		_, found := s.packed.find(member, 1)
		return found
	case s.dict == nil:
		v, ok := parseIntsetMember(member)
		return ok && s.ints.has(v)
	}
	return s.dict.Find(member) != nil
}

// All returns the members in the order of the encoding. Each is valid only until the next one, and the set must not change during the
// iteration.
func (s *Set) All() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		switch {
		case s.dict != nil:
			s.dict.Each(func(n *Entry[struct{}]) bool { return yield(unsafeBytes(n.Key())) })
		case s.packed != nil:
			for pos := s.packed.firstPos(); pos < s.packed.endPos(); {
				member, next := s.packed.at(pos)
				if !yield(member) {
					return
				}
				pos = next
			}
		default:
			var tmp [20]byte
			for _, v := range s.ints {
				if !yield(formatMember(tmp[:], v)) {
					return
				}
			}
		}
	}
}

// Ints returns the sorted members of an intset, and the number of bytes that Redis uses for each. ok is false if the set is not an intset.
func (s *Set) Ints() (members []int64, width int, ok bool) {
	return s.ints, s.ints.width(), s.isIntset()
}

// Scan visits the members of a cursor and returns the next cursor: see Dict.Scan. A small set is visited as a whole.
func (s *Set) Scan(cursor uint64, fn func(member []byte)) uint64 {
	if s.dict != nil {
		return s.dict.Scan(cursor, func(n *Entry[struct{}]) { fn(unsafeBytes(n.Key())) })
	}
	for m := range s.All() {
		fn(m)
	}
	return 0
}

// Random returns a random member of a set that is not empty. It makes no copy: the member is valid until the set changes or tmp is used
// again.
func (s *Set) Random(r *rand.Rand, tmp []byte) []byte {
	switch {
	case s.packed != nil:
		member, _ := s.packed.at(s.packed.seek(r.IntN(s.packed.n)))
		return member
	case s.dict == nil:
		return formatMember(tmp, s.ints[r.IntN(len(s.ints))])
	}
	return unsafeBytes(fairRandomEntry(s.dict, r).Key())
}

// Pop removes a random member of a set that is not empty, and returns it. The member is valid until tmp is used again.
func (s *Set) Pop(r *rand.Rand, tmp []byte) []byte {
	switch {
	case s.packed != nil:
		pos := s.packed.seek(r.IntN(s.packed.n))
		member, next := s.packed.at(pos)
		tmp = append(tmp[:0], member...)
		s.packed.remove(pos, next, 1)
		return tmp
	case s.dict == nil:
		at := r.IntN(len(s.ints))
		v := s.ints[at]
		s.ints = slices.Delete(s.ints, at, at+1)
		return formatMember(tmp, v)
	}
	n := s.dict.DeleteString(fairRandomEntry(s.dict, r).Key())
	s.dictBytes -= setEntryBytes + len(n.Key())
	return unsafeBytes(n.Key())
}
