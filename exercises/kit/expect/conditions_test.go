package expect_test

import (
	"fmt"
	"testing"
	"time"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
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

func TestTakesJudgesBothLimits(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.Single}, func(t *testing.T, b lessontest.Bench) {
		started := expect.Kind(lab.EventStarted, "node-1")
		takes := func(least, most time.Duration) kit.Check {
			return expect.Takes(started, least*time.Second, most*time.Second)
		}
		b.Do(takes(0, 0).Begin)
		b.At(kit.LabNode, "kill node-1")
		b.At(kit.LabNode, "wait 3s")
		b.At(kit.LabNode, "restart node-1")
		b.Holds(takes(2, 4), "")
		b.Fails(takes(4, 5), "came after 3.0 s")
		b.Fails(takes(1, 2), "came after 3.0 s")
	})
}
