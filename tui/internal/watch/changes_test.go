package watch_test

import (
	"slices"
	"testing"

	"redislab/lab/evidence"
	"redislab/tui/internal/watch"
)

func TestAProblemIsToldAgainWhenItsWeightChanges(t *testing.T) {
	var r watch.Reporter
	var got []string
	for _, p := range []watch.Problem{
		{ID: 1, Tense: evidence.Latent, IsQuestion: true},
		{ID: 1, Tense: evidence.Latent},
		{ID: 1, Tense: evidence.Latent},
		{ID: 1, Tense: evidence.Now},
	} {
		for _, c := range r.Changes(&watch.Snapshot{Groups: []watch.Group{{Problems: []watch.Problem{p}}}}) {
			got = append(got, c.Type+" "+string(c.Tense))
		}
	}
	if want := []string{"question latent", "problem latent", "problem now"}; !slices.Equal(got, want) {
		t.Errorf("changes = %q, want %q", got, want)
	}
}
