package clusterkit_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// While a node does not know who has the slots of node-1, writes fail there. That is only forgiven during a failover of node-1.
func TestSlotsWithoutMaster(t *testing.T) {
	// unheard has node-2 hear nothing from a node until writes fail.
	unheard := func(node string, do kit.Cmd) expect.Action {
		return expect.Sequence(
			func(_ context.Context, r *kit.Run) error {
				err := r.Lab.Cut(node, "node-2", view.BusLink)
				synctest.Wait() // or a packet from just before the cut could give node-2 the slots back
				return err
			},
			expect.TypeLines(do),
			awaitOutage(false),
			func(_ context.Context, r *kit.Run) error { return r.Lab.Heal() },
			awaitOutage(true),
		)
	}
	for _, tt := range []struct {
		name  string
		solve expect.Action
		holds bool
	}{
		{"failover", unheard("node-5", kit.At("node-5", "CLUSTER FAILOVER")), true},
		{"no failover", unheard("node-1", kit.At("node-2", "CLUSTER DELSLOTSRANGE 0 5460")), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				run, err := runRedirectedWriterStep(t, tt.solve)
				if errors.Is(err, kit.ErrChecks) == tt.holds || !errors.Is(err, kit.ErrChecks) && err != nil {
					t.Errorf("error = %v, want the checks to pass: %v", err, tt.holds)
				}
				program, err := expect.Program.Get(run)
				if err != nil {
					t.Fatal(err)
				}
				all := program.Seen().Outages
				if len(all) != 1 || all[0].First != clusterkit.SlotNotServedReply || all[0].To.IsZero() {
					t.Fatalf("not one outage that is over and began with %q: %+v", clusterkit.SlotNotServedReply, all)
				}
				if tt.holds {
					wantOutageCounted(t, run.Lab.Events(), all[0], clusterkit.NodeTimeoutVal.Or(run, 0))
				}
			})
		})
	}
}

// awaitOutage waits until the program's writes fail, or until that is over.
func awaitOutage(over bool) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		return r.Until(ctx, clusterkit.ElectionTimeout, "an outage", func(context.Context) error {
			program, err := expect.Program.Get(r)
			if err == nil && !slices.ContainsFunc(program.Seen().Outages, func(o view.Outage) bool { return o.To.IsZero() != over }) {
				err = errors.New("no such outage yet")
			}
			return err
		})
	}
}

// runRedirectedWriterStep takes a step in which a program sends writes for the slots of node-1 to node-2, which answers MOVED as long as it knows their master.
func runRedirectedWriterStep(t *testing.T, solve expect.Action) (run *kit.Run, err error) {
	program := func(_ context.Context, r *kit.Run) error {
		run = r
		seen := r.Lab.NewObserver()
		expect.Program.Set(r, seen)
		client := seen.Client(r.Lab.MustNode("node-2"))
		r.Background(func(ctx context.Context) {
			for r.Sleep(ctx, 20*time.Millisecond) == nil {
				client.Set(ctx, view.KeyIn(clusterkit.FirstSlot1), "x", 0)
			}
		})
		return nil
	}
	step := kit.Step{Name: "s", Do: program, Solve: solve, Checks: []kit.Check{clusterkit.NoFailedWrites(0)}}
	_, err = kit.New(clusterkit.WithLessonDefaults(kit.Exercise{ID: "t/x", Topology: clusterkit.SixNodes, Steps: []kit.Step{step}}), inproc.Sim(), kit.Watch, kit.En).RunAll(t.Context())
	return run, err
}

// wantOutageCounted changes an outage of the moment between two owners, so that something else must have caused it. None of these may be forgiven.
func wantOutageCounted(t *testing.T, events []view.Event, moment view.Outage, timeout time.Duration) {
	t.Helper()
	for name, change := range map[string]func(*view.Outage){
		"it began before the failover":         func(o *view.Outage) { o.From = o.From.Add(-timeout) },
		"it was over before the failover":      func(o *view.Outage) { o.From, o.To = o.From.Add(-timeout), o.To.Add(-timeout) },
		"it lasts longer than the timeout":     func(o *view.Outage) { o.To = o.To.Add(timeout) },
		"it came long after the failover":      func(o *view.Outage) { o.From, o.To = o.From.Add(timeout), o.To.Add(timeout) },
		"it still lasts":                       func(o *view.Outage) { o.To = time.Time{} },
		"the slots are those of another shard": func(o *view.Outage) { o.Shard = "node-3" },
		"it began with another error":          func(o *view.Outage) { o.First = "CLUSTERDOWN The cluster is down" },
	} {
		other := moment
		change(&other)
		if clusterkit.IsHandoverGap(events, other, timeout) {
			t.Errorf("%s, and it is forgiven: %+v, want it to count as a failure", name, other)
		}
	}
	if moment.From = moment.From.Add(-timeout / 4); !clusterkit.IsHandoverGap(events, moment, timeout) {
		t.Errorf("its write had waited for the end of the failover, and it counts: %+v", moment)
	}
}
