package cluster

import (
	"slices"

	"redislab/node/redis/slot"
)

// ownerTable says which node has each slot. It keeps a small number for each slot, which takes a quarter of the memory of a pointer.
type ownerTable struct {
	numbers  [slot.Count]uint16
	byNumber []*node // nil for number 0, and for numbers that are free
}

// of returns the owner of a slot, or nil.
func (t *ownerTable) of(s int) *node { return t.byNumber[t.numbers[s]] }

// give gives a node a slot that has no owner.
func (t *ownerTable) give(s int, n *node) {
	if n.slotCount == 0 {
		free := 1 + slices.Index(t.byNumber[1:], nil)
		if free == 0 {
			free, t.byNumber = len(t.byNumber), append(t.byNumber, nil)
		}
		t.byNumber[free], n.ownerNumber = n, uint16(free)
	}
	t.numbers[s] = n.ownerNumber
	n.slotCount++
}

// take takes a slot from its owner n.
func (t *ownerTable) take(s int, n *node) {
	t.numbers[s] = 0
	if n.slotCount--; n.slotCount == 0 {
		t.byNumber[n.ownerNumber] = nil
	}
}
