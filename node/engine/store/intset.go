package store

import (
	"slices"
	"strconv"
)

// intset is a sorted list of integers, the small encoding of sets.
type intset []int64

// parseIntsetMember returns b as an integer. The bool is false unless b is written as Redis writes integers, because an intset could not return any
// other form unchanged.
func parseIntsetMember(b []byte) (int64, bool) { return ParseInt(b) }

func isInteger(b []byte) bool {
	_, ok := parseIntsetMember(b)
	return ok
}

func (s intset) has(v int64) bool {
	_, ok := slices.BinarySearch(s, v)
	return ok
}

func (s *intset) add(v int64) bool {
	at, ok := slices.BinarySearch(*s, v)
	if ok {
		return false
	}
	*s = slices.Insert(*s, at, v)
	return true
}

func (s *intset) remove(v int64) bool {
	at, ok := slices.BinarySearch(*s, v)
	if ok {
		*s = slices.Delete(*s, at, at+1)
	}
	return ok
}

// width returns the number of bytes Redis uses for each member.
func (s intset) width() int {
	if len(s) == 0 {
		return 2
	}
	lo, hi := s[0], s[len(s)-1]
	switch {
	case lo >= -1<<15 && hi < 1<<15:
		return 2
	case lo >= -1<<31 && hi < 1<<31:
		return 4
	}
	return 8
}

// maxTextLen returns the length of the longest member as text.
func (s intset) maxTextLen() int {
	if len(s) == 0 {
		return 0
	}
	var tmp [20]byte
	return max(len(formatMember(tmp[:], s[0])), len(formatMember(tmp[:], s[len(s)-1])))
}

func formatMember(dst []byte, v int64) []byte { return strconv.AppendInt(dst[:0], v, 10) }
