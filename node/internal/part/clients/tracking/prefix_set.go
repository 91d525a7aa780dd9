package tracking

import (
	"iter"
	"slices"
	"strings"
)

// PrefixSet holds the prefixes of one client, sorted. The zero value is empty and ready to use.
type PrefixSet struct {
	blocks [][]string // no block is empty, and each is short enough to insert into
	size   int64
}

const maxBlockLen = 512

// prefixOverheadBytes is what a prefix counts as. Redis counts 64 to 75 bytes for most prefixes, whatever their length, so a client reaches
// maxmemory-clients with about the same number of prefixes here. Both servers use more memory than they count: for a prefix of up to 50
// bytes, Redis takes 200 to 310 bytes, and this package 90 to 170.
const prefixOverheadBytes = 70

// Size returns the counted size of the names in bytes. A name longer than prefixOverheadBytes counts with its length. Otherwise a few very long
// names could fill the memory.
func (n *PrefixSet) Size() int64 { return n.size }

// All visits the names in sorted order.
func (n *PrefixSet) All() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, block := range n.blocks {
			for _, name := range block {
				if !yield(name) {
					return
				}
			}
		}
	}
}

// Len returns the number of names.
func (n *PrefixSet) Len() (count int) {
	for _, block := range n.blocks {
		count += len(block)
	}
	return count
}

// find returns the position of a name, or the position to insert it at: the end of a block rather than the start of the next one.
func (n *PrefixSet) find(name string) (block, at int, found bool) {
	block, found = slices.BinarySearchFunc(n.blocks, name, func(b []string, name string) int { return strings.Compare(b[0], name) })
	if found || len(n.blocks) == 0 {
		return block, 0, found
	}
	block = max(block-1, 0)
	at, found = slices.BinarySearch(n.blocks[block], name)
	return block, at, found
}

// Add adds a name, if it is not there yet.
func (n *PrefixSet) Add(name string) {
	block, at, found := n.find(name)
	switch {
	case found:
		return
	case len(n.blocks) == 0:
		n.blocks = [][]string{{name}}
	default:
		list := slices.Insert(n.blocks[block], at, name)
		n.blocks[block] = list
		if half := len(list) / 2; len(list) > maxBlockLen {
			n.blocks[block] = slices.Clone(list[:half])
			n.blocks = slices.Insert(n.blocks, block+1, slices.Clone(list[half:]))
		}
	}
	n.size += int64(max(len(name), prefixOverheadBytes))
}

// Overlapping returns the first name in n that overlaps with name. The names in n don't overlap with each other, unless one of them is
// empty.
func (n *PrefixSet) Overlapping(name string) (other string, found bool) {
	if len(n.blocks) == 0 {
		return "", false
	}
	if first := n.blocks[0][0]; first == "" {
		return first, true
	}
	block, at, _ := n.find(name)
	// If n has a prefix of name, it comes right before name. If name is a prefix of others, the first of them comes right after it.
	if at > 0 && Overlap(n.blocks[block][at-1], name) {
		return n.blocks[block][at-1], true
	}
	if at == len(n.blocks[block]) {
		block, at = block+1, 0
	}
	if block < len(n.blocks) && Overlap(n.blocks[block][at], name) {
		return n.blocks[block][at], true
	}
	return "", false
}

// Overlap reports whether one of the names begins with the other.
func Overlap(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

// FirstOverlap returns the indices of the first pair in a list that overlaps. i is the length of the list if there is none.
func FirstOverlap(list []string) (i, j int) {
	order := make([]int, len(list))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return strings.Compare(list[a], list[b]) })
	i = len(list)
	var open []int // each name begins with the one before
	for _, at := range order {
		for len(open) > 0 && !strings.HasPrefix(list[at], list[open[len(open)-1]]) {
			open = open[:len(open)-1]
		}
		if len(open) > 0 {
			i = min(i, at, open[len(open)-1])
		}
		open = append(open, at)
	}
	for j = i + 1; j < len(list) && !Overlap(list[i], list[j]); j++ {
	}
	return i, j
}
