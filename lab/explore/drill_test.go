package explore_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

// drill runs a drill inside a bubble, so its minutes take no time.
func drill(t *testing.T, topology lab.Topology, d explore.Drill, program func(ctx context.Context, l *lab.Lab)) (rows []explore.DrillRow, err error) {
	inproc.Bubble(t, func(t *testing.T) {
		if d.Settings, err = explore.NewSettings(topology, explore.InRealTime(cmp.Or(d.Settings.Speed, 1)), explore.Workers(4)); err != nil {
			t.Fatal(err)
		}
		d.WarmUp, d.Timeout, d.Outage = 10*time.Second, 20*time.Second, 10*time.Second
		d.Open = func(run *explore.Run) (lab.Backend, error) {
			return inproc.New(inproc.Recording(run), inproc.Apart(64<<20)), nil
		}
		d.Program = func(ctx context.Context, l *lab.Lab) (string, bool, error) {
			defer goredis.CaptureLog(lists.Map(l.Nodes(), (*lab.Node).Addr))()
			program(ctx, l)
			return "", false, nil
		}
		rows, err = d.Run(t.Context(), func() {})
	})
	return rows, err
}

func plainClient(l *lab.Lab, node string) redis.UniversalClient {
	return redis.NewClient(&redis.Options{Addr: l.MustNode(node).Addr(), Dialer: l.Dialer(lab.ClientEnd), MaxRetries: -1, DialerRetries: 1})
}

func (w workload) on(fragile string) func(context.Context, *lab.Lab) {
	return func(ctx context.Context, l *lab.Lab) {
		w.run(ctx, func() redis.UniversalClient { return plainClient(l, "node-1") }, fragile)
	}
}

func english(texts ...[]say.Text) string {
	return strings.Join(lists.Map(slices.Concat(texts...), func(t say.Text) string { return t.En }), "\n")
}

