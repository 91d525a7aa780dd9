package exercises_test

import (
	"slices"
	"testing"

	"redislab/exercises"
)

// Every wrong or vague claim needs a correct statement beside it.
func TestDoubtfulClaimsHaveCorrections(t *testing.T) {
	for _, it := range exercises.Items() {
		doubtful := it.Myth() || it.Verdict == exercises.Vague
		if truth := it.Truth(); doubtful == truth.Incomplete() {
			t.Errorf("item %d is %s, and its truth is %q", it.Number, it.Verdict, truth.En)
		}
		isSource := func(d exercises.Document) bool { return d.First <= it.Number && it.Number <= d.Last }
		if !slices.ContainsFunc(exercises.Documents(), isSource) {
			t.Errorf("item %d comes from no document", it.Number)
		}
	}
}
