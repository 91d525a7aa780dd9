package coding

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/practice"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/workspace"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

// fakeWorkspace has one file, which is either solved or not.
type fakeWorkspace struct {
	isSolved  bool
	passed    []string
	recording view.Recording
	isOld     bool
}

func (w *fakeWorkspace) Path(ex practice.Exercise) string { return "/practice/" + ex.File }
func (w *fakeWorkspace) Passed() []string                 { return w.passed }

func (w *fakeWorkspace) Stamp() string {
	if w.isSolved {
		return "solved"
	}
	return "starter"
}

func (w *fakeWorkspace) Run(_ context.Context, ex practice.Exercise) (workspace.Attempt, error) {
	if w.isSolved && ex.ID == "deadline" {
		w.passed = append(w.passed, ex.ID)
		return workspace.Attempt{Outcome: workspace.Passed}, nil
	}
	return workspace.Attempt{Output: []string{ex.Test + ": wrong\x1b[2J", " +0.000 s  ▶ node-1 paused"}}, nil
}

func (w *fakeWorkspace) Record(context.Context, practice.Exercise, workspace.Attempt) (view.Recording, error) {
	return w.recording, nil
}

func (w *fakeWorkspace) Edition() practice.Edition {
	if w.isOld {
		return practice.First
	}
	return practice.Latest
}

func (w *fakeWorkspace) Upgrade(context.Context) (workspace.Upgraded, error) {
	w.isOld, w.passed = false, nil
	return workspace.Upgraded{Backup: "/practice/_edition1", Reopened: []string{"01_pipeline.go"}}, nil
}

type screen struct {
	*Model
	t *testing.T
}

func openScreen(t *testing.T, lang say.Lang, w Workspace, err error) screen {
	c := page.NewCommon(golden.PlainTheme(), lang)
	c.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	s := screen{New(c, func(context.Context) (Workspace, error) { return w, err }, ""), t}
	t.Cleanup(s.CancelBackgroundWork)
	s.finish(s.Init())
	return s
}

// finish runs a command, and all that follow from it.
func (s screen) finish(cmd tea.Cmd) {
	for cmd != nil {
		cmd = s.Update(cmd())
	}
}

func (s screen) press(keys ...string) {
	for _, key := range widget.Press(keys...) {
		s.finish(s.HandleKey(key))
	}
}

func (s screen) want(texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.View(), text) {
			s.t.Errorf("the screen lacks %q:\n%s", text, s.View())
		}
	}
}

func TestSavingRerunsTheTest(t *testing.T) {
	w := &fakeWorkspace{passed: []string{"pipeline", "retry"}}
	s := openScreen(t, say.En, w, nil)
	golden.CompareScreen(t, "failed-80x24", s.View(), 80, 24)

	s.press("h")
	s.want("1/2 By default")
	s.press("h", "h")
	s.want("2/2 Look at", "redislab trouble/no-answer")

	w.isSolved = true
	s.finish(s.Update(tickMsg{s.Model}))
	golden.CompareScreen(t, "passed-80x24", s.View(), 80, 24)

	s.press("enter")
	s.want("4. A leaked connection", "TestLeak: wrong")
}

func TestSolutionSaysThatItNeedsTheUpgrade(t *testing.T) {
	for _, isOld := range []bool{true, false} {
		s := openScreen(t, say.En, &fakeWorkspace{isOld: isOld}, nil)
		for number := 1; number <= 11; number++ {
			s.press("s")
			got, want := strings.Contains(s.View(), "needs the upgrade"), isOld && number == 11
			if got != want {
				t.Errorf("warns = %v, want %v:\n%s", got, want, s.View())
			}
			s.press("→")
		}
	}
}

func TestUpgradeNeedsConsent(t *testing.T) {
	w := &fakeWorkspace{isOld: true, passed: []string{"pipeline"}}
	s := openScreen(t, say.En, w, nil)
	s.press("u", "q", "enter")
	s.want("1/21 passed", "press u.", "TestDeadline: wrong")

	s.press("u")
	s.want("Your code stays", "[enter] upgrade")
	upgrade := s.HandleKey(widget.Press("enter")[0])
	w.isSolved = true // neither changed files nor keys interrupt it
	s.finish(s.Update(tickMsg{s.Model}))
	s.press("→")
	s.finish(upgrade)
	s.want(" 0/2", "_edition1", "not the new ones")

	s.press("enter")
	s.want("TestPipeline: wrong")
	s.press("u")
	s.want("[enter] result")
}

func TestPassShowsPrintsAndCoverage(t *testing.T) {
	s := openScreen(t, say.En, new(fakeWorkspace), nil)
	s.attempt = &workspace.Attempt{
		Outcome: workspace.Passed, IsUnswept: true, Output: []string{"not swept: real Redis"}, Prints: []string{"n=1"},
	}
	s.want("✓ passed, but not swept", "not swept: real Redis", "n=1")
}

func TestResultOfACancelledRunIsDropped(t *testing.T) {
	s := openScreen(t, say.En, new(fakeWorkspace), nil)
	late := s.HandleKey(widget.Press("→")[0])
	s.press("→")
	s.finish(late)
	s.want("3. A retried write", "TestRetry: wrong")
}

func TestEveryTaskLeavesRoomForTheStory(t *testing.T) {
	for _, lang := range []say.Lang{say.En, say.Zh} {
		s := openScreen(t, lang, new(fakeWorkspace), nil)
		for _, ex := range practice.Exercises() {
			if top := s.layOut(); len(top) > 5 {
				t.Errorf("%s takes %d lines above the result, want at most 5:\n%s", ex.ID, len(top), s.View())
			}
			s.press("→")
		}
	}
}

func TestOpeningErrorIsShown(t *testing.T) {
	s := openScreen(t, say.En, nil, errors.New("install Go"))
	s.press("h", "s", "p", "→", "↓")
	s.want("install Go", "try again")
}

func recordFailover(t *testing.T) (recording view.Recording) {
	file := filepath.Join(t.TempDir(), "run.json")
	t.Setenv("REDISLAB_RECORD", file)
	inproc.Simulate(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1000")), func(t *testing.T, l *lab.Lab) {
		old := l.Master(t)
		if err := errors.Join(old.Client().Incr(t.Context(), "visits").Err(), old.Kill()); err != nil {
			t.Fatal(err)
		}
		if _, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr()); err != nil {
			t.Fatal(err)
		}
		old.Client().Incr(t.Context(), "visits")
	})
	text, err := os.ReadFile(file)
	if err := errors.Join(err, json.Unmarshal(text, &recording)); err != nil {
		t.Fatal(err)
	}
	return recording
}

func TestReplayShowsTheElection(t *testing.T) {
	s := openScreen(t, say.En, &fakeWorkspace{recording: recordFailover(t)}, nil)
	s.press("p", "→")
	s.want("INCR visits → node-1: 1", "[client] ────▶ node-1", "resume")

	s.press("enter")
	for range ticksPerLine * len(s.replay.beats) {
		s.Update(tickMsg{s.Model})
	}
	s.want("✗ killed", "✓promotion", "connect → node-1: connection refused", "play again")

	s.press("q")
	s.want("TestPipeline: wrong")
}
