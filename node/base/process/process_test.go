package process_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"redislab/node/base/process"
)

func TestFindSupervisor(t *testing.T) {
	t.Setenv("UPSTART_JOB", "")
	t.Setenv("NOTIFY_SOCKET", filepath.Join(t.TempDir(), "missing"))
	for mode, want := range map[string]process.Supervisor{"auto": "systemd", "upstart": "no", "no": "no"} {
		got := process.FindSupervisor(mode)
		err := got.Tell("READY=1")
		if got != want || (err != nil) != (want == "systemd") {
			t.Errorf("FindSupervisor(%s), Tell = %s, %v; want %s, and an error only for systemd", mode, got, err, want)
		}
	}
}

func TestTuneFollowsTheDataSet(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	var gc process.GC
	for _, c := range []struct {
		usedMB, limitMB int64
		percent         int
		free            bool
	}{
		{0, 0, 400, false},
		{96, 0, 100, false},
		{100, 0, 100, false}, // too small a change
		{100_000, 0, 25, false},
		{100_000, 100_000, 6, false},
		{96, 0, 100, true},
	} {
		free := gc.Tune(c.usedMB<<20, c.limitMB<<20)
		percent := debug.SetGCPercent(c.percent)
		if percent != c.percent || free != c.free {
			t.Errorf("GC percent, Tune = %d, %v; want %+v", percent, free, c)
		}
	}
}

func TestOOMScore(t *testing.T) {
	read := func() (score int) {
		text, err := os.ReadFile("/proc/self/oom_score_adj")
		if err != nil {
			t.Skip("the system has no OOM score")
		}
		_, _ = fmt.Sscan(string(text), &score)
		return score
	}
	var score process.OOMScore
	original := read()
	raised := min(original+2, 1000)
	for _, c := range []struct {
		mode        string
		value, want int
	}{{"relative", 2, raised}, {"relative", 2, raised}, {"absolute", raised, raised}, {"no", 2, original}} {
		err := score.Set(c.mode, c.value)
		if err != nil || read() != c.want {
			t.Errorf("score after Set(%s, %d) = %d, %v; want %d", c.mode, c.value, read(), err, c.want)
		}
	}
}
