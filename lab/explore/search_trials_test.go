package explore_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/planted"
	"redislab/node/testkit/testset"
)

// The trials take minutes. They give the figures in lab/docs/MEASUREMENTS.md: make explore.
func skipUnlessRelease(t *testing.T) { testset.Release.Only(t) }

func writeForAMinute(t *testing.T, l *lab.Lab) {
	writeSteadily(t, l, time.Minute)
	l.Settle(t)
}

func TestTrialSpeedInProcessTime(t *testing.T) {
	skipUnlessRelease(t)
	r := inproc.Search(t, lab.Sentinel(3, 2), webShop(time.Minute, false), explore.InProcessTime(), explore.Seed(1), explore.Schedules(600))
	t.Logf("%.0f schedules a minute, with the build: %s", float64(r.Tried)/r.Took.Minutes(), r.Summary())
	wantSurvival(t, r)
}

func TestTrialSpeed(t *testing.T) {
	skipUnlessRelease(t)
	r := inproc.Search(t, lab.Sentinel(3, 2), writeForAMinute, explore.Seed(1), explore.Schedules(1500))
	t.Logf("%.0f schedules a minute: %s, %d stalled", float64(r.Tried)/r.Took.Minutes(), r.Summary(), r.Stalled)
	if r.Failure != nil {
		t.Errorf("want no failure, got:\n%s", r.Failure.In(say.En))
	}
}

// TestTrialRepeats plays each schedule twice, and counts those that go exactly the same way.
func TestTrialRepeats(t *testing.T) {
	skipUnlessRelease(t)
	for name, topology := range map[string]lab.Topology{"sentinel": lab.Sentinel(3, 2), "cluster": lab.Cluster(3, 1)} {
		t.Run(name, func(t *testing.T) {
			s, err := explore.NewSettings(topology, explore.Within(explore.Minority), explore.Seed(1), explore.Schedules(200))
			if err != nil {
				t.Fatal(err)
			}
			pool := newTestPool(t, s, writeForAMinute)
			var runs, same, sameFaults atomic.Int32
			r, err := explore.Search(t.Context(), s, func(ctx context.Context, job explore.Job) (explore.Outcome, error) {
				first, _ := pool.Do(ctx, job)
				second, err := pool.Do(ctx, job)
				if runs.Add(1); first.Digest == second.Digest {
					same.Add(1)
				}
				if fmt.Sprint(first.Lines, first.Verdict) == fmt.Sprint(second.Lines, second.Verdict) {
					sameFaults.Add(1)
				}
				return second, err
			}, nil)
			t.Logf("of %d runs, %d had the same faults and verdict twice, %d all events and commands at the same millisecond; %s, %d stalled",
				runs.Load(), sameFaults.Load(), same.Load(), r.Summary(), r.Stalled)
			if err != nil || r.Failure != nil {
				t.Errorf("got %v %+v, want no error and no failure", err, r.Failure)
			}
		})
	}
}

// checkNoWriteLost relies on a cluster's promise: neither a reshard nor a requested failover loses a write.
func checkNoWriteLost(t *testing.T, l *lab.Lab) {
	c, ctx := l.ClusterClient(), t.Context()
	var acked int64
	for range serviceRounds {
		if c.Incr(ctx, "visits").Err() == nil {
			acked++
		}
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	if n := getNumber(ctx, c, "visits"); n < acked {
		t.Errorf("%d of %d visits are lost", acked-n, acked)
	}
}

// checkLossIsBounded relies on a cluster's promise: a master that is cut off stops soon after the node timeout. That limits the loss of
// each isolation, and a schedule may have several, so it counts the writes that are lost in a row.
func checkLossIsBounded(t *testing.T, l *lab.Lab) {
	c, ctx := l.ClusterClient(), t.Context()
	acked := make([]bool, 150)
	for i := range acked {
		acked[i] = c.SAdd(ctx, "visits", i).Err() == nil
		time.Sleep(roundInterval)
	}
	l.Settle(t)
	kept, err := c.SMembersMap(ctx, "visits").Result()
	if err != nil {
		t.Fatal(err)
	}
	var lost, longest time.Duration
	for i, isAcked := range acked {
		lost += roundInterval
		if _, isKept := kept[fmt.Sprint(i)]; isKept || !isAcked {
			lost = 0
		}
		longest = max(longest, lost)
	}
	if longest > 5*time.Second {
		t.Errorf("the writes of %s are lost", longest)
	}
}

var plantedBugs = []struct {
	planted.Bug
	topology lab.Topology
	body     func(*testing.T, *lab.Lab)
	faults   []explore.Fault // those that the program survives on correct nodes
	found    string
}{
	{
		planted.Bug{Name: "a master serves keys that have moved", File: "node/machine/cluster/route.go", Right: `m.report.redirect("ASK", q, m.slots.migrating[q.Slot])`, Wrong: `""`},
		lab.Cluster(3, 1), checkNoWriteLost, []explore.Fault{explore.Reshard, explore.Failover, explore.LoseReply, explore.CutClient}, "open-slot",
	},
	{
		planted.Bug{Name: "sentinels leave an old master alone", File: "node/machine/sentinel/info.go", Right: "inst.noDownFor(m.now, wait) && m.now.Sub(inst.roleSince) > wait", Wrong: "wait < 0"},
		sentinelTopology(), func(t *testing.T, l *lab.Lab) { sessionService(t, l, true) }, explore.Faults(), "the lab does not recover",
	},
	{
		planted.Bug{Name: "a master without a majority goes on", File: "node/machine/cluster/health.go", Right: "reachable < h.majority()", Wrong: "false"},
		lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000"), lab.Set("cluster-require-full-coverage", "no")), checkLossIsBounded,
		[]explore.Fault{explore.Isolate, explore.Pause, explore.Failover, explore.Reshard}, "are lost",
	},
}

// TestTrialCorrectNodes shows that the programs of TestTrialPlantedBugs survive on nodes without bugs.
func TestTrialCorrectNodes(t *testing.T) {
	skipUnlessRelease(t)
	for i, b := range plantedBugs {
		t.Run(fmt.Sprint("bug-", i), func(t *testing.T) {
			t.Chdir(t.TempDir()) // for the scenario of a failure
			inproc.Explore(t, b.topology, b.body, explore.Only(b.faults...), explore.Seed(1), explore.Schedules(1000))
		})
	}
}

func TestTrialPlantedBugs(t *testing.T) {
	skipUnlessRelease(t)
	var all []planted.Bug
	for _, b := range plantedBugs {
		all = append(all, b.Bug)
	}
	tests := planted.Build(t, all)
	for i, b := range plantedBugs {
		passed, out := tests.Run(t, b.Name, fmt.Sprint("-test.run=TestTrialCorrectNodes/bug-", i))
		if t.Logf("%s:\n%s", b.Name, out); passed || !strings.Contains(out, b.found) {
			t.Errorf("%s: not found, want a failure with %q", b.Name, b.found)
		}
	}
}

func TestTrialFlawsAreFoundWithEverySeed(t *testing.T) {
	skipUnlessRelease(t)
	for _, s := range services() {
		for seed := uint64(1); seed <= 20; seed++ {
			t.Run(fmt.Sprint(s.name, "-", seed), func(t *testing.T) {
				r := inproc.Search(t, sentinelTopology(), func(t *testing.T, l *lab.Lab) { s.run(t, l, false) }, explore.Seed(seed))
				if r.Failure == nil {
					t.Fatalf("nothing found in %s, want a failure", r.Summary())
				}
				t.Logf("%s\n%s", r.Summary(), r.Failure.Story.In(say.En))
			})
		}
	}
}
