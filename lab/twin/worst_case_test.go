package twin

import (
	"testing"
	"time"

	"redislab/lab/verdict"
	"redislab/lab/view"
)

func TestWorstCaseFollowsFromPersistence(t *testing.T) {
	type settings = map[string]string
	for _, c := range []struct {
		settings settings
		size     int64
		window   time.Duration
		writes   int
	}{
		{settings{"save": "900 1"}, 0, 902 * time.Second, 18040},
		{settings{}, 0, 3602 * time.Second, 6040}, // 300 100 is reached first at 20 writes a second
		{settings{"save": "60 10000"}, 0, unlimited, 10040},
		{settings{"save": "60 1"}, 1000 << 20, 102 * time.Second, 2040},
		{settings{"save": ""}, 0, unlimited, unlimited},
		{settings{"appendonly": "yes"}, 0, 2 * time.Second, 40},
		{settings{"appendonly": "yes", "appendfsync": "always"}, 0, 0, 0},
		{settings{"appendonly": "yes", "appendfsync": "no"}, 0, 35 * time.Second, 700},
		{settings{"appendonly": "yes", "appendfsync": "always", "no-appendfsync-on-rewrite": "yes"}, 0, 35 * time.Second, 700},
	} {
		c.settings[speaks] = "7.2"
		n := Node{Role: view.Master, Settings: c.settings}
		if got := n.worstCase(20, c.size); got.Window != c.window || got.Writes != c.writes {
			t.Errorf("%v: %v and %d writes, want %v and %d", c.settings, got.Window, got.Writes, c.window, c.writes)
		}
	}
}

func TestMaxLostJudgesTheWorstCase(t *testing.T) {
	for worst, want := range map[int]verdict.Verdict{500: verdict.Passed, 501: verdict.Failed, unlimited: verdict.Failed} {
		f := Failure{Outcome: Outcome{IsBack: true, Lost: 100, WorstCase: &WorstCase{Writes: worst}}}
		if got := (Limits{MaxLost: new(500)}).judge(f); got != want {
			t.Errorf("100 lost, and %d at worst: %v, want %v", worst, got, want)
		}
	}
}

func TestOnlyARestartMayEmptyACache(t *testing.T) {
	cache := Limits{AcceptsEmptyRestart: true}
	for _, c := range []struct {
		kind   Kind
		limits Limits
		isBack bool
		want   verdict.Verdict
	}{
		{Restart, cache, true, verdict.Passed},
		{RollingRestart, cache, true, verdict.Passed},
		{Restart, cache, false, verdict.Failed},
		{Death, cache, true, verdict.Failed},
		{Restart, Limits{}, true, verdict.Failed},
		{Restart, Limits{MaxLost: new(1000)}, true, verdict.Failed},
	} {
		if got := c.limits.judge(Failure{Kind: c.kind, Outcome: Outcome{IsBack: c.isBack, DataLost: 100}}); got != c.want {
			t.Errorf("%s with %+v, back = %t: verdict = %s, want %s", c.kind, c.limits, c.isBack, got, c.want)
		}
	}
}
