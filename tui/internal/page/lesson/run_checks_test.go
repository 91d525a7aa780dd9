package lesson_test

import (
	"context"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/page/lesson/fake"
)

// startSlowCheck makes the next check wait, presses enter, and returns when the page knows what the check waits for. The result arrives on the
// channel.
func (d *driver) startSlowCheck() chan tea.Msg {
	d.t.Helper()
	d.s.SlowCheck = make(chan struct{})
	cmd, result := d.m.Update(keyMsg("enter")), make(chan tea.Msg, 1)
	go func() { result <- cmd() }()
	<-d.s.SlowCheck
	d.m.DrainInbox()
	return result
}

// A check may wait for a failover. The page says at once what is missing, and the learner can go on.
func TestChecksWaitInTheBackground(t *testing.T) {
	for _, size := range sizes {
		d := newDriver(t, kit.Do, kit.En, size[0], size[1]).start().press("2")
		result := d.startSlowCheck()
		d.wantText("… Waiting for: node-2 refuses the write with READONLY", "got: not yet")
		d.s.LabClock.Pause()
		d.wantText("— clock paused (/t)")
		d.press("/f", "k", "3")
		if calls := d.s.Calls(); calls[len(calls)-1] != "line kill node-3" {
			t.Errorf("no fault is possible: %v", calls)
		}
		d.s.SlowCheck <- struct{}{}
		d.run(d.m.Update(<-result))
		d.wantText("✓ All checks passed")
	}
}

// After a failed check, the lab looks again on its own. The learner still gets to see the answer.
func TestTheStepTurnsGreenByItself(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2")
	d.s.FailCheck(0, "no error yet")
	waits := 0
	d.common.WrapWaitingCmd = func(c tea.Cmd) tea.Cmd {
		if c != nil {
			waits++
		}
		return nil
	}
	d.press("enter").wantText("✗ Waiting for: node-2 refuses", "got: no error yet", "SET city Paris")
	if waits != 1 {
		t.Errorf("%d commands wait for the next look, want 1", waits)
	}
	d.run(d.m.Update(d.m.RecheckMsg()))
	d.wantText("✗ Waiting for")
	d.s.FixChecks()
	d.run(d.m.Update(d.m.RecheckMsg()))
	d.wantText("✓ All checks passed", "The answer: an error", "step 1/3")
	d.press("enter").wantText("step 2/3")
	if got := d.rec.sums().Failed; got != 1 {
		t.Errorf("%d failed tries, want 1: the lab's own looks are none", got)
	}
}

// What the learner types may be all that was missing.
func TestACommandIsFollowedByTheChecks(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 140, 40).start().press("2")
	d.s.FailCheck(0, "no error yet")
	d.press("enter")
	d.s.FixChecks()
	d.press("x", "enter").wantText("✓ All checks passed")
}

// The lab's solution waits until the checks no longer use the session.
func TestSolvingEndsTheChecks(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2")
	result := d.startSlowCheck()
	d.s.SlowCheck = nil
	d.press("/s")
	solved := firstOfBatch(d.m.Update(keyMsg("s")))
	d.m.DrainInbox()
	if strings.Contains(d.m.View(), "cancelled") {
		t.Errorf("the cancelled check counts for the solution:\n%s", d.m.View())
	}
	d.run(d.m.Update(solved))
	d.run(d.m.Update(<-result))
	d.wantText("✓ All checks passed")
	d.wantCalls("start", "guess 1", "do", "check", "solve", "check")
}

// There is nothing to type before the lab has prepared the step, because that would count as a mistake.
func TestNothingToTypeBeforeTheStepBegins(t *testing.T) {
	ex := exercise()
	ex.Steps[0].Do = func(context.Context, *kit.Run) error { return nil }
	d := newDriverOf(t, ex, kit.Do, kit.En, 140, 40, func(s *fake.Session) { s.LabView = sampleView() }).start().readOn()
	d.s.BlockRunDo = make(chan struct{})
	cmd, result := d.m.Update(keyMsg("1")), make(chan tea.Msg, 1)
	go func() { result <- firstOfBatch(cmd) }()
	d.wantHidden("@node-2", "Type:", "with tab")
	close(d.s.BlockRunDo)
	d.run(d.m.Update(<-result))
	d.wantText("Type: @node-2 SET city Paris", "tab fills it in")
}

