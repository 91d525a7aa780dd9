package explore_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

func skipUnlessLong(t *testing.T) {
	testset.All.Only(t)
	if testing.Short() {
		t.Skip("it starts many processes")
	}
}

// writeUntilRefused writes for a second, and calls refused at the first error.
func writeUntilRefused(t *testing.T, l *lab.Lab, refused func()) {
	c := l.NewObserver().Client(l.Master(t))
	for range 10 {
		if time.Sleep(roundInterval); c.Incr(t.Context(), "k").Err() != nil {
			refused()
			return
		}
	}
}

// Programs that misbehave end their workers, and the search continues to its result.
func TestProgramsThatMisbehave(t *testing.T) {
	skipUnlessLong(t)
	for name, c := range map[string]struct {
		refused func()
		want    string
	}{
		"panics":     {func() { panic("no Redis") }, "panic: no Redis"},
		"never ends": {func() { time.Sleep(1000 * time.Hour) }, "the test still runs 20m2"},
	} {
		t.Run(name, func(t *testing.T) {
			r := inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) { writeUntilRefused(t, l, c.refused) }, explore.Only(explore.Kill), explore.Seed(1))
			if f := r.Failure; f == nil || !strings.Contains(f.Output, c.want) || len(f.Scenario.Lines) != 2 || f.Repeated != 20 {
				t.Errorf("got %+v; want a failure with %q, 2 lines and 20 repeats", f, c.want)
			}
		})
	}
}

func TestStallIsNotAFailure(t *testing.T) {
	t.Setenv("PATH", "") // without the go tool, a stall remains
	r := inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		writeUntilRefused(t, l, func() {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock)
			mu.Lock()
			defer mu.Unlock()
		})
	}, explore.Only(explore.Kill), explore.Seed(1), explore.Schedules(3))
	if r.Failure != nil || r.Stalled == 0 || !strings.Contains(r.Stall, "programs_test.go") ||
		!strings.Contains(r.Stall, "explore.InRealTime(10)") {
		t.Errorf("got %+v; want no failure, and a stall that names programs_test.go and InRealTime", r)
	}
}

func TestSpinningGoroutineIsNamed(t *testing.T) {
	skipUnlessLong(t)
	t.Setenv("PATH", "") // process time would take a minute to give up
	r := inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		writeUntilRefused(t, l, func() { go spinUntil(time.Now().Add(time.Second)) })
	}, explore.Only(explore.Kill), explore.Seed(1), explore.Schedules(1))
	if r.Failure != nil || r.Stalled != 1 || !strings.Contains(r.Stall, "explore_test.spinUntil") || !strings.Contains(r.Stall, "explore.InRealTime(10)") {
		t.Errorf("got %+v; want no failure, and a stall that names spinUntil and InRealTime", r)
	}
}

func spinUntil(end time.Time) {
	for time.Now().Before(end) {
	}
}

var userScenarioFlag = flag.String("user", "", "what TestAsAUser does")

// TestAsAUser is a test of a user, which TestExploreOutput runs.
func TestAsAUser(t *testing.T) {
	flawed := func(t *testing.T, l *lab.Lab) { sessionService(t, l, false) }
	switch what, file, _ := strings.Cut(*userScenarioFlag, " "); what {
	case "explore": // the first call must not confuse the workers of the second
		inproc.Explore(t, lab.Single(), func(t *testing.T, l *lab.Lab) { writeUntilRefused(t, l, func() {}) }, explore.Schedules(1))
		inproc.Explore(t, sentinelTopology(), flawed, explore.Only(explore.Isolate), explore.Seed(1))
	case "replay":
		inproc.Replay(t, file, flawed)
	case "replay-corrected":
		inproc.Replay(t, file, func(t *testing.T, l *lab.Lab) { sessionService(t, l, true) })
	case "no-client":
		inproc.Explore(t, lab.Single(), func(*testing.T, *lab.Lab) {})
	case "never-acked":
		inproc.Explore(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) { sessionService(t, l, true) })
	case "left-behind":
		inproc.Explore(t, lab.Single(), func(*testing.T, *lab.Lab) { go time.Sleep(time.Hour) })
	case "no-settle":
		inproc.Explore(t, lab.Single(), func(t *testing.T, l *lab.Lab) { writeUntilRefused(t, l, t.Fail) }, explore.Only(explore.FillMemory), explore.Seed(1))
	case "no-dialer":
		inproc.Explore(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
			c := redis.NewClient(&redis.Options{Addr: l.Nodes()[0].Addr(), MaxRetries: -1})
			defer c.Close()
			c.Set(t.Context(), "k", "v", 0)
		})
	case "always-wrong":
		inproc.Explore(t, lab.Single(), func(t *testing.T, _ *lab.Lab) { t.Error("one and one is three") })
	}
}

