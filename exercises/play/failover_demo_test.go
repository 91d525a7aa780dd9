package play_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/inproc"
)

// The demonstration is a valid lesson, and its run gives the answers that its explanations describe.
func TestDemo(t *testing.T) {
	for _, err := range kit.Validate([]kit.Exercise{play.Demo()}) {
		t.Error(err)
	}
	inproc.Bubble(t, func(t *testing.T) {
		r := kit.New(play.Demo(), inproc.Sim(), kit.Watch, kit.En)
		over, taken := make(chan struct{}), make(chan int64, 1)
		go func() { taken <- islandWrites(t.Context(), r, over) }()
		report, err := r.RunAll(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range []string{"agreed", "gone"} {
			if got := report.Steps[i].Outcome; got.Key != want || kit.Unfilled(got.Explain) != "" {
				t.Errorf("%s: %+v, want %s", report.Steps[i].Step, got, want)
			}
		}
		close(over)
		if took, text := <-taken, report.Steps[1].Outcome.Explain; !strings.HasPrefix(text, fmt.Sprintf("**%d acknowledged writes are gone", took)) {
			t.Errorf("the island of the cut-off master took %d writes, but: %s", took, text)
		}
	})
}

// islandWrites looks at the lab as often as a page does. It returns the last count of writes on the smaller island.
func islandWrites(ctx context.Context, r *kit.Runner, over <-chan struct{}) (writes int64) {
	for {
		select {
		case <-over:
			return writes
		case <-ctx.Done():
			return writes
		case <-time.After(400 * time.Millisecond):
		}
		if r.Lab() == nil {
			continue
		}
		for _, island := range r.Lab().View(ctx).Islands {
			if len(island.Nodes) < 4 {
				writes = island.Writes
			}
		}
	}
}
