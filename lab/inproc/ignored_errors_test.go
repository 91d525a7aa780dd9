package inproc_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

// ignoringCases has, for each exported method that can cause a fault, a call that ignores its error. Each stands on the
// line of its here. node-2 is dead, and sentinel-1 keeps no data.
func ignoringCases(t *testing.T, l *lab.Lab, here func()) map[string]func() {
	ctx, dead, up, sentinel := t.Context(), l.Node("node-2"), l.Node("node-1"), l.Node("sentinel-1")
	gone, ended := l.Node("node-3"), canceled(ctx)
	script := lab.Scenario{Lines: []commands.TypedLine{{Line: "kill node-9"}}}
	return map[string]func(){
		"Node.Kill":       func() { here(); dead.Kill() },
		"Node.Stop":       func() { here(); dead.Stop(ctx) },
		"Node.Pause":      func() { here(); dead.Pause() },
		"Node.Resume":     func() { here(); dead.Resume() },
		"Node.Restart":    func() { here(); gone.Restart(ctx) },
		"Node.Repair":     func() { here(); gone.Repair(ctx) },
		"Node.PowerOn":    func() { here(); gone.PowerOn(ctx) },
		"Node.FillDisk":   func() { here(); sentinel.FillDisk() },
		"Node.SlowDisk":   func() { here(); up.SlowDisk(0) },
		"Node.FillMemory": func() { here(); sentinel.FillMemory(ctx) },
		"Node.Wipe":       func() { here(); up.Wipe() },
		"Node.SetError":   func() { here(); up.SetError("two\nlines") },
		"Node.PowerOff": func() {
			testkit.Must(t, dead.PowerOff())
			func() { here(); dead.PowerOff() }()
		},
		"Node.NewIP": func() {
			testkit.Must(t, os.WriteFile(dead.ConfigFile(), []byte("no-such-directive 1"), 0o600))
			func() { here(); dead.NewIP(ctx) }()
		},

		"Lab.Cut":           func() { here(); l.Cut("node-1", "node-9") },
		"Lab.Isolate":       func() { here(); l.Isolate("node-9") },
		"Lab.Delay":         func() { here(); l.Delay("node-1", "node-9", time.Second) },
		"Lab.Drop":          func() { here(); l.Drop("node-1", "node-9", 0.5) },
		"Lab.Bandwidth":     func() { here(); l.Bandwidth("node-1", "node-9", 1024) },
		"Lab.Partition":     func() { here(); l.Partition([]string{"node-1"}) },
		"Lab.HealLink":      func() { here(); l.HealLink("node-1", "node-9") },
		"Lab.Answer":        func() { here(); l.Answer("node-1", lab.Answer{}) },
		"Lab.Advance":       func() { here(); l.Advance(-time.Hour) },
		"Lab.SetTime":       func() { here(); l.SetTime(time.Unix(0, 0)) },
		"Lab.Handle":        func() { here(); l.Handle("GET", nil) },
		"Lab.Do":            func() { here(); l.Do(ctx, "kill node-2") },
		"Lab.Exec":          func() { here(); l.Exec(ctx, "wipe node-1") },
		"Lab.AddNode":       func() { here(); l.AddNode(ctx, up.Spec()) },
		"Lab.RemoveNode":    func() { here(); l.RemoveNode(ctx, "node-9") },
		"Lab.CreateCluster": func() { here(); l.CreateCluster(ctx) },
		"Lab.MoveSlots":     func() { here(); l.MoveSlots(ctx, lab.Move{To: "node-1"}) },
		"Lab.OpenSlot":      func() { here(); l.OpenSlot(ctx, 1, "node-1") },
		"Lab.Reset":         func() { here(); l.Reset(ended) },
		"Scenario.Play":     func() { here(); script.Play(ctx, l) },

		"a part's fault":   func() { here(); l.Parts().Faults.Kill(ctx, dead.Part()) },
		"a part's command": func() { here(); l.Parts().Commands.Do(ctx, "kill node-9") },
	}
}

func canceled(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	cancel()
	return ctx
}

// ignoreError runs a body in a strict test, and checks that the test fails with the line on which it has called here.
func ignoreError(t *testing.T, topology lab.Topology, body func(t *testing.T, l *lab.Lab, here func())) {
	inproc.Bubble(t, func(t *testing.T) {
		r, position := &fakeTest{TB: t}, "here was not called"
		body(t, lab.Run(r, topology, inproc.Sim(), lab.Strict()), func() {
			_, _, line, _ := runtime.Caller(1)
			position = fmt.Sprintf("ignored_errors_test.go:%d: ", line)
		})
		if log := r.runCleanups(); !r.failed || !strings.HasPrefix(log, position) {
			t.Errorf("failed = %v, want a failure that begins with %q:\n%s", r.failed, position, log)
		}
	})
}

func TestIgnoredErrorOfEveryFaultNamesItsLine(t *testing.T) {
	var cases map[string]func()
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) { cases = ignoringCases(t, l, nil) })
	for name := range cases {
		t.Run(name, func(t *testing.T) {
			ignoreError(t, lab.Sentinel(1, 2), func(t *testing.T, l *lab.Lab, here func()) {
				ignore := ignoringCases(t, l, here)[name]
				testkit.Must(t, errors.Join(l.Node("node-2").Kill(), l.RemoveNode(t.Context(), "node-3")))
				ignore()
			})
		})
	}
	// These fail only on a backend without faults, or cause none.
	others := []string{
		"Lab.Heal", "Lab.Close", "Lab.CheckEvents", "Lab.Load", "Lab.Remember", "Lab.WaitReady", "Node.WriteBytes",
	}
	for _, handle := range []reflect.Type{reflect.TypeFor[*lab.Lab](), reflect.TypeFor[*lab.Node]()} {
		for m := range handle.Methods() {
			name := handle.Elem().Name() + "." + m.Name
			onlyFails := m.Type.NumOut() == 1 && m.Type.Out(0) == reflect.TypeFor[error]()
			if onlyFails && cases[name] == nil && !slices.Contains(others, name) {
				t.Errorf("add %s to ignoringCases, or to the methods that cause no fault", name)
			}
		}
	}
}

func TestIgnoredErrorOfASlotMoveNamesItsLine(t *testing.T) {
	for name, ignore := range map[string]func(ctx context.Context, m *lab.SlotMove, here func()){
		"Keys":   func(ctx context.Context, m *lab.SlotMove, here func()) { here(); m.Keys(ctx, 1) },
		"Finish": func(ctx context.Context, m *lab.SlotMove, here func()) { here(); m.Finish(ctx) },
		"Undo":   func(ctx context.Context, m *lab.SlotMove, here func()) { here(); m.Undo(ctx) },
	} {
		t.Run(name, func(t *testing.T) {
			ignoreError(t, lab.Cluster(2, 0), func(t *testing.T, l *lab.Lab, here func()) {
				m, err := l.OpenSlot(t.Context(), 0, "node-2")
				testkit.Must(t, err)
				testkit.Must(t, m.From.Kill())
				ignore(t.Context(), m, here)
			})
		})
	}
}
