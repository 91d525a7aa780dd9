package slot

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"strconv"
	"strings"
)

// Set is a set of slots, with one bit each, as the cluster bus sends it. Slot 0 is the lowest bit of the first byte.
type Set [Count / 8]byte

// Has reports whether a slot is in the set.
func (s *Set) Has(slot int) bool { return s[slot/8]&(1<<(slot%8)) != 0 }

// Add adds the slots from first to last.
func (s *Set) Add(first, last int) {
	for i := first; i <= last; i++ {
		if i%8 == 0 && i+7 <= last {
			s[i/8] = fullByte
			i += 7
			continue
		}
		s[i/8] |= 1 << (i % 8)
	}
}

// fullByte is a byte with eight slots that are in the set.
const fullByte = 0xff

// Remove removes a slot.
func (s *Set) Remove(slot int) { s[slot/8] &^= 1 << (slot % 8) }

// Without returns the slots that another set lacks.
func (s *Set) Without(other *Set) (rest Set) {
	for at := 0; at < len(s); at += 8 {
		binary.LittleEndian.PutUint64(rest[at:], s.word(at)&^other.word(at))
	}
	return rest
}

// Differences returns the slots that only one of two sets has.
func (s *Set) Differences(other *Set) (differing Set) {
	for at := 0; at < len(s); at += 8 {
		binary.LittleEndian.PutUint64(differing[at:], s.word(at)^other.word(at))
	}
	return differing
}

// word returns the 64 slots that begin at a byte.
func (s *Set) word(at int) uint64 { return binary.LittleEndian.Uint64(s[at:]) }

// All returns the slots in ascending order.
func (s *Set) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := s.next(0, true); i < Count && yield(i); {
			i = s.next(i+1, true)
		}
	}
}

// Len returns the number of slots in the set.
func (s *Set) Len() int {
	n := 0
	for at := 0; at < len(s); at += 8 {
		n += bits.OnesCount64(s.word(at))
	}
	return n
}

// Range is the slots from First to Last, both included.
type Range struct{ First, Last int }

// String returns "5", or "0-5460".
func (r Range) String() string {
	if r.First == r.Last {
		return strconv.Itoa(r.First)
	}
	return strconv.Itoa(r.First) + "-" + strconv.Itoa(r.Last)
}

// Ranges returns the set as ranges, lowest first.
func (s *Set) Ranges() []Range {
	var ranges []Range
	for first := s.next(0, true); first < Count; {
		end := s.next(first, false)
		ranges = append(ranges, Range{first, end - 1})
		first = s.next(end, true)
	}
	return ranges
}

// next returns the first slot from i on that is in the set or, if in is false, not in the set. It returns Count if there is none.
func (s *Set) next(i int, in bool) int {
	var flip uint64
	if !in {
		flip = ^flip
	}
	fromI := ^uint64(0) << (i % 64)
	for at := i / 64 * 8; at+8 <= len(s); at += 8 {
		if word := (s.word(at) ^ flip) & fromI; word != 0 {
			return at*8 + bits.TrailingZeros64(word)
		}
		fromI = ^uint64(0)
	}
	return Count
}

// String returns the ranges, separated by blanks.
func (s *Set) String() string {
	var words []string
	for _, r := range s.Ranges() {
		words = append(words, r.String())
	}
	return strings.Join(words, " ")
}
