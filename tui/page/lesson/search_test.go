package lesson_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/say"
)

func TestSearchFromAPlayground(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start()
	d.press("x").wantText("redislab explore") // as in a class
	d.common.Search = func(_ context.Context, _ lab.Topology, b explore.Budget, _ say.Lang, progress func(explore.Report)) (explore.Report, error) {
		r := explore.Report{Tried: 7, Wanted: 300, Faults: 9}
		progress(r)
		d.wantText("7 of 300 schedules, 9 faults")
		if b == explore.Minority {
			r.Failure = &explore.Failure{Output: "3 writes are lost", Exact: true, Repeated: 20, Replays: 20, Scenario: lab.Scenario{
				Name: "sentinel", Lines: []lab.TypedLine{{At: time.Second, Line: "isolate node-1"}},
			}}
		}
		return r, nil
	}
	starts := func() int { return strings.Count(strings.ToLower(strings.Join(d.s.Calls(), " ")), "start") }
	d.press("esc", "x", "1").wantText("No write was lost in 7 schedules")
	d.press("x", "2").wantText("Found in schedule 7", "3 writes are lost", "isolate node-1", "start over and watch it")
	if d.press("esc"); starts() != 1 {
		t.Errorf("esc has started over: %v", d.s.Calls())
	}
	if d.press("x", "2", "enter"); starts() != 2 {
		t.Errorf("enter has not started over: %v", d.s.Calls())
	}
}
