package exercises_test

import (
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
		if _, ok := it.Document(); !ok {
			t.Errorf("item %d comes from no document", it.Number)
		}
	}
}
