package inproc_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"redislab/lab"
	"redislab/lab/backend/conformance"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	if err := conformance.SideBySide(); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}

func TestConformanceOnLoopback(t *testing.T) {
	testset.All.Only(t)
	conformance.Run(t, conformance.Subject{New: func(testing.TB) lab.Backend { return inproc.New() }})
}

func TestConformanceApart(t *testing.T) {
	testset.All.Only(t)
	conformance.Run(t, conformance.Subject{New: func(testing.TB) lab.Backend { return inproc.New(inproc.Apart(32 << 20)) }, Sample: true})
}

func TestConformanceInSimulatedTime(t *testing.T) {
	conformance.Run(t, conformance.Subject{
		New:    func(testing.TB) lab.Backend { return inproc.Sim() },
		Bubble: inproc.Bubble,
		Sample: true,
	})
}

// Programs outside the lab can connect over TCP.
func TestExternalClientsCanConnect(t *testing.T) {
	l := inproc.Run(t, lab.Single())
	c, err := net.Dial("tcp", l.MustNode("node-1").Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := io.WriteString(c, "PING\r\n"); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(c).ReadString('\n'); line != "+PONG\r\n" || err != nil {
		t.Errorf("got %q, %v; want %q, no error", line, err, "+PONG\r\n")
	}
}

// A replica that hears nothing for repl-timeout gives up its link. That is a minute, which takes no time here.
func TestSimulatedMinutes(t *testing.T) {
	wall := time.Now()
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		if err := l.Cut("node-1", "node-2"); err != nil {
			t.Fatal(err)
		}
		status := func() string {
			info, err := l.MustNode("node-2").Info(t.Context(), "replication")
			if err != nil {
				t.Fatal(err)
			}
			return info["master_link_status"]
		}
		time.Sleep(50 * time.Second)
		if s := status(); s != "up" {
			t.Errorf("after 50 s the link is %s, want %q", s, "up")
		}
		time.Sleep(15 * time.Second)
		if s := status(); s != "down" {
			t.Errorf("after 65 s the link is %s, want %q", s, "down")
		}
		if err := l.Heal(); err != nil {
			t.Fatal(err)
		}
		if err := l.WaitReady(t.Context()); err != nil {
			t.Error(err)
		}
	})
	t.Logf("took %s", time.Since(wall))
}

// The same as TestSimulatedMinutes, but on loopback TCP, where the test steps the lab's clock.
func TestSteppedMinutes(t *testing.T) {
	testset.All.Only(t)
	l := inproc.Run(t, lab.OneToOne())
	c, ok := l.ControlClock()
	if !ok {
		t.Fatal("the lab has no controllable clock, want one")
	}
	c.Pause()
	if err := l.Cut("node-1", "node-2"); err != nil {
		t.Fatal(err)
	}
	n := l.MustNode("node-2")
	before, err := n.Do(t.Context(), "TIME").StringSlice()
	if err != nil {
		t.Fatal(err)
	}
	again, err := n.Do(t.Context(), "TIME").StringSlice()
	if err != nil || before[0] != again[0] || before[1] != again[1] {
		t.Errorf("on a paused clock it is %v, then %v, %v; want the same time twice", before, again, err)
	}
	c.Step(65 * time.Second)
	info, err := n.Info(t.Context(), "replication")
	if err != nil || info["master_link_status"] != "down" {
		t.Errorf("after 65 s the link is %s, %v; want down", info["master_link_status"], err)
	}
	if err := l.Heal(); err != nil {
		t.Fatal(err)
	}
	c.Resume()
	if err := l.WaitReady(t.Context()); err != nil {
		t.Error(err)
	}
}

// The same seed gives the same course of events.
func TestSimulationRepeats(t *testing.T) {
	var runs []string
	for range 2 {
		var b strings.Builder
		inproc.Simulate(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
			for _, n := range l.View(t.Context()).Nodes {
				b.WriteString(n.RunID + " ")
			}
		})
		runs = append(runs, b.String())
	}
	if runs[0] != runs[1] || len(runs[0]) != 3*41 {
		t.Errorf("runs differ:\n%s\n%s\nwant two equal runs of 3 IDs", runs[0], runs[1])
	}
}

