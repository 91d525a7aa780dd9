package inproc

import (
	"strings"
	"testing"

	"redislab/lab/explore"
)

func TestOnlyAScenarioThatFailedAgainIsRecommended(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, f := range []explore.Failure{{Replays: 20, Repeated: 20}, {Replays: 20}, {}} {
		got := saveScenario(t, explore.Report{Failure: &f})
		want := f.Repeated > 0
		if strings.Contains(got, "To keep it as a test") != want {
			t.Errorf("%d of %d replays failed: got %q, want a recommendation: %v", f.Repeated, f.Replays, got, want)
		}
	}
}
