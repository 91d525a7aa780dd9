package lessontest

import (
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
)

const maxExceptions = 25

// TestExceptionsAreFew also keeps exceptions away from the lessons that newcomers take.
func TestExceptionsAreFew(t *testing.T) {
	if len(exceptions) > maxExceptions {
		t.Errorf("%d exceptions, want at most %d", len(exceptions), maxExceptions)
	}
	first := changingSteps(slices.Concat(exercises.Path().Lessons, exercises.BuildPath().Lessons, []kit.Exercise{play.Demo()}))
	all := changingSteps(append(exercises.All(), play.Demo()))
	for id, e := range exceptions {
		switch {
		case !slices.Contains(all, id):
			t.Errorf("%s: no such step changes anything: remove the exception", id)
		case slices.Contains(first, id):
			t.Errorf("%s: the demonstration, the tour and the paths may have no exception", id)
		case e.gap == noGap || e.reason == "":
			t.Errorf("%s: the exception needs a gap and a reason", id)
		}
	}
	t.Logf("%d steps change something, %d of them are exceptions", len(all), len(exceptions))
}

func changingSteps(lessons []kit.Exercise) (ids []string) {
	for _, ex := range lessons {
		for _, s := range ex.Steps {
			if changes(s) {
				ids = append(ids, ex.ID+"/"+s.Name)
			}
		}
	}
	return ids
}

func TestGapOf(t *testing.T) {
	result := func(ok, raw bool, args ...any) []kit.Result {
		return []kit.Result{{OK: ok, Trace: kit.Trace{Calls: []kit.Call{{Cmd: redis.NewCmd(t.Context(), args...), Raw: raw}}}}}
	}
	typing := func(c kit.Cmd) kit.Step { return kit.Step{Commands: []kit.Cmd{c}} }
	set, kill := typing(kit.At("node-1", "SET k v")), typing(kit.AtLab("kill node-1"))
	holds, fails := result(true, false, "get", "k"), result(false, false, "get", "k")
	for _, tt := range []struct {
		name             string
		step             kit.Step
		unsolved, solved []kit.Result
		want             gap
	}{
		{"asserted", set, fails, holds, noGap},
		{"a read", typing(kit.At("node-1", "GET k")), nil, nil, noGap},
		{"waiting", typing(kit.AtLab("wait 2s")), nil, nil, noGap},
		{"the lab acts", kit.Step{Do: kit.Lines()}, nil, holds, noGap},
		{"the lab acts unchecked", kit.Step{Do: kit.Lines()}, nil, nil, noAssertion},
		{"GETDEL is a write", typing(kit.At("node-1", "GETDEL k")), nil, nil, noAssertion},
		{"a raw connection", set, fails, result(true, true, "get", "k"), noAssertion},
		{"PING", kill, fails, result(true, false, "PING"), noAssertion},
		{"a count of commands", set, fails, result(true, false, "info", "commandstats"), noAssertion},
		{"holds too early", set, holds, holds, holdsUnsolved},
		{"fails without a call", set, []kit.Result{{}}, holds, holdsUnsolved},
	} {
		if got := gapOf(tt.step, kit.StepReport{Unsolved: tt.unsolved, Results: tt.solved}); got != tt.want {
			t.Errorf("%s: gap = %q, want %q", tt.name, got, tt.want)
		}
	}
}
