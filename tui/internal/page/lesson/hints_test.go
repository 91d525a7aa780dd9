package lesson_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
)

// challengeExercise returns a challenge with two hints.
func challengeExercise() kit.Exercise {
	ex := exercise()
	ex.ID, ex.Chapter, ex.Challenge = "trouble/closed", "trouble", true
	step := ex.Steps[0]
	step.Question = nil
	step.Hints = []kit.Text{kit.T("Look at the door.", "看看门。"), kit.T("Find the key.", "找到钥匙。")}
	ex.Steps = []kit.Step{step}
	return ex
}

// The screens of a challenge: the symptoms, a hint, and the points for the solution.
func TestChallengeScreens(t *testing.T) {
	all := exercises.All()
	ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.Challenge })]
	for _, size := range screenSizes {
		for _, lang := range kit.Langs() {
			d := newDriverOf(t, ex, kit.Do, lang, size[0], size[1], func(s *fake.Session) { s.LabView = ex.Topology().View() })
			d.withProse(ex.Steps[0].Name).start().compareScreen("challenge-" + string(lang))
			d.press("/i").compareScreen("challenge-hint-" + string(lang))
			d.s.FailCheck(0, "0")
			d.press("enter").compareScreen("challenge-in-vain-" + string(lang))
			d.s.FixChecks()
			d.press("enter").compareScreen("challenge-solved-" + string(lang))
		}
	}
}

// The commands to type come after the last hint, and only when the learner asks for them.
func TestHintsComeOneByOne(t *testing.T) {
	d := newDriverOf(t, challengeExercise(), kit.Watch, kit.En, 80, 40, func(s *fake.Session) { s.LabView = view.View{} }).start()
	const cure = "SET city Paris"
	for _, told := range []string{"/i gives a hint", "Look at the door.", "Find the key."} {
		d.wantText(told)
		if strings.Contains(d.m.View(), cure) {
			t.Fatalf("the cure is told too early:\n%s", d.m.View())
		}
		d.press("/i")
	}
	d.wantText(cure)
	d.press("enter")
	d.wantText("55 of 100 points", "hints: 3")
	if a := d.rec.sums(); a.Points != 55 || a.Hints != 3 || a.Passed != 1 {
		t.Errorf("recorded %+v; want a.Points = 55, a.Hints = 3, a.Passed = 1", a)
	}
}

// The record has everything as soon as it happens, because the program may be killed before the learner leaves.
func TestAttemptsAreRecorded(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 40).start()
	want := state.Attempt{Lesson: d.m.LessonID(), Step: exercise().Steps[0].Name, Mode: "do"}
	wantLine := func(n int) {
		t.Helper()
		if len(d.rec.attempts) != n {
			t.Fatalf("recorded %+v, want %d lines", d.rec.attempts, n)
		}
		got := d.rec.attempts[n-1]
		if got.Seconds = 0; got != want {
			t.Errorf("recorded %+v, want %+v", got, want)
		}
	}
	wantLine(1)
	d.press("1")
	want.Guess = exercise().Steps[0].Question.Choices[0].Key
	wantLine(2)
	d.s.FailCheck(0, "not yet")
	want.Failed = 1
	d.press("enter")
	wantLine(3)
	d.press("enter")
	wantLine(4)
	d.s.FixChecks()
	d.press("/s", "s", "/q")
	if s := d.rec.sums(); s.Failed != 2 || s.Solved != 1 || s.Passed != 1 {
		t.Errorf("in all: %+v; want s.Failed = 2, s.Solved = 1, s.Passed = 1", s)
	}
}

// Hints and failed attempts still count after the step is restarted.
func TestResetKeepsPenalties(t *testing.T) {
	d := newDriverOf(t, challengeExercise(), kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.LabView = view.View{} }).start()
	d.press("/i", "/r", "enter", "enter")
	d.wantText("85 of 100 points")
}

// Who leaves a challenge after a hint and comes back still knows the hint.
func TestReopeningKeepsPenalties(t *testing.T) {
	d := newDriverOf(t, challengeExercise(), kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.LabView = view.View{} }).start()
	d.s.FailCheck(0, "closed")
	d.press("/i", "enter", "/q", "y")
	d.s.FixChecks()
	d.reopen(challengeExercise()).wantText("Look at the door.")
	d.press("enter")
	d.wantText("80 of 100 points", "hints: 1")
	if a := d.rec.sums(); a.Hints != 1 || a.Failed != 1 || a.Points != 80 {
		t.Errorf("recorded %+v; want a.Hints = 1, a.Failed = 1, a.Points = 80", a)
	}
}

// A command may begin with the key for hints.
func TestTypedCommandDoesNotRequestHint(t *testing.T) {
	d := newDriverOf(t, challengeExercise(), kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.LabView = view.View{} }).start()
	d.press("i", "n", "f").wantText("> inf")
	d.press("esc", "enter").wantText("100 of 100 points", "hints: 0")
	if s := d.rec.sums(); s.Hints != 0 {
		t.Errorf("recorded %+v, want s.Hints = 0", s)
	}
}

func TestFailedFixesCostPoints(t *testing.T) {
	d := newDriverOf(t, challengeExercise(), kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.LabView = view.View{} }).start()
	d.s.FailCheck(0, "closed")
	d.press("enter")
	d.s.FixChecks()
	d.press("enter")
	d.wantText("95 of 100 points")
}

// In Goal mode the learner sees the step's text and what will be checked. The last hint says what to type.
func TestGoalOnly(t *testing.T) {
	ex := challengeExercise()
	ex.Challenge = false
	for lang, want := range map[kit.Lang][]string{kit.En: {"Your goal:", "A replica copies"}, kit.Zh: {"你的目标：", "副本复制它的"}} {
		d := newDriverOf(t, ex, kit.Goal, lang, 80, 24, func(s *fake.Session) { s.LabView = view.View{} }).start()
		d.wantText(want[0], want[1], ex.Steps[0].Checks[0].Name.In(lang))
		golden.CompareScreen(t, "goal-"+string(lang), d.m.View(), 80, 24)
		for range 3 { // the lines to try, and two hints
			if strings.Contains(d.m.View(), "SET city Paris") {
				t.Fatalf("what to type is told too early:\n%s", d.m.View())
			}
			d.press("/i")
		}
		d.press("/i")
		d.wantText("SET city Paris")
		d.press("enter")
		if a := d.rec.attempts; a[0].Mode != "goal" || d.rec.sums().Hints != 4 {
			t.Errorf("recorded %+v; want a[0].Mode = %q, d.rec.sums().Hints = 4", a, "goal")
		}
	}
}
