package inproc_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// busyBackend is a backend in real time, as far as the lab knows. Inside a bubble, the test decides how late its machine is.
type busyBackend struct {
	*inproc.Backend
	beforeLaunch func(id string, running map[string]backend.Instance)
	running      map[string]backend.Instance
	pingTime     atomic.Int64
}

func newBusyBackend(beforeLaunch func(id string, running map[string]backend.Instance)) *busyBackend {
	return &busyBackend{Backend: inproc.New(inproc.Apart(64 << 20)), beforeLaunch: beforeLaunch, running: map[string]backend.Instance{}}
}

func (b *busyBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	if b.beforeLaunch != nil {
		b.beforeLaunch(spec.ID, b.running)
	}
	instance, err := b.Backend.Launch(ctx, spec)
	b.running[spec.ID] = instance
	return instance, err
}

func (b *busyBackend) Ping(context.Context) { time.Sleep(time.Duration(b.pingTime.Swap(0))) }

// stallBefore returns a backend on which node-1 stalls for 12 s before the given node is launched, and goes on stalling for 6 s after that.
func stallBefore(t *testing.T, last string) *busyBackend {
	return newBusyBackend(func(id string, running map[string]backend.Instance) {
		if id != last {
			return
		}
		time.Sleep(3 * time.Second) // replicas that have synced can be promoted
		master := running["node-1"]
		if err := master.Pause(); err != nil {
			t.Error(err)
		}
		time.AfterFunc(18*time.Second, func() { _ = master.Resume() })
		time.Sleep(12 * time.Second)
	})
}

// runBusy is lab.Run for a bubble, where the test's deadline can't be read.
func runBusy(t *testing.T, topology lab.Topology, b *busyBackend, opts ...lab.Option) *lab.Lab {
	return lab.Run(struct{ testing.TB }{t}, topology, b, opts...)
}

func quickSentinels() lab.Topology {
	return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000"))
}

func quickCluster() lab.Topology { return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")) }

// wantFirstMasterAndItsTimeout checks that node-1 is still a master, that no event reports the start's delay, and that a kill of node-1 leads
// to a failover within the configured time.
func wantFirstMasterAndItsTimeout(t *testing.T, l *lab.Lab) {
	t.Helper()
	for _, e := range l.Events() {
		if slices.Contains([]string{"+sdown", "+set"}, e.Fields["name"]) || e.Kind == "cluster.fail" {
			t.Errorf("unexpected event: %s", e.Text)
		}
	}
	if role := l.View(t.Context()).Node("node-1").Role; role != view.Master {
		t.Fatalf("node-1 is a %s, want a master", role)
	}
	for _, n := range l.Nodes() {
		if config, err := os.ReadFile(n.ConfigFile()); err != nil || strings.Contains(string(config), " 600000") {
			t.Errorf("%s has kept the start's timeout in its file (%v):\n%s", n.ID(), err, config)
		}
	}
	for _, line := range []string{"kill node-1", "wait-failover 20s"} {
		if err := l.Do(t.Context(), line); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSlowStartCausesNoFailover(t *testing.T) {
	for last, topology := range map[string]lab.Topology{"sentinel-3": quickSentinels(), "node-6": quickCluster()} {
		t.Run(topology.Name+"/Run", func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) { wantFirstMasterAndItsTimeout(t, runBusy(t, topology, stallBefore(t, last))) })
		})
		t.Run(topology.Name+"/Start", func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l, err := lab.Start(t.Context(), topology, stallBefore(t, last))
				if err != nil {
					t.Fatal(err)
				}
				defer l.Close()
				time.Sleep(10 * time.Second)
				wantFirstMasterAndItsTimeout(t, l)
			})
		})
		t.Run(topology.Name+"/Reset", func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				b := newBusyBackend(nil)
				l := runBusy(t, topology, b)
				b.beforeLaunch = stallBefore(t, last).beforeLaunch
				if err := l.Reset(t.Context()); err != nil {
					t.Fatal(err)
				}
				wantFirstMasterAndItsTimeout(t, l)
			})
		})
		t.Run(topology.Name+"/kept", func(t *testing.T) {
			dir := lab.Dir(filepath.Join(t.TempDir(), "kept"))
			inproc.Bubble(t, func(t *testing.T) { runBusy(t, topology, newBusyBackend(nil), dir) })
			inproc.Bubble(t, func(t *testing.T) { wantFirstMasterAndItsTimeout(t, runBusy(t, topology, stallBefore(t, last), dir)) })
		})
	}
}

