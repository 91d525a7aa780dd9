package lesson_test

import (
	"os"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/testkit/golden"
)

func (d *driver) click(text string) {
	d.t.Helper()
	x, y := golden.Find(d.t, d.m.View(), text)
	d.run(d.m.Update(d.common.Theme.Locate(d.m.View, x, y)))
}

func (d *driver) mustShow(texts ...string) {
	d.t.Helper()
	for _, text := range texts {
		golden.Find(d.t, d.m.View(), text)
	}
}

func TestClickAnswersUnlessAMenuIsOpen(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 200, 60).start()
	d.press("/f").click("2. an error")
	d.press("esc").click("3. OK")
	if calls := strings.Join(d.s.Calls(), "; "); strings.Contains(calls, "guess 1") || !strings.Contains(calls, "guess 2") {
		t.Errorf("calls = %s, want only guess 2", calls)
	}
}

func TestInspectorShowsAFailover(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		p := newPlaygroundDriver(t, "sentinel", 0, map[string]int{})
		p.click("node-1")
		p.press("f", "k", "3").mustShow("No reply to INFO")
		p.press("esc")
		p.do("wait-failover")
		p.passTime(3 * time.Second)
		p.press("/o", "4").mustShow("+switch-master", "switches to the second node", "= node-1")
		p.press("2").mustShow("+ sentinel monitor", "- sentinel monitor", "  logfile")
		p.press("3").mustShow("sentinel_masters:1")
		p.press("4").mustShow("sentinel.conf")
	})
}

func TestInspectorEditsTheConfiguration(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		p := newPlaygroundDriver(t, "one-to-many", 0, map[string]int{})
		n, save := p.lab.MustNode("node-2"), func() { p.run(p.m.Update(tea.KeyMsg{Type: tea.KeyCtrlS})) }
		p.press("/o", "2", "e", "replica-priority 7", "esc").mustShow("Not saved yet")
		p.do("redis-cli -p node-2 CONFIG REWRITE")
		save()
		p.mustShow("changed while you were editing")
		if text, _ := os.ReadFile(n.ConfigFile()); strings.Contains(string(text), "priority 7") {
			t.Error("the first ctrl+s overwrote what Redis had written")
		}
		save()
		p.mustShow("Saved.", "  replica-priority 7")
		p.press("f", "r", "3").mustShow("slave_priority:7")
	})
}

type labOwner interface{ Lab() *lab.Lab }

// newFirstLessonDriver returns the first hands-on lesson, and the sessions that it has opened so far.
func newFirstLessonDriver(t *testing.T) (*driver, *[]labOwner) {
	t.Helper()
	var opened []labOwner
	d := newDriver(t, kit.Do, kit.En, 120, 40)
	visit := lesson.Visit{Lesson: exercises.BuildPath().Lessons[0]}
	d.m = lesson.New(d.common, visit, func(ex kit.Exercise) (lesson.Session, error) {
		s := session.NewRegistry().Open(ex, inproc.Sim(), kit.Do, kit.En)
		opened = append(opened, s)
		t.Cleanup(func() {
			d.m.CancelBackgroundWork()
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
		return s, nil
	}, d.rec)
	return d, &opened
}

func TestBareConfigNameCountsAsTheSuggestion(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		d, _ := newFirstLessonDriver(t)
		d.start().press("./redis-server redis.conf &", "enter").wantText("All checks passed")
	})
}

func TestFirstStartOfANode(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		d, _ := newFirstLessonDriver(t)
		if picture := text(d.start().m.Frame().Picture); strings.Count(picture, "not started") != 3 || strings.Contains(picture, "master") {
			t.Errorf("want three nodes that are not started, and no master:\n%s", picture)
		}
		const asked = "redis-server node-1/redis.conf"
		d.readOn().wantText(asked)
		d.press("./redis-server ./node-1/redis.conf # my own spelling", "enter")
		d.wantHidden(asked)
		if d.press("redis-server node-2/redis.conf", "enter"); strings.Contains(d.m.View(), "SPLIT BRAIN") {
			t.Errorf("two unrelated masters count as a split brain:\n%s", d.m.View())
		}
	})
}

func TestSolutionStartsFromANewLab(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		d, opened := newFirstLessonDriver(t)
		d.start().press("redis-server node-2/redis.conf", "enter", "/s", "s").wantText("All checks passed")
		if len(*opened) != 2 || (*opened)[0].Lab().MustNode("node-2").State() == view.StateUp {
			t.Error("the solution ran on top of the learner's attempt, want a new lab")
		}
	})
}