// A failover with Sentinel's default limits, which begins with half a minute of silence.
func TestFailoverWithDefaultTimeouts(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		old, client := l.MustNode("node-1").Addr(), l.FailoverClient(lab.MyMaster)
		if err := client.Set(t.Context(), "k", "before", 0).Err(); err != nil {
			t.Fatal(err)
		}
		if n, err := client.Wait(t.Context(), 2, time.Second).Result(); n != 2 { // or the write may be lost
			t.Fatalf("got %v, %v; want 2", n, err)
		}
		if err := l.MustNode("node-1").Kill(); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		began := time.Now()
		n, err := l.WaitFailover(ctx, lab.MyMaster, old)
		if err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took < 29*time.Second || took > 40*time.Second {
			t.Errorf("%s was promoted after %s, want took at least 29s and at most 40s", n.ID(), took)
		}
		if got, err := client.Get(t.Context(), "k").Result(); got != "before" || err != nil {
			t.Errorf("the client finds %q, %v; want %q, no error", got, err, "before")
		}
	})
}

// During a split, the old master has a sentinel on its side that cannot hear of the new master. WaitFailover doesn't wait for that
// sentinel, but it does wait for one that could hear of the new master and has not.
func TestFailoverDuringAPartition(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		old := l.MustNode("node-1").Addr()
		if err := l.Partition([]string{"node-1", "sentinel-1"}, []string{"node-2", "node-3", "sentinel-2", "sentinel-3"}); err != nil {
			t.Fatal(err)
		}
		wait := func() (*lab.Node, error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return l.WaitFailover(ctx, lab.MyMaster, old)
		}
		now, err := wait()
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(l.Heal(), l.Drop("sentinel-1", "*", 1)); err != nil {
			t.Fatal(err)
		}
		if _, err := wait(); err == nil || !strings.Contains(err.Error(), now.Addr()+" is the new master for sentinel-2, sentinel-3") {
			t.Errorf("while sentinel-1 hears nothing: %v, want an error containing %q", err, now.Addr()+" is the new master for sentinel-2, sentinel-3")
		}
		if err := l.Heal(); err != nil {
			t.Fatal(err)
		}
		if _, err := wait(); err != nil {
			t.Error(err)
		}
		for _, n := range l.View(t.Context()).Nodes {
			if w := n.Sentinel.Master(lab.MyMaster); w != nil && w.Addr != now.Addr() {
				t.Errorf("%s still gives %s, want %s", n.ID, w.Addr, now.Addr())
			}
		}
	})
}

// A wait for something that cannot happen ends with the reason, even if the test has set no deadline.
func TestWaitsTimeOut(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		for _, id := range []string{"sentinel-1", "sentinel-2"} {
			if err := l.MustNode(id).Kill(); err != nil {
				t.Fatal(err)
			}
		}
		old := l.MustNode("node-1")
		if err := old.Kill(); err != nil {
			t.Fatal(err)
		}
		for name, why := range map[string]string{
			lab.MyMaster: "sentinel-1 does not respond either",
			"another":    `no running sentinel knows a master "another"`,
		} {
			if _, err := l.WaitFailover(t.Context(), name, old.Addr()); err == nil || !strings.Contains(err.Error(), why) {
				t.Errorf("%s: %v, want an error containing %q", name, err, why)
			}
		}
		if err := l.WaitReady(t.Context()); err == nil || !strings.Contains(err.Error(), "node-1 is killed") {
			t.Errorf("got %v, want an error containing %q", err, "node-1 is killed")
		}
	})
}

// More goroutines use one client than go-redis has connections for, in several bubbles one after the other.
func TestManyUsersOfOneClient(t *testing.T) {
	for range 2 {
		inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
			if err := l.Delay("node-1", lab.ClientEnd, 10*time.Millisecond); err != nil {
				t.Fatal(err)
			}
			c := l.MustNode("node-1").Client()
			var users sync.WaitGroup
			for range 10 * runtime.GOMAXPROCS(0) * 2 { // go-redis's own limit is half of it
				users.Go(func() {
					if err := c.Incr(t.Context(), "n").Err(); err != nil {
						t.Error(err)
					}
				})
			}
			users.Wait()
		})
	}
}

// Two labs with the same seed make the same random choices, which shows in the run IDs. A lab with another seed makes others.
func TestSeed(t *testing.T) {
	runID := func(seed uint64) (id string) {
		inproc.Bubble(t, func(t *testing.T) {
			l := lab.Run(t, lab.Single(), inproc.Sim(inproc.Seed(seed)))
			id = l.View(t.Context()).Nodes[0].RunID
		})
		return id
	}
	if a, again, other := runID(7), runID(7), runID(8); a != again || a == other {
		t.Errorf("seed 7: %s and %s, seed 8: %s; want the same ID for the same seed only", a, again, other)
	}
}