func TestKeptClusterForgetsItsMarksOfFailure(t *testing.T) {
	dir := lab.Dir(filepath.Join(t.TempDir(), "kept"))
	inproc.Bubble(t, func(t *testing.T) {
		l := runBusy(t, quickCluster(), newBusyBackend(nil), dir)
		for _, m := range l.Topology().Nodes {
			if m.ID == "node-1" || m.Follows == "node-1" {
				_ = l.MustNode(m.ID).Kill()
			}
		}
		time.Sleep(10 * time.Second)
	})
	inproc.Bubble(t, func(t *testing.T) {
		wantFirstMasterAndItsTimeout(t, runBusy(t, quickCluster(), newBusyBackend(nil), dir))
	})
}

func TestInterruptedResetStillDetectsFailures(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		b := newBusyBackend(nil)
		l := runBusy(t, quickSentinels(), b)
		b.beforeLaunch = stallBefore(t, "sentinel-3").beforeLaunch
		ctx, cancel := context.WithTimeout(t.Context(), 17*time.Second) // all run by then, but node-1 still stalls
		defer cancel()
		if err := l.Reset(ctx); err == nil {
			t.Fatal("Reset succeeded while node-1 stalled")
		}
		time.Sleep(10 * time.Second)
		wantFirstMasterAndItsTimeout(t, l)
	})
}

func TestStartFailsIfItsMasterWasReplaced(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		topology := quickSentinels()
		for _, id := range []string{"sentinel-1", "sentinel-2", "sentinel-3"} { // the lab leaves the timeouts of these alone
			topology = topology.WithNode(id, lab.Set("user", "default on nopass ~* &* +@all"))
		}
		l, err := lab.Start(t.Context(), topology, stallBefore(t, "sentinel-3"), lab.HoldFailoversUntilReady())
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if err := l.WaitReady(t.Context()); err == nil || !strings.Contains(err.Error(), "replaced the master node-1") || !strings.Contains(err.Error(), "overloaded") {
			t.Errorf("WaitReady = %v, want an error that names the replaced master and overload", err)
		}
	})
}

func TestOverloadExplainsButDoesNotPass(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		b := newBusyBackend(nil)
		l := runBusy(t, quickSentinels(), b)
		clock, _ := l.ControlClock()
		clock.Pause()
		time.Sleep(time.Minute)
		clock.Resume()
		time.Sleep(time.Second)
		if o := l.Overload(); o.Note(false).En != "" {
			t.Errorf("after a pause of the clock, the lab reports %+v, want no overload", o)
		}

		b.pingTime.Store(int64(400 * time.Millisecond))
		time.Sleep(time.Second)
		s, err := lab.ParseScenario("topology sentinel\n1s end\nexpect node-1 down")
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Play(t.Context(), l); err == nil || !strings.Contains(err.Error(), "overload: the machine was up to 400ms late. Stop other work") {
			t.Errorf("Play = %v, want an unmet expectation with the delay", err)
		}
		if note := l.Overload().Note(true).En; note != "" {
			t.Errorf("a short delay puts a note on a pass: %s", note)
		}

		b.pingTime.Store(int64(1500 * time.Millisecond))
		time.Sleep(2 * time.Second)
		want := "1.5s late, and a master counts as down after 2s. Stop other work, set down-after-milliseconds to 7000 or more"
		if note := l.Overload().Note(true).En; !strings.Contains(note, want) {
			t.Errorf("the note on a pass is %q, want one with %q", note, want)
		}
	})
}

func TestScenarioIsNotJudgedAfterAFailoverThatNobodyAskedFor(t *testing.T) {
	for _, stalls := range []bool{false, true} {
		inproc.Bubble(t, func(t *testing.T) {
			b := newBusyBackend(nil)
			l := runBusy(t, quickSentinels(), b)
			if master := b.running["node-1"]; stalls {
				_ = master.Pause()
				time.AfterFunc(8*time.Second, func() { _ = master.Resume() })
			}
			s, err := lab.ParseScenario("topology sentinel\n25s kill node-1\n40s end\nexpect master not node-1")
			if err != nil {
				t.Fatal(err)
			}
			err = s.Play(t.Context(), l)
			if stalls != (err != nil) || stalls && !strings.Contains(err.Error(), "before the first fault") {
				t.Errorf("node-1 stalls before the kill: %v; Play = %v", stalls, err)
			}
		})
	}
}

func TestNothingIsJudgedAfterATimeout(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, lab.Single(), inproc.Sim())
		ctx, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()
		if v := l.Parts().Commands.Judge(ctx, commands.Expectation{Line: "node-1 up"}, l.CountWrites); v.OK || !strings.Contains(v.Seen.En, "deadline exceeded") {
			t.Errorf("Judge = %+v, want no verdict because of the deadline", v)
		}
	})
}
