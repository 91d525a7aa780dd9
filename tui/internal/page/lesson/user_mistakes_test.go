package lesson_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson/fake"
)

// If a step can no longer succeed, the page says so at once. Enter restores the step's beginning and keeps the
// prediction.
func TestUnsolvableStepIsReset(t *testing.T) {
	for _, size := range sizes {
		for _, lang := range kit.Langs() {
			d := newDriver(t, kit.Do, lang, size[0], size[1]).start().press("2")
			d.s.StepTrouble = kit.Trouble{Lost: kit.T("nobody takes over", "没有节点接管")}
			d.refreshView().compareScreen("lost-" + string(lang))
			d.s.StepTrouble = kit.Trouble{}
			d.press("enter", "enter")
			d.wantText(map[kit.Lang]string{kit.En: "Type: ", kit.Zh: "请输入："}[lang])
			d.wantCalls("start", "guess 1", "do", "close", "start", "guess 1", "do")
		}
	}
}

// refreshView makes the page take a new view.
func (d *driver) refreshView() *driver { return d.press("PING", "enter") }

// If a node was killed between steps, the next step says so, and enter restores its beginning.
func TestChangesBetweenStepsAreUndone(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "enter")
	d.s.StepTrouble = kit.Trouble{Changed: []kit.Change{{Node: "node-3", State: view.StateKilled}}, Faults: []string{"cut node-1 node-2"}}
	d.press("enter").wantText("node-3 killed, cut node-1 node-2", "[enter] reset this step")
	d.s.StepTrouble = kit.Trouble{}
	d.press("enter").wantText("Your own keys and changes are lost")
	d.press("enter").wantText("step 2/3", "[enter] run step")
	if calls := d.s.Calls(); !slices.Contains(calls, "skip to 1") {
		t.Errorf("calls %v, want it to contain %q", calls, "skip to 1")
	}
}

// The learner's own attempts may prevent the solution. Then the lab restarts the step once and solves that.
func TestSolvingAfterAWrongTry(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24)
	d.s.SolveErrs = []error{errors.New("slot 5 is not node-1's")}
	d.start().press("2", "/s", "s").wantText("All checks passed")
	d.wantCalls("start", "guess 1", "do", "solve", "close", "start", "guess 1", "do", "solve", "check")
	d = newDriver(t, kit.Do, kit.En, 80, 24)
	d.s.SolveErrs = []error{errors.New("no"), errors.New("never")}
	d.start().press("2", "/s", "s").wantText("never")
}

func TestALetterAloneDoesNotSolve(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2")
	d.press("s", "enter").wantText("Did you mean /s")
	d.press("/s", "enter")
	if slices.Contains(d.s.Calls(), "solve") {
		t.Fatal("s and enter, as in a line that is typed, solve the step")
	}
	d.press("/s", "s").wantText("All checks passed")
}

func TestCtrlC(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "enter", "x", "y")
	d.run(d.m.Interrupt())
	if strings.Contains(d.m.View(), "> xy") || d.s.CloseCount() != 0 {
		t.Error("the line is not cleared, or more was")
	}
	d.press("esc")
	d.run(d.m.Interrupt())
	d.wantText("Leave?")
	d.run(d.m.Interrupt())
	if len(d.sentToRoot) != 1 || d.sentToRoot[0] != (page.Quit{}) {
		t.Errorf("asked a second time it sent %#v; want only page.Quit", d.sentToRoot)
	}
}

func TestAHiddenQuestionIsNotAnswered(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start().press("/e", "1")
	if calls := d.s.Calls(); len(calls) != 1 {
		t.Fatalf("calls %v, want len(calls) = 1", calls)
	}
	d.wantText("3. OK, but only the replica has it")
	d.press("1")
	if calls := d.s.Calls(); !slices.Contains(calls, "guess 0") {
		t.Errorf("calls %v, want it to contain %q", calls, "guess 0")
	}
}

// Letters go to the prompt, so the advice on how to undo a change includes the slash.
func TestHelpForChangesFitsTheConsole(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start().press("2")
	d.s.StepTrouble = kit.Trouble{Changed: []kit.Change{{Node: "node-3", State: view.StateKilled}}}
	d.refreshView().wantText("✗ Undo this with /f, or reset the step with /r: node-3 killed")
}

// The status line mentions the lab's ports only once. After a reset, the learner needs to know how to go on.
func TestTakenPortsAreReportedOnce(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24)
	d.s.BusyPorts = []int{9001, 9002, 9003, 19001, 19002, 19003}
	d.start().wantText("taken: 9001 9002 9003 19001 19002 19003")
	d.press("/r", "enter").wantText("predict first")
}

// In a container, a line for the learner's own shell comes with the way to run it.
func TestContainerNote(t *testing.T) {
	for _, c := range []struct {
		container, prose string
		want             bool
	}{
		{"0123456789ab", "Try `redis-cli -c -p 10212 GET foo`.", true},
		{"0123456789ab", "Try `redis-cli --cluster check 127.0.0.1:10212`.", true},
		{"0123456789ab", "`redis-cli -c` follows `MOVED` to port 10212.", false},
		{"", "Try `redis-cli -c -p 10212 GET foo`.", false},
	} {
		d := newDriver(t, kit.Watch, kit.En, 200, 60)
		d.common.Container, d.s.ProseByLang = c.container, map[kit.Lang]string{kit.En: c.prose}
		screen := d.start().m.View()
		if got := strings.Contains(screen, "The nodes are inside a container."); got != c.want {
			t.Errorf("container %q, %s: a note is shown: %v, want %v", c.container, c.prose, got, c.want)
		}
		if got := strings.Contains(screen, "docker exec -it "+c.container+" redis-cli -p PORT"); got != (c.container != "") {
			t.Errorf("container %q: the console shows docker exec: %v", c.container, got)
		}
	}
	ex := exercise()
	ex.Steps[0].Question.Explain = kit.T("Try `redis-cli -p 10215 GET foo`.", "")
	d := newDriverOf(t, ex, kit.Watch, kit.En, 200, 60, func(s *fake.Session) {
		s.LabView, s.Answers = sampleView(), map[string]*kit.Outcome{"refused": {Guess: 0, Correct: 1}}
	})
	d.common.Container = "0123456789ab"
	d.start().press("2", "enter").wantText("The nodes are inside a container.")
}

// While the lab works, the footer shows the keys that matter then.
func TestKeysOfTheConsoleWhileTheLabIsAtWork(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 140, 40).start()
	d.s.BlockRunDo = make(chan struct{})
	d.m.Update(keyMsg("2"))
	d.wantText("The lab is working", "esc cancel")
	close(d.s.BlockRunDo)
}
