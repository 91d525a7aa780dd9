package ledger

import (
	"slices"
	"testing"
)

func TestFateOf(t *testing.T) {
	lacks := func(stamps ...Stamp) Finding { return Finding{Lost: stamps} }
	for _, c := range []struct {
		name       string
		master     Finding
		successors []Finding
		lost       []Stamp
		atRisk     int
	}{
		{"the master stays", lacks(2, 3), nil, []Stamp{2, 3}, 0},
		{"a replica lags", lacks(), []Finding{lacks(), lacks(8, 9)}, nil, 2},
		{"lost earlier, and a replica lags", lacks(2), []Finding{lacks(2, 9)}, []Stamp{2}, 1},
		{"a promoted replica already takes writes", lacks(8, 9), []Finding{lacks(5)}, nil, 2},
	} {
		got := FateOf(c.master, c.successors...)
		if !slices.Equal(got.Lost, c.lost) || got.AtRisk != c.atRisk {
			t.Errorf("%s: lost, at risk = %v, %d, want %v, %d", c.name, got.Lost, got.AtRisk, c.lost, c.atRisk)
		}
	}
}
