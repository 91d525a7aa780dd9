package lesson_test

import (
	"context"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/page/lesson/fake"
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
		d := newDriver(t, kit.Do, kit.En, size[0], size[1]).start().press("2", "enter")
		result := d.startSlowCheck()
		d.wantText("… Waiting for: node-2 refuses the write with READONLY", "got: not yet")
		d.s.FakeClock.Pause()
		d.wantText("with READONLY — clock paused (t)")
		d.press("f", "k", "3")
		if calls := d.s.Calls(); calls[len(calls)-1] != "line kill node-3" {
			t.Errorf("no fault is possible: %v", calls)
		}
		d.s.SlowCheck <- struct{}{}
		d.run(d.m.Update(<-result))
		d.wantText("✓ All checks passed (2)")
	}
}

// After a failed check, the lab looks again on its own. The learner keeps the console and still gets to see the answer.
func TestTheStepTurnsGreenByItself(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2", "enter")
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
	d.press("c")
	d.run(d.m.Update(d.m.RecheckMsg()))
	d.wantText("✗ Waiting for")
	d.s.FixChecks()
	d.run(d.m.Update(d.m.RecheckMsg()))
	d.wantText("✓ All checks passed (2). Press enter to read on.", "[Console]", "[enter] read on")
	d.press("enter").wantText("[Step]", "What happened: an error", "step 1/3")
	d.press("enter").wantText("step 2/3")
	if got := d.rec.sums().Failed; got != 1 {
		t.Errorf("%d failed tries, want 1: the lab's own looks are none", got)
	}
}

// What the learner types may be all that was missing.
func TestACommandIsFollowedByTheChecks(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 140, 40).start().press("2", "enter")
	d.s.FailCheck(0, "no error yet")
	d.press("enter")
	d.s.FixChecks()
	d.press("c", "x", "enter").wantText("✓ All checks passed (2)")
}

// The lab's solution waits until the checks no longer use the session.
func TestSolvingEndsTheChecks(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2", "enter")
	result := d.startSlowCheck()
	d.s.SlowCheck = nil
	d.press("s")
	solved := firstOfBatch(d.m.Update(keyMsg("s")))
	d.m.DrainInbox()
	if strings.Contains(d.m.View(), "cancelled") {
		t.Errorf("the cancelled check counts for the solution:\n%s", d.m.View())
	}
	d.run(d.m.Update(solved))
	d.run(d.m.Update(<-result))
	d.wantText("✓ All checks passed (2)")
	d.wantCalls("start", "guess 1", "do", "check", "solve", "check")
}

// There is nothing to type before the lab has prepared the step, because that would count as a mistake.
func TestNothingToTypeBeforeTheStepBegins(t *testing.T) {
	ex := exercise()
	ex.Steps[0].Do = func(context.Context, *kit.Run) error { return nil }
	d := newDriverOf(t, ex, kit.Do, kit.En, 140, 40, func(s *fake.Session) { s.LabView = sampleView() }).start().readOn()
	d.s.BlockRunDo = make(chan struct{})
	cmd, result := d.m.Update(keyMsg("enter")), make(chan tea.Msg, 1)
	go func() { result <- firstOfBatch(cmd) }()
	if view := d.m.View(); strings.Contains(view, "SET city Paris") || strings.Contains(view, "Commands to try") {
		t.Errorf("there is something to type:\n%s\nwant it not to contain %q, it not to contain %q", view, "SET city Paris", "Commands to try")
	}
	close(d.s.BlockRunDo)
	d.run(d.m.Update(<-result))
	d.wantText("Your turn", "Type, with", "@node-2  SET city Paris")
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
	newDriver(t, kit.Watch, kit.En, 100, 32).start().wantText(about, "Try it.", "▸ 1. OK")
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.ProseByLang[kit.En] += "\n\nA text that is longer.\n\nLonger than its pane.\n\nMuch longer.\n\nReally.\n\nTruly."
	d.start().wantText(about, "The text goes on")
	for d.m.EnterReadsOn() {
		d.press("down")
	}
	d.wantText("▸ 1. OK", "Predict first: choose")
	d.press("down").wantText("▸ 2. an error")
	d.press("up").wantText("▸ 1. OK")
}

// A step's text may name a line before the question is answered. Nobody has to undo it: the line waits on the prompt.
func TestALineOfTheStepWaitsForItsTurn(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("c", "@node-2 set city Paris", "enter")
	d.wantText("> @node-2 set city Paris", "answer the question first")
	d.press("esc", "2", "enter", "c", "enter").wantText("> @node-2 set city Paris", "OK")
	for _, keys := range [][]string{{"c", "@lab kill node-1", "enter"}, {"f", "k", "1"}} {
		d = newSentinelDriver(t, kit.En, 80, 24, healthyView(), healthyEventLog).start().press(keys...)
		d.wantText("The lab types this. Press esc, then enter")
		if calls := d.s.Calls(); len(calls) != 1 {
			t.Errorf("the line was carried out: %v, want len(calls) = 1", calls)
		}
	}
	d.press("f", "p", "2")
	if calls := d.s.Calls(); calls[len(calls)-1] != "line pause node-2" {
		t.Errorf("another line was not: %v", calls)
	}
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
	d.press("c", "@node-2 SET city Paris", "enter").wantText("The lab is working")
	d.run(fault)
	d.wantCalls("start", "do")
	d.wantText(append(symptoms, "Your turn")...)
}

// The narrow column of a wide screen shows as much of the checks as a small screen does.
func TestFocusedChecksHaveRoom(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		d := newDriver(t, kit.Do, kit.En, size[0], size[1]).start().press("2", "enter")
		d.s.FailCheck(0, "sentinel-1: node-1, sentinel-2: node-1, sentinel-3: node-1")
		d.press("enter", "tab").wantText("the key exists nowhere", "The lab keeps checking,")
	}
}

func TestFailedCheckNamesOverload(t *testing.T) {
	for delay, isNamed := range map[time.Duration]bool{200 * time.Millisecond: false, 2 * time.Second: true} {
		d := newDriver(t, kit.Do, kit.En, 120, 40).start().press("2", "enter")
		d.s.Overload = lab.Overload{Delay: delay, FailureTimeout: 3 * time.Second}
		d.s.FailCheck(0, "node-2")
		if screen := d.press("enter").m.View(); strings.Contains(screen, "This machine was up to") != isNamed {
			t.Errorf("after a delay of %s, want the note: %v; got:\n%s", delay, isNamed, screen)
		}
	}
}