func TestExploreOutput(t *testing.T) {
	skipUnlessLong(t)
	dir := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	sees := func(what string, wants ...string) {
		t.Helper()
		cmd := exec.Command(self, "-test.run=^TestAsAUser$", "-user="+what)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "REDISLAB_SEED=", "REDISLAB_SCHEDULES=", "PATH=")
		out, _ := cmd.CombinedOutput() // the output says whether it has failed
		for _, want := range wants {
			if !strings.Contains(string(out), want) {
				t.Fatalf("%s: no %q in\n%s", what, want, out)
			}
		}
	}
	sees("explore", "FAIL", "acknowledged writes: session:", "isolate node-1", "inproc.Replay(t, \"testdata/explore/TestAsAUser-", "REDISLAB_SEED=1 ")
	files, _ := filepath.Glob(filepath.Join(dir, "testdata", "explore", "*"))
	if len(files) != 1 {
		t.Fatalf("got %v, want one file", files)
	}
	sees("replay "+files[0], "FAIL", "acknowledged writes: session:", "but its writes had not reached node-")
	sees("replay-corrected "+files[0], "PASS")
	sees("replay none.txt", "FAIL", "none.txt: no such file")
	sees("no-client", "FAIL", "l.Dialer(lab.ClientEnd)")
	sees("never-acked", "FAIL", "even without faults, no write was acknowledged")
	sees("left-behind", "Close your own clients", "created by redislab/lab/explore_test.TestAsAUser")
	sees("no-settle", "fill-memory node-1", "OOM", "call l.Settle(t)")
	sees("no-dialer", "FAIL", "dials the real loopback", "explore.InRealTime")
	sees("always-wrong", "fails without any fault", "one and one is three")
}

// Each fault must strike and be repaired, on each topology that has it.
func TestEachFaultStrikes(t *testing.T) {
	skipUnlessLong(t)
	for _, fault := range explore.Faults() {
		topology := lab.OneToOne().With(lab.Set("appendonly", "yes"))
		if fault == explore.Failover || fault == explore.Reshard {
			topology = lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000"))
		}
		t.Run(string(fault), func(t *testing.T) {
			r := inproc.Search(t, topology, func(t *testing.T, l *lab.Lab) {
				writeSteadily(t, l, 2*time.Second)
				l.Settle(t)
			}, explore.Only(fault), explore.Within(explore.Anything), explore.Seed(1), explore.Schedules(2), explore.Workers(1))
			if r.Failure != nil {
				t.Fatalf("want no failure, got:\n%s", r.Failure.In(say.En))
			}
			if r.Faults == 0 {
				t.Errorf("got %v, want at least one fault", r.Summary())
			}
		})
	}
}

// writeSteadily writes ten times a second, whatever happens, with the client that suits the topology.
func writeSteadily(t *testing.T, l *lab.Lab, d time.Duration) {
	var c redis.Cmdable
	switch first := l.Nodes()[0]; {
	case first.Spec().Cluster:
		c = l.ClusterClient()
	case len(l.Sentinels()) > 0:
		c = l.FailoverClient(lab.MyMaster)
	default:
		c = l.NewObserver().Client(first)
	}
	for i, end := 0, time.Now().Add(d); time.Now().Before(end); i++ {
		c.RPush(t.Context(), fmt.Sprint("visits:", i%5), i)
		time.Sleep(roundInterval)
	}
}

// replay runs body beside the lines of a scenario.
func replay(t *testing.T, scenario string, body func(*testing.T, *lab.Lab)) {
	file := filepath.Join(t.TempDir(), "scenario.txt")
	if err := os.WriteFile(file, []byte(scenario), 0o644); err != nil {
		t.Fatal(err)
	}
	inproc.Replay(t, file, body)
}

// Some libraries spin until their writer has returned, so a request must take its time after Write.
func TestRequestTakesTimeAfterWrite(t *testing.T) {
	replay(t, "topology single\n", func(t *testing.T, l *lab.Lab) {
		c, err := l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, l.Master(t).Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		began := time.Now()
		if _, err := c.Write([]byte("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n")); err != nil || time.Since(began) != 0 {
			t.Errorf("write: got %v after %s, want no error and no wait", err, time.Since(began))
		}
		if _, err := c.Read(make([]byte, 10)); err != nil || time.Since(began) < time.Millisecond {
			t.Errorf("read: got %v after %s, want a reply after 1ms", err, time.Since(began))
		}
	})
}

// Several goroutines need new connections while the client's sentinel doesn't answer. They wait for go-redis's lock, and get the master from another sentinel.
func TestClientLosesItsSentinel(t *testing.T) {
	for _, fault := range []string{"pause sentinel-1", "cut client sentinel-1", "kill sentinel-1"} {
		t.Run(fault, func(t *testing.T) {
			replay(t, "topology sentinel:3,1\n3s "+fault+"\n", func(t *testing.T, l *lab.Lab) {
				c := redis.NewFailoverClient(l.FailoverOptions(lab.ClientEnd, lab.MyMaster)) // not adopted, so it can't wait
				defer func() { _ = c.Close() }()
				if err := c.Ping(t.Context()).Err(); err != nil {
					t.Fatal(err)
				}
				time.Sleep(4 * time.Second)
				var writers sync.WaitGroup
				for range 4 {
					writers.Go(func() {
						if err := c.Incr(t.Context(), "k").Err(); err != nil {
							t.Errorf("got %v, want no error", err)
						}
					})
				}
				writers.Wait()
			})
		})
	}
}

func TestSearchPausesAndCutsSentinels(t *testing.T) {
	skipUnlessLong(t)
	for _, fault := range []explore.Fault{explore.Pause, explore.CutClient} {
		t.Run(string(fault), func(t *testing.T) {
			r := inproc.Search(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) {
				c := l.FailoverClient(lab.MyMaster)
				for range 20 {
					c.Incr(t.Context(), "k")
					time.Sleep(roundInterval)
					if slices.ContainsFunc(l.Sentinels(), func(n *lab.Node) bool { return l.Parts().Fleet.IsSilent(lab.ClientEnd, n.Addr()) }) {
						t.Fatal("a sentinel is silent")
					}
				}
			}, explore.Only(fault), explore.Seed(1))
			if r.Failure == nil || !strings.Contains(r.Failure.Output, "a sentinel is silent") || r.Stalled > 0 {
				t.Errorf("got %+v; want the failure %q and no stall", r, "a sentinel is silent")
			}
		})
	}
}
