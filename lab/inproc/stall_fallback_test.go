package inproc

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/lab/explore"
)

func TestStallFallbackChoosesTheMode(t *testing.T) {
	jobs := map[rune]explore.Job{'0': {}, 's': {Steps: []explore.Step{{}}}, 'r': {Scenario: "heal"}}
	verdicts := map[byte]explore.Verdict{'+': explore.Passed, '-': explore.Failed, '?': explore.Stalled}
	for name, c := range map[string]struct{ jobs, verdicts, want string }{ // b is a run in a bubble, p one in process time
		"the baseline stalls":     {"0s", "?++", "bp p "},
		"stalls become frequent":  {"sssss", "?++?+?++", "bp b bp bp p "},
		"no process time":         {"ssss", "??????+", "bp bp bp b "},
		"failure in process time": {"sr", "?--", "bp p "},
		"failures in both":        {"ssrr", "-?--+-", "b bp b bp "},
	} {
		got, runs := "", 0
		player := func(mode string) explore.Player {
			return func(context.Context, explore.Job) (explore.Outcome, error) {
				got, runs = got+mode, runs+1
				return explore.Outcome{Verdict: verdicts[c.verdicts[runs-1]]}, nil
			}
		}
		f := &stallFallback{inBubble: player("b"), inProcessTime: player("p"), slots: make(chan struct{}, 1)}
		for _, job := range c.jobs {
			if o, err := f.play(t.Context(), jobs[job]); err != nil || o.Verdict != verdicts[c.verdicts[runs-1]] {
				t.Errorf("%s: got %q, %v; want the verdict of the last run", name, o.Verdict, err)
			}
			got += " "
		}
		if got != c.want {
			t.Errorf("%s: runs = %q, want %q", name, got, c.want)
		}
	}
}

func TestBrokenProcessTimeIsAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for want, hangs := range map[string]bool{"of wall time": true, "self-test": false} {
			o, err := withWallLimit(func(ctx context.Context, _ explore.Job) (explore.Outcome, error) {
				if hangs {
					<-ctx.Done()
				}
				return explore.Outcome{Verdict: explore.Failed, Output: "self-test"}, ctx.Err()
			})(t.Context(), explore.Job{})
			if err != nil || o.Verdict != explore.Stalled || !strings.Contains(o.Output, want) || !strings.Contains(o.Output, "InRealTime") {
				t.Errorf("got %+v, %v; want a stall with %q and InRealTime", o, err, want)
			}
		}
	})
}
