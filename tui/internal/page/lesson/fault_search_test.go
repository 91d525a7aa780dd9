package lesson_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/tui/internal/page/lesson"
)

func findNothing(context.Context, lab.Topology, explore.Budget, say.Lang, func(explore.Report)) (explore.Report, error) {
	return explore.Report{}, nil
}

func TestClassIsNotOfferedTheSearch(t *testing.T) {
	for lang, word := range map[kit.Lang]string{kit.En: "search", kit.Zh: "搜索"} {
		d := newPlayDriver(t, lang, 160, 45)
		d.common.CanSearch = false
		d.m = lesson.New(d.common, lesson.Visit{Lesson: play.On(lab.Sentinel(3, 2), lab.Scenario{})}, d.s.Open, d.rec)
		d.start().press("/x", "esc")
		if view := d.m.View(); strings.Contains(view, word) || !strings.Contains(view, "`/r`") {
			t.Errorf("want the whole text, without %q:\n%s", word, view)
		}
		d.wantText("`/f`")
		d.press("/").wantHidden(word)
	}
}

func TestSearchFromAPlayground(t *testing.T) {
	d := newPlayDriver(t, kit.En, 80, 24).start()
	d.m.SearchFaults = func(
		_ context.Context, _ lab.Topology, b explore.Budget, _ say.Lang, progress func(explore.Report),
	) (explore.Report, error) {
		r := explore.Report{Tried: 7, Wanted: 300, Faults: 9}
		progress(r)
		d.wantText("7 of 300 schedules, 9 faults")
		if b == explore.Minority {
			r.Failure = &explore.Failure{Output: "3 writes are lost", Exact: true, Repeated: 20, Replays: 20, Scenario: lab.Scenario{
				Name: "sentinel", Lines: []commands.TypedLine{{At: time.Second, Line: "isolate node-1"}},
			}}
		}
		return r, nil
	}
	starts := func() int { return strings.Count(strings.ToLower(strings.Join(d.s.Calls(), " ")), "start") }
	d.press("/x", "1").wantText("No write was lost in 7 schedules")
	d.press("/x", "2").wantText("Found in schedule 7", "3 writes are lost", "isolate node-1", "start over and watch it")
	if d.press("esc"); starts() != 1 {
		t.Errorf("esc has started over: %v, want starts() = 1", d.s.Calls())
	}
	if d.press("/x", "2", "enter"); starts() != 2 {
		t.Errorf("enter has not started over: %v", d.s.Calls())
	}
}