func summary(rows []explore.DrillRow, err error) string {
	if err != nil {
		return err.Error()
	}
	return strings.Join(lists.Map(rows, func(r explore.DrillRow) string {
		return strings.Join(append([]string{r.Name, r.Verdict.In(say.En)}, r.Codes...), " ")
	}), ", ")
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

func TestDrillNamesTheOneActivityThatEnds(t *testing.T) {
	for _, w := range testset.Variants(1, workloads()) {
		t.Run(w.name, func(t *testing.T) {
			rows, err := drill(t, lab.Single(), explore.Drill{}, w.on(""))
			if len(rows) != 6 || slices.ContainsFunc(rows, func(r explore.DrillRow) bool { return r.Verdict != verdict.Passed }) {
				t.Errorf("the original: %s, want six rows that pass", summary(rows, err))
			}
			for _, a := range w.activities {
				rows, err := drill(t, lab.Single(), explore.Drill{Only: []string{"restart"}}, w.on(a.name))
				if err != nil || rows[0].Verdict != verdict.Passed || rows[1].Verdict != verdict.Failed {
					t.Errorf("without %s: %s, want a failed restart", a.name, summary(rows, err))
					continue
				}
				stuck := slices.DeleteFunc(rows[1].Stuck, func(name say.Text) bool { return strings.HasPrefix(name.En, "MESSAGE ") })
				if got := english(stuck); strings.ReplaceAll(got, "`", "") != a.name || !strings.Contains(english(rows[1].Facts), got) {
					t.Errorf("stuck: %s, want only %s, with facts. They are:\n%s", got, a.name, english(rows[1].Facts))
				}
			}
		})
	}
}

// during returns an activity that runs only between two times after the program's start.
func during(from, until time.Duration, a activity) activity {
	began, step := time.Now(), a.step
	a.step = func(ctx context.Context, c redis.UniversalClient) error {
		if age := time.Since(began); age < from || age > until {
			return nil
		}
		return step(ctx, c)
	}
	return a
}

func TestDrillChoosesWhatToWatch(t *testing.T) {
	push, pop := sending("LPUSH jobs", "LPUSH", "jobs", "x"), sending("RPOP jobs", "RPOP", "jobs")
	const passed, failed = "control passed, restart passed", "control passed, restart failed stopped"
	for _, c := range []struct {
		name        string
		from, until time.Duration // when it pops
		drill       explore.Drill
		want        string
	}{
		{"only at the start", 0, 8 * time.Second, explore.Drill{}, passed},
		{"ends by itself later", 0, 14 * time.Second, explore.Drill{}, "control not judged stopped, restart not judged stopped"},
		{"begins late in the warm-up", 7 * time.Second, time.Hour, explore.Drill{}, failed},
		{"begins after the warm-up", 14 * time.Second, time.Hour, explore.Drill{}, failed},
		{"ignored", 0, time.Hour, explore.Drill{Ignore: []string{"rpop"}}, passed},
		{"all but one ignored", 0, time.Hour, explore.Drill{Ignore: []string{"*"}, Require: []string{"LPUSH jobs"}}, passed},
		{"required beats ignored", 0, time.Hour, explore.Drill{Ignore: []string{"* jobs"}, Require: []string{"RPOP j*"}}, failed},
		{"all ignored", 0, time.Hour, explore.Drill{Ignore: []string{"*"}}, "control not judged idle, restart not judged idle"},
		{"required, but ends", 0, 9 * time.Second, explore.Drill{Require: []string{"RPOP"}}, "control not judged stopped, restart not judged stopped"},
		{"required, but never seen", 0, time.Hour, explore.Drill{Require: []string{"LPOP jobs"}},
			"a required activity is missing: the program has never done \"LPOP jobs\". Correct the name, or raise --warm-up. It did LPUSH `jobs`, RPOP `jobs`"},
	} {
		c.drill.Only = []string{"restart"}
		rows, err := drill(t, lab.Single(), c.drill, func(ctx context.Context, l *lab.Lab) {
			workload{activities: []activity{push, during(c.from, c.until, pop)}}.on(pop.name)(ctx, l)
		})
		if got := summary(rows, err); got != c.want || err != nil && !errors.Is(err, explore.ErrNotSeen) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestDrillRepeatsAtOtherMoments(t *testing.T) {
	program := func(ctx context.Context, l *lab.Lab) { // it gives up only if the fault comes after its twelfth second
		c, began := plainClient(l, "node-1"), time.Now()
		defer c.Close()
		for hasFailed := false; ctx.Err() == nil; wait(ctx, 300*time.Millisecond) {
			if err := c.Incr(ctx, "n").Err(); err != nil && !hasFailed && time.Since(began) > 12*time.Second {
				<-ctx.Done()
			} else if err != nil {
				hasFailed = true
			}
		}
	}
	for repeat, want := range map[int]string{1: "passed 0/1", 4: "failed 3/4"} {
		rows, err := drill(t, lab.Single(), explore.Drill{Only: []string{"restart"}, Repeat: repeat}, program)
		if err != nil || fmt.Sprintf("%s %d/%d", rows[1].Verdict.In(say.En), rows[1].FailedPlays, rows[1].Plays) != want {
			t.Errorf("%d plays: %+v, %v; want %s", repeat, rows, err, want)
		}
	}
}

func TestDrillLimitsTheDelay(t *testing.T) {
	program := func(ctx context.Context, l *lab.Lab) {
		c := plainClient(l, "node-1")
		defer c.Close()
		for ; ctx.Err() == nil; wait(ctx, 300*time.Millisecond) {
			if c.Incr(ctx, "n").Err() != nil {
				wait(ctx, 15*time.Second)
			}
		}
	}
	for limit, want := range map[time.Duration]string{0: "passed", 10 * time.Second: "failed slow", 16 * time.Second: "passed"} {
		rows, err := drill(t, lab.Single(), explore.Drill{Only: []string{"restart"}, MaxDelay: limit}, program)
		if got := summary(rows, err); got != "control passed, restart "+want || rows[1].Delay().Round(2*time.Second) != 14*time.Second {
			t.Errorf("at most %s: %s in %+v; want %s, about 14 s late", limit, got, rows, want)
		}
	}
}

func TestDrillStartsTheProgramDuringAFault(t *testing.T) {
	topology := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"))
	for needs, want := range map[string]string{
		"node-1":     "control passed, no-sentinel passed, no-replica passed",
		"node-2":     "control passed, no-sentinel passed, no-replica failed not-started",
		"sentinel-1": "control passed, no-sentinel failed not-started, no-replica passed",
	} {
		rows, err := drill(t, topology, explore.Drill{Only: []string{"no-sentinel", "no-replica"}}, func(ctx context.Context, l *lab.Lab) {
			c := plainClient(l, needs)
			defer c.Close()
			w := workloads()[0]
			if c.Ping(ctx).Err() != nil {
				w.activities = w.activities[:1]
			}
			w.on("")(ctx, l)
		})
		if got := summary(rows, err); got != want {
			t.Errorf("a consumer that needs %s: %s, want %s", needs, got, want)
		}
	}
}

func TestDrillGivesNoAdviceThatTheFactsRefute(t *testing.T) {
	topology := lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000"))
	rows, err := drill(t, topology, explore.Drill{Only: []string{"kill"}}, func(ctx context.Context, l *lab.Lab) {
		first, third := plainClient(l, "node-1"), plainClient(l, "node-3")
		defer first.Close()
		defer third.Close()
		for first.Incr(ctx, "b").Err() == nil && third.Incr(ctx, "a").Err() == nil { // then its pool is used up
			wait(ctx, 300*time.Millisecond)
		}
		<-ctx.Done()
	})
	if got := summary(rows, err); got != "control passed, kill failed stopped" || len(rows[1].Advice) > 0 || len(rows[1].Stuck) != 2 {
		t.Errorf("got %s in %+v, want both shards stuck, and no advice", got, rows)
	}
}

func TestDrillOnABusyMachine(t *testing.T) {
	for lateRuns, want := range map[int32]string{
		3:    "control passed, disconnect passed, restart passed",
		1000: "control not judged overloaded, disconnect not judged overloaded, restart not judged overloaded",
	} {
		var runs, limit atomic.Int32
		d := explore.Drill{Only: []string{"disconnect", "restart"}, OnBusy: func(n int) { limit.Store(int32(n)) }}
		d.Settings.Speed = 10
		rows, err := drill(t, lab.Single(), d, func(ctx context.Context, l *lab.Lab) {
			if runs.Add(1) > lateRuns {
				workloads()[0].on("")(ctx, l)
				return
			}
			l.MustNode("node-1").Client().Get(ctx, "k")
			for range 150 { // three seconds of work that the fast clock waits for
				l.Clock().AfterFunc(time.Millisecond, func() { time.Sleep(20 * time.Millisecond) })
			}
			wait(ctx, 5*time.Second) // then the program exits, as after a timeout
		})
		if got := summary(rows, err); got != want || limit.Load() != 1 {
			t.Errorf("%d late runs: %s with at most %d at a time, want %s with 1", lateRuns, got, limit.Load(), want)
		}
	}
}
