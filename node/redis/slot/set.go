package slot

import (
	"encoding/binary"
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

// Len returns the number of slots in the set.
func (s *Set) Len() int {
	n := 0
	for _, b := range s {
		n += bits.OnesCount8(b)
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
		if word := (binary.LittleEndian.Uint64(s[at:]) ^ flip) & fromI; word != 0 {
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
