package process

import "testing"

// TestHasLeftovers tells what a script left in the heap from the garbage of a node that is written to all the time. A collection
// takes seconds when there is much data.
func TestHasLeftovers(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		used, objects int64
		percent       int
		want          bool
	}{
		{used: 1 * mb, percent: 400, objects: 90 * mb},
		{used: 1 * mb, percent: 400, objects: 250 * mb, want: true},
		{used: 4000 * mb, percent: 25, objects: 1100 * mb},
		{used: 4000 * mb, percent: 25, objects: 2500 * mb, want: true},
	} {
		g := GC{used: c.used, gcPercent: c.percent, unusedHeapBytes: c.objects}
		if got := g.hasExcessGarbage(); got != c.want {
			t.Errorf("%d MB of data and %d MB more in the heap: %v, want %v", c.used/mb, c.objects/mb, got, c.want)
		}
		if g.hasExcessGarbage() {
			t.Error("the next look reports it again")
		}
	}
}
