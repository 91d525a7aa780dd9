package explore_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/commands"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

// ordersBesideALog writes a log entry before each order, and checks only the orders. It reads from the master only.
func ordersBesideALog(t *testing.T, l *lab.Lab) {
	c, h := l.NewObserver().Client(l.Nodes()[0]), check.New(t)
	if len(l.Sentinels()) > 0 {
		c = l.FailoverClient(lab.MyMaster)
	}
	for i := range serviceRounds {
		c.RPush(t.Context(), "log", i)
		if id := fmt.Sprint(i); c.Set(t.Context(), "order:"+id, 1, 0).Err() == nil {
			h.Acked(id)
		}
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	h.NoneLost(func(id string) (bool, error) { return getNumber(t.Context(), c, "order:"+id) == 1, nil })
}

// runsTwiceAfterAnError does a job again if it can't note that the job is done. Nothing that Redis does explains that.
func runsTwiceAfterAnError(t *testing.T, l *lab.Lab) {
	c, h := l.NewObserver().Client(l.Nodes()[0]), check.New(t)
	for i := range serviceRounds {
		retryUntilOK(t.Context(), func() error {
			h.Ran(fmt.Sprint("job-", i))
			return c.Set(t.Context(), fmt.Sprint("done:job-", i), 1, 0).Err()
		})
		time.Sleep(roundInterval)
	}
}

func TestCausesAndAdviceFitTheFailure(t *testing.T) {
	testset.All.Only(t)
	flawedProfile := func(t *testing.T, l *lab.Lab) { profileService(t, l, false) }
	volatile := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"))
	for name, c := range map[string]struct {
		topology      lab.Topology
		body          func(*testing.T, *lab.Lab)
		fault         explore.Fault
		want, wantNot []string
	}{
		"split brain": {sentinelTopology(), ordersBesideALog, explore.Isolate,
			[]string{"acknowledged `SET order:", "Send WAIT"}, []string{"RPUSH", "Read from the master", "min-replicas-to-write", "accept the error"}},
		"single node": {lab.Single(), ordersBesideALog, explore.Kill,
			[]string{"acknowledged `SET order:0 1`", "`appendonly yes`", "the scenario passes"}, []string{"RPUSH", "replica"}},
		"quick restart":              {volatile, ordersBesideALog, explore.Kill, []string{"its replicas copied", "Don't start a master again", "the scenario passes"}, []string{"RPUSH"}},
		"late replica":               {sentinelTopology(), flawedProfile, explore.Delay, []string{"node-3 answered `GET profile`", "Read from the master"}, []string{"lost"}},
		"old master not demoted yet": {sentinelTopology(), flawedProfile, explore.Failover, []string{"had replaced it", "Send WAIT"}, []string{"Read from the master"}},
		"no rule":                    {lab.Single(), runsTwiceAfterAnError, explore.FillMemory, []string{"No rule explains", "first error: OOM"}, []string{"would have helped"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := inproc.Search(t, c.topology, c.body, explore.Only(c.fault), explore.Seed(1))
			if r.Failure == nil {
				t.Fatalf("nothing found in %s, want a failure", r.Summary())
			}
			text := r.Failure.Story.In(say.En)
			for _, want := range c.want {
				if !strings.Contains(text, want) {
					t.Errorf("got:\n%s\nwant %q in it", text, want)
				}
			}
			for _, wrong := range c.wantNot {
				if strings.Contains(text, wrong) {
					t.Errorf("got:\n%s\nwant no %q in it", text, wrong)
				}
			}
		})
	}
}

func TestSingleFaultsComeFirst(t *testing.T) {
	testset.All.Only(t)
	writer := func(t *testing.T, l *lab.Lab) { writeSteadily(t, l, time.Second) }
	r := inproc.Search(t, lab.OneToOne(), writer, explore.Only(explore.Kill, explore.LoseReply), explore.Schedules(12), explore.Seed(1))
	// Kill: before and after the write, on the master for two lengths and on the replica. LoseReply: once.
	if r.Moments != 1 || r.SingleFaults != 7 || r.SinglesTried != 7 || r.Tried != 12 {
		t.Errorf("got %s after %s; want 1 moment, 7 of 7 single faults and 5 random schedules", r.Coverage(), r.Summary())
	}
}

// countsUnderAMutex can't run in simulated time: it holds a mutex while it waits, and its client has real sockets.
func countsUnderAMutex(t *testing.T, l *lab.Lab) {
	c := redis.NewClient(&redis.Options{Addr: l.Nodes()[0].Addr()}) // which retries
	defer c.Close()
	var mu sync.Mutex
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(func() {
			for range 10 {
				mu.Lock()
				c.Incr(t.Context(), "visits")
				_ = l.Clock().Sleep(t.Context(), 2*roundInterval)
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	l.Settle(t)
	if n := getNumber(t.Context(), c, "visits"); n > 20 {
		t.Errorf("20 visits were counted as %d", n)
	}
}

func TestSearchInRealTime(t *testing.T) {
	testset.All.Only(t)
	r := inproc.Search(t, lab.Single(), countsUnderAMutex, explore.InRealTime(4), explore.Workers(10), explore.Only(explore.LoseReply), explore.Seed(1))
	if f := r.Failure; f == nil || !strings.Contains(f.Output, "counted as 21") || !strings.Contains(f.Scenario.String(), "lose-reply node-1 incr") {
		t.Errorf("got %+v after %s, want a lost reply that counts a visit twice", f, r.Summary())
	}
}

func TestReplayOnRealRedis(t *testing.T) {
	testset.Peer(t, "redis-server")
	file := filepath.Join(t.TempDir(), "found.txt")
	if err := os.WriteFile(file, []byte("topology single\n0s lose-reply node-1 incr\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	proc.Replay(t, file, func(t *testing.T, l *lab.Lab) {
		c := l.MustNode("node-1").Client(func(o *redis.Options) { o.MaxRetries = 1 })
		for sent := int64(1); c.Incr(t.Context(), "visits").Val() != sent+1; sent++ {
			if sent == 100_000 {
				t.Fatalf("no INCR of %d has run twice, want one", sent)
			}
		}
	})
	b, err := proc.Redis()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	s, _ := lab.ParseScenario("topology single\n1s kill node-1\n1h fill-disk node-1")
	if err := commands.Scenario(s).CheckBackend(b); err == nil || !strings.Contains(err.Error(), "line 3") {
		t.Errorf("CheckBackend = %v, want an error for line 3", err)
	}
}
