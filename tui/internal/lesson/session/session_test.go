package session_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
)

func lessonOn(topology lab.Topology, needs ...backend.Capability) kit.Exercise {
	return kit.Exercise{ID: "test/lesson", Topology: func() lab.Topology { return topology }, Needs: needs, Steps: []kit.Step{{Name: "one"}}}
}

// openSession uses real Redis in make test-all, and our own nodes otherwise.
func openSession(t *testing.T, reg *session.Registry, ex kit.Exercise) *session.Session {
	t.Helper()
	if !testset.Full() {
		return reg.Open(ex, inproc.New(), kit.Watch, kit.En)
	}
	b, err := proc.Redis()
	testset.Uses(t, "redis-server", err)
	return reg.Open(ex, b, kit.Watch, kit.En)
}

// A complete session on real nodes: the view, commands and the console. After CloseAll nothing is
// left.
func TestSessionOnRealNodes(t *testing.T) {
	reg := session.NewRegistry()
	reg.ScenarioDir = t.TempDir()
	topology, err := lab.ParseTopology("one-to-one")
	if err != nil {
		t.Fatal(err)
	}
	s := openSession(t, reg, lessonOn(topology))
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := s.Start(ctx); err != nil {
		t.Fatal(err)
	}
	v := s.View(ctx)
	if len(v.Nodes) != 2 || v.Nodes[1].MasterID != "node-1" || v.Nodes[1].LinkStatus != "up" {
		t.Errorf("picture %+v; want len(v.Nodes) = 2, v.Nodes[1].MasterID = %q, v.Nodes[1].LinkStatus = %q", v, "node-1", "up")
	}
	addr := v.Nodes[0].Addr
	conn, err := s.Dial(ctx, addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if _, err := fmt.Fprint(conn, "PING\r\n"); err != nil {
		t.Fatal(err)
	}
	if got, err := bufio.NewReader(conn).ReadString('\n'); got != "+PONG\r\n" {
		t.Errorf("PING gave %q, %v, want %q", got, err, "+PONG\r\n")
	}
	for _, line := range []string{"delay node-1 node-2 10ms", "cut-one-way node-2 node-1", "heal node-2 node-1", "heal", "pause node-1", "resume node-1"} {
		if out, err := s.RunLabCommand(ctx, line); out != "OK" || err != nil {
			t.Errorf("%s: %q, %v; want out = %q, no error", line, out, err, "OK")
		}
	}
	for _, line := range []string{"delay node-1 node-2 soon", "cut node-1 nobody", "explode node-1"} {
		if _, err := s.RunLabCommand(ctx, line); err == nil {
			t.Errorf("%s: no error", line)
		}
	}
	for _, want := range []string{"playground-1.txt", "playground-2.txt"} {
		if name, err := s.SaveScenario(); name != want || err != nil {
			t.Errorf("kept as %q, %v; want name = %v, no error", name, err, want)
		}
		if text, err := os.ReadFile(filepath.Join(reg.ScenarioDir, want)); err != nil || !strings.Contains(string(text), "pause node-1") {
			t.Errorf("got %q, %v; want no error, string(text) to contain %q", text, err, "pause node-1")
		}
	}
	if err := reg.CloseAll(); err != nil {
		t.Error(err)
	}
	if _, err := s.Dial(ctx, addr); err == nil {
		t.Error("the node can still be reached after CloseAll")
	}
	if err := s.Close(); err != nil {
		t.Errorf("a second close: %v", err)
	}
}

// CloseAll also closes a lab that is still starting, and only returns when the lab is gone.
func TestCloseWhileStarting(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	reg := session.NewRegistry()
	s := openSession(t, reg, lessonOn(lab.OneToMany(3)))
	ended := make(chan error, 1)
	go func() { ended <- s.Start(t.Context()) }()
	for files := 0; files == 0; { // the lab creates its folder first
		left, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		files = len(left)
	}
	if err := reg.CloseAll(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v; want no error, left empty", left, err)
	}
	if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
		t.Errorf("Start = %v, want nil or context.Canceled", err)
	}
	if err := s.Start(t.Context()); !errors.Is(err, context.Canceled) {
		t.Errorf("a start after the end: %v, want %v", err, context.Canceled)
	}
}

func TestSkippedLessonLeavesNothing(t *testing.T) {
	reg := session.NewRegistry()
	s := openSession(t, reg, lessonOn(lab.Single(), backend.CanSim))
	err := s.Start(context.Background())
	if err == nil || !strings.Contains(err.Error(), "needs [sim]") {
		t.Errorf("start: %v; want an error containing %q", err, "needs [sim]")
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if reg.Len() != 0 {
		t.Errorf("%d sessions are still open", reg.Len())
	}
}

func TestSaveOnClose(t *testing.T) {
	reg := session.NewRegistry()
	s := reg.Open(lessonOn(lab.Single()), inproc.New(), kit.Do, kit.En)
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	full := errors.New("full")
	var states []view.NodeState
	s.SaveOnClose(func() error {
		states = append(states, s.Lab().Nodes()[0].State())
		return full
	})
	for _, err := range []error{reg.SaveAll(), reg.CloseAll()} {
		if !errors.Is(err, full) {
			t.Errorf("error = %v, want %v", err, full)
		}
	}
	if !slices.Equal(states, []view.NodeState{view.StateUp}) {
		t.Errorf("states at the saves = %v, want one save while the node is up", states)
	}
	if s.SaveOnClose(nil) {
		t.Error("SaveOnClose after Close = true, want false")
	}
}
