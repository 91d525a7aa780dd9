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
	ints  intset
	small *pack // a pointer, so that the other encodings don't pay for it
	dict  *Dict[struct{}]
	bytes int // keys and nodes of dict
}

// setEntryBytes is the memory of a Dict entry and its bucket.
const setEntryBytes = int(unsafe.Sizeof(Entry[struct{}]{})) + 8

// NewSet returns an empty set.
func NewSet() *Set { return new(Set) }

// Kind returns KindSet.
func (s *Set) Kind() Kind { return KindSet }

// Len returns the number of members.
func (s *Set) Len() int {
	switch {
	case s.dict != nil:
		return s.dict.Len()
	case s.small != nil:
		return s.small.n
	}
	return len(s.ints)
}

// Size returns the approximate memory in bytes.
func (s *Set) Size() int {
	if s.small != nil {
		return s.small.size() + 96
	}
	return s.bytes + cap(s.ints)*8 + 48
}

// Encoding returns "intset", "listpack" or "hashtable".
func (s *Set) Encoding() string {
	switch {
	case s.dict != nil:
		return "hashtable"
	case s.small != nil:
		return "listpack"
	}
	return "intset"
}

func (s *Set) isIntset() bool { return s.dict == nil && s.small == nil }

// Clone returns a deep copy.
func (s *Set) Clone() Value {
	switch {
	case s.small != nil:
		small := s.small.clone()
		return &Set{small: &small}
	case s.dict == nil:
		return &Set{ints: slices.Clone(s.ints)}
	}
	c := &Set{dict: new(Dict[struct{}]), bytes: s.bytes}
	s.dict.Each(func(n *Entry[struct{}]) bool {
		c.dict.Insert(n.key)
		return true
	})
	return c
}

// Lend returns a read-only view of the set as it is now: see Object.LendValue.
func (s *Set) Lend(l *Loans) Value {
	if s.dict == nil {
		return s.Clone()
	}
	return &Set{dict: s.dict.Lend(l), bytes: s.bytes}
}

// Add adds a copy of member and reports whether it is new.
func (s *Set) Add(lim *Limits, member []byte) bool {
	if s.isIntset() {
		if v, ok := parseMember(member); ok {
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
	if s.small != nil {
		if _, found := s.small.find(member, 1); found {
			return false
		}
		if lim.setFitsListpack(s.small.n+1, len(member)) {
			s.small.pushBack(member)
			return true
		}
		s.toDict()
	}
	return s.put(member)
}

func (s *Set) put(member []byte) bool {
	_, added := s.dict.InsertBytes(member)
	if added {
		s.bytes += setEntryBytes + len(member)
	}
	return added
}

// Remove removes a member and reports whether it existed.
func (s *Set) Remove(member []byte) bool {
	switch {
	case s.small != nil:
		pos, found := s.small.find(member, 1)
		if found {
			_, next := s.small.at(pos)
			s.small.remove(pos, next, 1)
		}
		return found
	case s.dict == nil:
		v, ok := parseMember(member)
		return ok && s.ints.remove(v)
	}
	n := s.dict.Delete(member)
	if n == nil {
		return false
	}
	s.bytes -= setEntryBytes + len(n.key)
	return true
}

// Has reports whether member is in the set.
func (s *Set) Has(member []byte) bool {
	switch {
	case s.small != nil:
		_, found := s.small.find(member, 1)
		return found
	case s.dict == nil:
		v, ok := parseMember(member)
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
			s.dict.Each(func(n *Entry[struct{}]) bool { return yield(unsafeBytes(n.key)) })
		case s.small != nil:
			for pos := s.small.first(); pos < s.small.end(); {
				member, next := s.small.at(pos)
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
		return s.dict.Scan(cursor, func(n *Entry[struct{}]) { fn(unsafeBytes(n.key)) })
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
	case s.small != nil:
		member, _ := s.small.at(s.small.seek(r.IntN(s.small.n)))
		return member
	case s.dict == nil:
		return formatMember(tmp, s.ints[r.IntN(len(s.ints))])
	}
	return unsafeBytes(fairRandom(s.dict, r).key)
}

// Pop removes a random member of a set that is not empty, and returns it. The member is valid until tmp is used again.
func (s *Set) Pop(r *rand.Rand, tmp []byte) []byte {
	switch {
	case s.small != nil:
		pos := s.small.seek(r.IntN(s.small.n))
		member, next := s.small.at(pos)
		tmp = append(tmp[:0], member...)
		s.small.remove(pos, next, 1)
		return tmp
	case s.dict == nil:
		at := r.IntN(len(s.ints))
		v := s.ints[at]
		s.ints = slices.Delete(s.ints, at, at+1)
		return formatMember(tmp, v)
	}
	n := s.dict.DeleteString(fairRandom(s.dict, r).key)
	s.bytes -= setEntryBytes + len(n.key)
	return unsafeBytes(n.key)
}
