package data

import (
	"bytes"
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// TestSortByScore sorts more elements than the scripts do, where digits are counted.
func TestSortByScore(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	draw := []func() float64{
		func() float64 { return float64(r.IntN(1000) - 500) }, // many are the same
		func() float64 { return math.Ldexp(r.Float64()-0.5, r.IntN(200)-100) },
		func() float64 { return 7 },
		func() float64 { return []float64{0, math.Copysign(0, -1), math.Inf(1), math.Inf(-1), 1e300}[r.IntN(5)] },
	}
	for i, next := range draw {
		items := make([]sortItem, 5*radixSortThreshold)
		for at := range items {
			items[at] = sortItem{elem: strconv.AppendInt(nil, r.Int64N(1e6), 10), score: next()}
		}
		want := slices.Clone(items)
		slices.SortFunc(want, func(a, b sortItem) int {
			return cmp.Or(cmp.Compare(a.score, b.score), bytes.Compare(a.elem, b.elem))
		})
		for at, got := range sortByScore(items) {
			if got.score != want[at].score || !bytes.Equal(got.elem, want[at].elem) {
				t.Fatalf("draw %d: place %d has %s (%g), not %s (%g)", i, at, got.elem, got.score, want[at].elem, want[at].score)
			}
		}
	}
}
