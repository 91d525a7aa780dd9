package lesson_test

import (
	"slices"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/page/lesson/fake"
)

func TestRecordSaysHowAStepWasTaken(t *testing.T) {
	typed := []string{"@node-2 SET city Paris", "enter"}
	for _, c := range []struct {
		name       string
		mode       kit.Mode
		isHandsOn  bool
		keys       []string
		wantMode   string
		wantSolved int
	}{
		{"accepted", kit.Watch, false, []string{"enter"}, "watch", 0},
		{"hands-on, accepted", kit.Watch, true, []string{"enter"}, "watch", 0},
		{"hands-on, typed", kit.Watch, true, typed, "do", 0},
		{"typed", kit.Do, false, typed, "do", 0},
		{"given up", kit.Do, false, []string{"/s", "s"}, "do", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			ex := exercise()
			ex.Steps = ex.Steps[:1]
			d := newDriverOf(t, ex, c.mode, kit.En, 80, 24, func(s *fake.Session) { s.LabView = sampleView() })
			d.course.IsHandsOn = c.isHandsOn
			d.reopen(ex).press("2").press(c.keys...)
			want := []string{"pass " + c.wantMode + " refused", "finish " + c.wantMode}
			if !slices.Equal(d.rec.calls, want) {
				t.Errorf("progress = %q, want %q", d.rec.calls, want)
			}
			last := d.rec.attempts[len(d.rec.attempts)-1]
			if !last.Passed || last.Mode != c.wantMode || d.rec.sums().Solved != c.wantSolved {
				t.Errorf("recorded %+v, want a pass in mode %s, %d solved", d.rec.attempts, c.wantMode, c.wantSolved)
			}
		})
	}
}

func TestAnAcceptedSolutionIsNotGivingUp(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "enter", "enter", "enter")
	d.wantCalls("start", "guess 1", "do", "check", "next", "do", "solve", "check")
	if s := d.rec.sums(); s.Passed != 2 || s.Solved != 0 {
		t.Errorf("recorded %+v, want 2 passed and none solved", s)
	}
}

// newTaskDriver returns a lesson in do mode that waits for these lines.
func newTaskDriver(t *testing.T, lines ...kit.Cmd) *driver {
	t.Helper()
	ex := exercise()
	ex.Steps[0].Commands, ex.Steps[0].Question = lines, nil
	return newDriverOf(t, ex, kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.LabView = sampleView() }).start()
}

func TestSuggestionIsTakenAndTickedOff(t *testing.T) {
	d := newTaskDriver(t, kit.At("node-2", "GET k"), kit.At("node-1", "PING"))
	d.press("right").wantText("> @node-2 GET k▏")
	d.press("enter").wantText("Type: @node-1 PING")
	d.wantCalls("start", "do")
	d.press("redis-cli -c ping", "enter").wantText("All checks passed", "with tab: @node-2 GET city")
	d.press("tab", "enter").wantText("with tab: INFO replication", "[enter] next step")
}

func TestLinesCountInAnyOrderThatWorks(t *testing.T) {
	for _, c := range []struct {
		first, second kit.Cmd
		passes        bool
	}{
		{kit.At("node-1", "CONFIG SET a b"), kit.At("node-2", "CONFIG SET a b"), true},
		{kit.At("node-1", "CLUSTER NODES"), kit.At("node-1", "CLUSTER INFO"), true},
		{kit.At("node-1", "SET a 1"), kit.At("node-1", "SET b 2"), true},
		{kit.At("node-1", "SET a 1"), kit.At("node-1", "SET a 2"), false},
		{kit.At("node-1", "ASKING"), kit.At("node-1", "GET k"), false},
		{kit.AtLab("kill node-2"), kit.At("node-1", "SET a 1"), false},
	} {
		d := newTaskDriver(t, c.first, c.second).press(c.second.Input(), "enter", c.first.Input(), "enter")
		if passes := d.m.Passed() != nil; passes != c.passes {
			t.Errorf("%v before %v passes: %v, want %v", c.second, c.first, passes, c.passes)
		}
	}
}

func TestOwnWayOfLookingCounts(t *testing.T) {
	ex := exercise()
	ex.Steps[0].Commands, ex.Steps[0].Question = nil, nil
	ex.Steps[0].Look[1] = kit.AtLab("redis-cli -p 7001 info | grep role")
	d := newDriverOf(t, ex, kit.Watch, kit.En, 80, 40, func(s *fake.Session) { s.LabView = sampleView() }).start()
	d.press("GET other", "enter").wantText("[enter] see the outcome", "Try: redis-cli")
	d.press("@node-3 INFO", "enter").wantText("All checks passed")
}
