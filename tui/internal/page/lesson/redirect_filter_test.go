package lesson

import (
	"slices"
	"testing"

	"redislab/lab/view"
)

func TestARedirectionStaysInItsStep(t *testing.T) {
	first, again := []view.Redirect{{Slot: 866, Count: 1}}, []view.Redirect{{Slot: 866, Count: 2}}
	var f redirectFilter
	for i, c := range []struct {
		step         int
		listed, want []view.Redirect
	}{{0, first, first}, {1, first, nil}, {2, first, nil}, {2, again, again}} {
		f.add(c.step, c.listed)
		got := f.ofStep(c.step, c.listed)
		if !slices.Equal(got, c.want) {
			t.Errorf("view %d shows %v, want %v", i, got, c.want)
		}
	}
}
