package lesson_test

import (
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/testkit/golden"
)

// resizer uses a real playground at 80x24. Unlike a playgroundDriver, it can rewind.
type resizer struct {
	*driver
	session *session.Session
}

func newResizer(t *testing.T, kind string) *resizer {
	topology, err := lab.ParseTopology(play.WithShortTimeout(kind))
	if err != nil {
		t.Fatal(err)
	}
	c, reg := page.NewCommon(golden.PlainTheme(), kit.En), session.NewRegistry()
	c.SetSize(80, 24)
	c.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
	r := &resizer{driver: &driver{t: t, common: c, rec: &recorder{}}}
	open := func(ex kit.Exercise) (lesson.Session, error) {
		r.session = reg.Open(ex, inproc.Sim(), kit.Do, kit.En)
		return r.session, nil
	}
	r.m = lesson.New(c, lesson.Visit{Lesson: play.On(topology, lab.Scenario{})}, open, r.rec)
	t.Cleanup(func() {
		r.m.CancelBackgroundWork()
		if err := reg.CloseAll(); err != nil {
			t.Error(err)
		}
	})
	r.start()
	return r
}

// look lets some seconds pass, and returns the findings of the last one.
func (r *resizer) look(seconds int) (findings []string) {
	for range seconds {
		time.Sleep(time.Second)
		r.run(r.m.RequestView())
		r.m.SkipReplay()
		findings = nil
		for _, c := range r.session.Diagnose(r.t.Context()) {
			findings = append(findings, c.Summary.En)
		}
	}
	return findings
}

// wantHealthy checks the number of nodes, and that no finding appears and no write is missing.
func (r *resizer) wantHealthy(nodes int) {
	r.t.Helper()
	for range 4 {
		if findings := r.look(1); findings != nil {
			r.t.Errorf("findings = %q, want none", findings)
		}
	}
	l := r.session.Lab()
	if w := l.CountWrites(r.t.Context()); len(l.Nodes()) != nodes || w.Lost > 0 || w.Err != nil {
		r.t.Fatalf("%d nodes and writes %+v, want %d nodes and no loss:\n%s", len(l.Nodes()), w, nodes, r.m.View())
	}
}

func TestMenuGrowsAndShrinksACluster(t *testing.T) {
	testset.All.Only(t)
	var done lab.Scenario
	inproc.Bubble(t, func(t *testing.T) {
		r := newResizer(t, "cluster")
		r.press("/f", "n", "m").wantText("node-7 has no slots yet", "redis-cli --cluster add-node node-7 node-1")
		r.press("n")
		r.wantHealthy(7)
		r.press("/f", "n", "r", "4").wantText("node-7 has no slots yet")
		r.press("1")
		r.wantHealthy(8)
		r.press("/f", "k", "7")
		r.look(15)
		r.press("/f", "n", "x", "7")
		r.wantHealthy(7)
		r.press("/f", "n", "x", "7")
		r.wantHealthy(6)
		done = r.session.Scenario()

		r.press("/r").wantText("2 before remove-node node-8")
		r.press("2")
		r.wantHealthy(7)
		if owner, err := r.session.Lab().FindOwner(t.Context(), 0); err != nil || owner.ID() != "node-8" {
			t.Errorf("after the rewind, the master of slot 0 = %v, %v; want node-8", owner, err)
		}
	})

	saved, err := lab.ParseScenario(done.String() + "expect no lost writes\n")
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := saved.Topology() // ParseScenario has checked it
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		if err := saved.Play(t.Context(), l); err != nil || len(l.Nodes()) != 6 {
			t.Errorf("Play = %v with %d nodes, want 6:\n%s", err, len(l.Nodes()), saved)
		}
	})
}

func TestMenuAddsAndRemovesSentinelsAndReplicas(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := newResizer(t, "sentinel")
		r.press("/f", "n").wantHidden("add a master")
		r.press("s").wantText("sentinel-4 runs at")
		r.wantHealthy(7)
		r.press("/f", "n", "r")
		r.wantHealthy(8)
		r.press("/f", "n", "x", "4")
		r.wantHealthy(7)
		r.press("/f", "n", "x", "2")
		r.wantHealthy(6)
	})
}