// firstOfBatch returns the first message of a command that may be a batch.
func firstOfBatch(cmd tea.Cmd) tea.Msg {
	msg := cmd()
	if all, ok := msg.(tea.BatchMsg); ok {
		for _, c := range all {
			if c != nil {
				return firstOfBatch(c)
			}
		}
	}
	return msg
}

// A lesson opens with what it is about. The arrows scroll to the question, and then choose.
func TestTheIntroductionComesFirst(t *testing.T) {
	const about = "Writes go to the master; what happens"
	newDriver(t, kit.Watch, kit.En, 100, 32).start().wantText(about, "Try it.", "1. OK")
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.ProseByLang[kit.En] += longProse
	d.start().wantText(about, "press enter to read on")
	for i := 0; i < 40 && !strings.Contains(d.m.View(), "predict first"); i++ {
		d.press("down")
	}
	d.press("down").wantText("▸ 1. OK", "[enter] answer")
	d.press("down").wantText("▸ 2. an error")
	d.press("up").wantText("▸ 1. OK")
	d.press("enter").wantCalls("start", "guess 0", "do")
}

// A step's text may name a line before the question is answered. The line waits for the answer and the set-up.
func TestALineOfTheStepWaitsForItsTurn(t *testing.T) {
	ex := exercise()
	ex.Steps[0].Commands = []kit.Cmd{kit.AtLab("kill node-1")}
	start := func() *driver {
		return newDriverOf(t, ex, kit.Watch, kit.En, 80, 24, func(s *fake.Session) { s.LabView = sampleView() }).start()
	}
	for _, keys := range [][]string{{"@lab kill node-1", "enter"}, {"kill node-1", "enter"}, {"/f", "k", "1"}} {
		d := start().press(keys...)
		d.wantText("kill node-1” will run once you have answered")
		setup := d.m.Update(keyMsg("2"))
		d.run(d.m.RequestView())
		d.wantCalls("start", "guess 1")
		d.run(setup)
		d.wantCalls("start", "guess 1", "do", "line kill node-1", "check")

		start().press(keys...).press("esc", "2").wantCalls("start", "guess 1", "do")
	}
	start().press("/f", "p", "2").wantCalls("start", "line pause node-2")

	d := newDriver(t, kit.Do, kit.En, 80, 40).start()
	d.press("@node-2 set city Paris", "enter").wantHidden("node-2> set")
	d.press("2").wantText("node-2> set city Paris", "All checks passed")
}

// A challenge does its damage without a key. It names the symptoms only afterwards, so that they match the picture.
func TestAChallengeBeginsByItself(t *testing.T) {
	ex := challengeExercise()
	ex.Steps[0].Do = func(context.Context, *kit.Run) error { return nil }
	symptoms := []string{"Writes go to the master", "A replica copies"}
	d := newDriverOf(t, ex, kit.Do, kit.En, 140, 40, func(s *fake.Session) { s.LabView = sampleView() })
	fault := d.m.Update(firstOfBatch(d.m.Init()))
	d.wantText("The lab breaks something first.")
	for _, text := range symptoms {
		if view := d.m.View(); strings.Contains(view, text) {
			t.Errorf("the symptoms come before the damage:\n%s", view)
		}
	}
	d.press("PING", "enter").wantHidden("> PING")
	d.run(fault)
	d.wantCalls("start", "do")
	d.wantText(append(symptoms, "/i gives a hint", "> PING")...)
}

// A failed check shows all that it saw. The other checks are one action away.
func TestFailedChecksHaveRoom(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		d := newDriver(t, kit.Do, kit.En, size[0], size[1]).start().press("2")
		d.s.FailCheck(0, "sentinel-1: node-1, sentinel-2: node-1, sentinel-3: node-1")
		d.press("enter").wantText("with READONLY", "sentinel-3: node-1", "The lab keeps checking.")
		d.press("/a").wantText("the key exists nowhere")
	}
}

func TestFailedCheckNamesOverload(t *testing.T) {
	for delay, isNamed := range map[time.Duration]bool{200 * time.Millisecond: false, 2 * time.Second: true} {
		d := newDriver(t, kit.Do, kit.En, 120, 40).start().press("2")
		d.s.Overload = view.Overload{Delay: delay, FailureTimeout: 3 * time.Second}
		d.s.FailCheck(0, "node-2")
		if screen := d.press("enter").m.View(); strings.Contains(screen, "This machine was up to") != isNamed {
			t.Errorf("after a delay of %s, want the note: %v; got:\n%s", delay, isNamed, screen)
		}
	}
}
