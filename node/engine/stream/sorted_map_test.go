package stream

import (
	"math/rand/v2"
	"testing"
)

// Parts are split, joined, lent and copied. Each ID must be found afterwards, and no other.
func TestSortedFindsWhatItHas(t *testing.T) {
	const ids = 8 * maxPartSize
	r := rand.New(rand.NewPCG(1, 1))
	var m sortedMap[consumerEntry]
	var has [ids]bool
	for step := range 16 * ids {
		n, growing := r.IntN(ids), step/(4*ids)%2 == 0
		if growing {
			m.insert(ID{Seq: uint64(n)}, consumerEntry{})
		} else {
			m.delete(ID{Seq: uint64(n)})
		}
		has[n] = growing
		switch r.IntN(100) {
		case 0:
			m.readOnlyView()
		case 1:
			m = m.clone(consumerEntry.clone)
		}
		for i := max(0, n-maxPartSize); i < min(ids, n+maxPartSize); i++ {
			at := m.seek(ID{Seq: uint64(i)})
			if it := m.at(at); it == nil && at.part < len(m.segments) || (it != nil && it.id.Seq == uint64(i)) != has[i] {
				t.Fatalf("step %d: looking for %d leads to %v, with %v; it is there: %v", step, i, at, it, has[i])
			}
		}
	}
}
