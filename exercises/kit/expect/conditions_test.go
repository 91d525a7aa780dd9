package expect_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func TestAConditionShowsOnlyIfItFails(t *testing.T) {
	for _, c := range []struct {
		conditionWants, wantCall string
		wantOK                   bool
	}{{"2", "[get a]", true}, {"3", "[get b]", false}} {
		check := expect.Provided(expect.Get("node-1", "a", "1"), expect.Get("node-1", "b", c.conditionWants))
		step := kit.Step{Name: "s", Commands: []kit.Cmd{kit.At("node-1", "MSET a 1 b 2")}, Checks: []kit.Check{check}}
		inproc.Bubble(t, func(t *testing.T) {
			ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: lab.Single}
			rep, _ := kit.New(ex, inproc.Sim(), kit.Do, kit.En).RunAll(t.Context()) // the result has the failure
			res := rep.Steps[0].Results[0]
			calls := res.Trace.Calls
			if res.OK != c.wantOK || len(calls) != 1 || fmt.Sprint(calls[0].Cmd.Args()) != c.wantCall {
				t.Errorf("OK = %t with the calls %v, want %t with only %s", res.OK, calls, c.wantOK, c.wantCall)
			}
		})
	}
}

func TestALostConditionLosesItsCheck(t *testing.T) {
	lost := kit.Check{Lost: func(*kit.Run) bool { return true }}
	if c := expect.Provided(kit.Check{}, lost, kit.Check{}); c.Lost == nil || !c.Lost(nil) {
		t.Error("the check can still hold, want it lost")
	}
}

// restartTakes expects node-1 to be down for a number of seconds.
func restartTakes(least, most time.Duration) kit.Check {
	return expect.Takes(expect.Kind(view.EventStarted, "node-1"), least*time.Second, most*time.Second)
}

func TestTakesJudgesBothLimits(t *testing.T) {
	lines := []kit.Cmd{kit.AtLab("kill node-1"), kit.AtLab("wait 3s"), kit.AtLab("restart node-1")}
	for _, c := range []struct {
		least, most time.Duration
		wantOK      bool
	}{{2, 4, true}, {4, 5, false}, {1, 2, false}} {
		step := kit.Step{Name: "s", Commands: lines, Checks: []kit.Check{restartTakes(c.least, c.most)}}
		inproc.Bubble(t, func(t *testing.T) {
			ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: lab.Single}
			_, err := kit.New(ex, inproc.Sim(), kit.Watch, kit.En).RunAll(t.Context())
			if isLate := strings.Contains(fmt.Sprint(err), "came after 3.0 s"); (err == nil) != c.wantOK || isLate == c.wantOK {
				t.Errorf("%d s to %d s: got %v, want OK = %t", c.least, c.most, err, c.wantOK)
			}
		})
	}
}

func TestTakesNeverFailsALearner(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.Single}, func(t *testing.T, b lessontest.Bench) {
		b.Do(restartTakes(4, 5).Begin)
		b.At(kit.LabNode, "kill node-1")
		b.At(kit.LabNode, "restart node-1")
		b.Holds(restartTakes(4, 5), "")
	})
}
