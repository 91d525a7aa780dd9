package acl

import "math/bits"

// commandSet is a set of commands, by their numbers. No command has the last number: it says whether the set includes future commands.
type commandSet [16]uint64

const (
	maxCommands       = len(commandSet{}) * 64
	futureCommandsBit = maxCommands - 1
)

func allCommands() (s commandSet) {
	for i := range s {
		s[i] = ^uint64(0)
	}
	return s
}

func (s *commandSet) has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }

func (s *commandSet) add(i int) { s[i/64] |= 1 << (i % 64) }

// addOrRemove adds the members of other, or removes them.
func (s *commandSet) addOrRemove(other *commandSet, add bool) {
	for i := range s {
		if add {
			s[i] |= other[i]
		} else {
			s[i] &^= other[i]
		}
	}
}

// countOverlap returns how many members of other are in s, and how many are not.
func (s *commandSet) countOverlap(other *commandSet) (in, out int) {
	for i := range s {
		in += bits.OnesCount64(s[i] & other[i])
		out += bits.OnesCount64(other[i] &^ s[i])
	}
	return in, out
}
