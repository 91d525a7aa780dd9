package explore

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
)

// fakePlayer returns a player without labs. A run fails if fails says so about its lines.
func fakePlayer(fails func(lines string) bool) Player {
	return func(_ context.Context, job Job) (Outcome, error) {
		o := Outcome{Verdict: Passed, Strikes: job.Strikes, Profile: Profile{Lasts: time.Minute, Commands: []string{"set"}}}
		var at time.Duration
		for _, s := range job.Steps {
			at += s.After
			o.Strikes = append(o.Strikes, Strike{Fault: s.Fault, At: at, For: s.For, Begin: []string{"wait 1s #" + string(s.Fault)}})
			o.Features = append(o.Features, fmt.Sprint(s.Fault, s.Target, s.Moment))
		}
		for _, s := range o.Strikes {
			o.Lines = append(o.Lines, commands.TypedLine{At: s.At, Line: s.Begin[0]})
		}
		if fails(job.Scenario + lab.Scenario{Lines: o.Lines}.String()) {
			o.Verdict = Failed
		}
		return o, nil
	}
}

func settingsFor(t *testing.T, topology lab.Topology, opts ...Option) Settings {
	t.Setenv(seedEnvVar, "")
	t.Setenv(schedulesEnvVar, "")
	s, err := NewSettings(topology, opts...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSeedDeterminesSchedules(t *testing.T) {
	tried := func(seed uint64, slow int) (all []string) {
		var mu sync.Mutex
		play := fakePlayer(func(string) bool { return false })
		_, err := Search(t.Context(), settingsFor(t, lab.Sentinel(3, 2), Seed(seed)), func(ctx context.Context, job Job) (Outcome, error) {
			for range 50 * (len(job.Steps) % slow) {
				runtime.Gosched()
			}
			mu.Lock()
			defer mu.Unlock()
			all = append(all, fmt.Sprint(job.Steps))
			return play(ctx, job)
		}, nil)
		if err != nil {
			t.Fatal(err)
		}
		slices.Sort(all)
		return all
	}
	if a := tried(7, 1); len(a) != 301 || !slices.Equal(a, tried(7, 3)) || slices.Equal(a, tried(8, 1)) {
		t.Error("the schedules don't depend on the seed alone")
	}
}

// A search of a few schedules must not miss the failures that every deployment meets.
func TestFirstSchedulesAreTheStandardFailures(t *testing.T) {
	var mu sync.Mutex
	var played []string
	play := fakePlayer(func(string) bool { return false })
	_, err := Search(t.Context(), settingsFor(t, lab.Cluster(3, 1), Seed(1), Schedules(12), Without(Reshard)), func(ctx context.Context, job Job) (Outcome, error) {
		var faults []string
		for _, s := range job.Steps {
			faults = append(faults, fmt.Sprint(s.Fault, " ", s.Target, " lasting=", s.IsLasting))
		}
		mu.Lock()
		defer mu.Unlock()
		played = append(played, strings.Join(faults, ", "))
		o, err := play(ctx, job)
		o.Moments = []CommandMoment{{Node: "node-1", Client: "client", Command: "set", IsWrite: true}}
		return o, err
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"kill master lasting=true", "power-off master lasting=true", "pause master lasting=true", "kill replica lasting=true",
		"failover master lasting=false, kill master lasting=true",
	} {
		if !slices.Contains(played, want) {
			t.Errorf("the first schedules lack %q:\n%s", want, strings.Join(played, "\n"))
		}
	}
}

func TestFailureIsMinimized(t *testing.T) {
	needs := func(lines string) bool {
		return strings.Contains(lines, "#pause") && strings.Contains(lines, "#drop") && strings.Contains(lines, "#stop")
	}
	r, err := Search(t.Context(), settingsFor(t, lab.Sentinel(3, 2), Seed(1), Schedules(100_000)), fakePlayer(needs), nil)
	if err != nil || r.Failure == nil {
		t.Fatalf("got %v, %v; want a failure", r.Summary(), err)
	}
	lines := r.Failure.Scenario.Lines
	if len(lines) != 3 || r.Failure.Repeated != confirmReplayCount || slices.ContainsFunc(lines, func(l commands.TypedLine) bool { return l.At%time.Second != 0 }) {
		t.Errorf("want 3 lines at whole seconds that fail in every replay, got:\n%s", r.Failure.In("en"))
	}
}

func TestBudgets(t *testing.T) {
	for _, c := range []struct {
		topology   lab.Topology
		there, hit string
		within     Budget // the smallest that allows it
	}{
		{lab.Sentinel(3, 2), "", "node-1", OneNode},
		{lab.Sentinel(3, 2), "node-1", "node-1", OneNode},
		{lab.Sentinel(3, 2), "node-1", "sentinel-1", Minority},
		{lab.Sentinel(3, 2), "node-1", "node-2", Anything},
		{lab.Sentinel(3, 2), "", "sentinel-1 sentinel-2", Anything},
		{lab.Sentinel(5, 4), "node-1 sentinel-1", "node-2 sentinel-2", Minority},
		{lab.Cluster(3, 1), "node-1", "node-4", Minority}, // a replica of another master
		{lab.Cluster(3, 1), "node-1", "node-5", Anything}, // its own
		{lab.Cluster(3, 1), "node-1", "node-2", Anything},
		{lab.Cluster(5, 1), "node-1", "node-2", Minority},
	} {
		var v lab.View
		for _, n := range c.topology.Nodes {
			v.Nodes = append(v.Nodes, lab.NodeView{ID: n.ID, Role: n.Role()})
		}
		there := damagedNodes{}.afterStrike(Strike{Damages: strings.Fields(c.there)}, v)
		for i, b := range Budgets() {
			if got := b.allows(Strike{Damages: strings.Fields(c.hit)}, there, v, c.topology); got != (i >= slices.Index(Budgets(), c.within)) {
				t.Errorf("%s with %q damaged: %s allows %q: %v, want %v", c.topology.Name, c.there, b, c.hit, got, !got)
			}
		}
	}
}

func TestWrongSettings(t *testing.T) {
	for want, opt := range map[string]Option{
		`there is no fault "kil"`:      Without("kil"),
		`there is no budget "most"`:    Within("most"),
		"at least one schedule":        Schedules(0),
		"none of the faults [reshard]": Only(Reshard),
		"leave out TLS":                On(lab.Topology{TLS: true}),
	} {
		t.Setenv(schedulesEnvVar, "")
		if _, err := NewSettings(lab.Single(), opt); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	t.Setenv(seedEnvVar, "abc")
	if _, err := NewSettings(lab.Single()); err == nil || !strings.Contains(err.Error(), "REDISLAB_SEED=abc") {
		t.Errorf("got %v, want an error containing %q", err, "REDISLAB_SEED=abc")
	}
}
