package expect_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// Each check must fail before the commands are typed and hold afterwards.
func TestChecksFailThenHold(t *testing.T) {
	tests := []struct {
		name  string
		typed []kit.Cmd
		check kit.Check
	}{
		{"get", []kit.Cmd{kit.At("node-1", "SET a 1")}, expect.Get("node-2", "a", "1")},
		{"no key", []kit.Cmd{kit.At("node-1", "DEL old")}, expect.NoKey("node-2", "old")},
		{"reply", []kit.Cmd{kit.At("node-1", "RPUSH l x y")}, expect.Reply("node-1", "2", "LLEN", "l")},
		{"fails", []kit.Cmd{kit.At("node-1", "SET a text")}, expect.Fails("node-1", "ERR value is not an integer", "INCR", "a")},
		{"refused", []kit.Cmd{kit.At("node-2", "SET a 1")}, expect.Refused("node-2", "READONLY")},
		{"refused again", []kit.Cmd{kit.At("node-2", "SET a 1")}, expect.RefusedAgain("node-2", "READONLY", "SET", "a", "2")},
		{"called", []kit.Cmd{kit.At("node-1", "STRLEN a"), kit.At("node-1", "STRLEN a")}, expect.Called("node-1", "strlen", 2)},
		{"rises", []kit.Cmd{kit.At("node-1", "SET a 1")}, expect.Rises("node-1", "replication", "master_repl_offset", 20)},
		{"config", []kit.Cmd{kit.At("node-1", "CONFIG SET hz 20")}, expect.Config("node-1", "HZ", "20")},
		{"role", []kit.Cmd{kit.At("node-2", "REPLICAOF NO ONE")}, expect.Role("node-2", "master")},
		{"link down", []kit.Cmd{kit.At(kit.LabNode, "kill master")}, expect.LinkDown("node-2")},
		{"replicas", []kit.Cmd{kit.At(kit.LabNode, "kill node-2")}, expect.Replicas("node-1", 0)},
		{"down", []kit.Cmd{kit.At(kit.LabNode, "kill node-2")}, expect.Down("node-2")},
		{"restarted", []kit.Cmd{kit.AtLab("kill node-2"), kit.AtLab("restart node-2")}, expect.Both(expect.Restarted("node-2"), expect.Up("node-2"))},
		{"one is master", []kit.Cmd{kit.At("node-2", "REPLICAOF NO ONE")}, expect.OneIsMaster("node-2", "node-2")},
		{"both", []kit.Cmd{kit.At("node-1", "SET a 1")}, expect.Both(expect.InSync("node-2", "node-1"), expect.Get("node-2", "a", "1"))},
		{"stranger", []kit.Cmd{kit.At("node-1", "CONFIG SET requirepass x")}, expect.Stranger("node-1", "NOAUTH", "GET", "a")},
		{"logged", []kit.Cmd{kit.At("node-2", "REPLICAOF NO ONE")}, expect.Logged("node-2", "MASTER MODE enabled")},
		{"follows", []kit.Cmd{kit.At("node-1", "REPLICAOF {host:node-2} {port:node-2}"), kit.At("node-2", "REPLICAOF NO ONE")},
			expect.Follows("node-1", "node-2")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			proveFailsThenHolds(t, tt.typed, tt.check)
		})
	}
}

func TestClusterChecksFailThenHold(t *testing.T) {
	three := func() lab.Topology {
		return lab.Cluster(3, 0, backend.Directive{Name: "cluster-node-timeout", Value: "1000"})
	}
	tests := []struct {
		name, typed string
		check       kit.Check
	}{
		{"info", "CLUSTER BUMPEPOCH", expect.ClusterInfo("node-1", "cluster_current_epoch", "4")},
		{"slot", "CLUSTER SETSLOT 0 NODE {id:node-2}", expect.HasSlot("node-2", 0)},
		{"considers", "SHUTDOWN NOSAVE", expect.Considers("node-1", "node-2", view.HealthFail)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			runStepOnTopology(t, three, kit.Step{Name: "s", Commands: []kit.Cmd{kit.At("node-2", tt.typed)}, Checks: []kit.Check{tt.check}})
		})
	}
}

// A lost replica does not count as a new one, and a paused node does not count as down.
func TestTheOppositeDoesNotPass(t *testing.T) {
	for _, tt := range []struct {
		typed string
		check kit.Check
	}{
		{"kill node-2", expect.Rises("node-1", "replication", "connected_slaves", 1)},
		{"pause node-2", expect.Down("node-2")},
	} {
		step := kit.Step{Name: "s", Commands: []kit.Cmd{kit.AtLab(tt.typed)}, Checks: []kit.Check{tt.check}}
		inproc.Bubble(t, func(t *testing.T) {
			ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: func() lab.Topology { return lab.OneToMany(2) }}
			if _, err := kit.New(ex, inproc.Sim(), kit.Do, kit.En).RunAll(t.Context()); !errors.Is(err, kit.ErrChecks) {
				t.Errorf("%s: %v, want %v", tt.typed, err, kit.ErrChecks)
			}
		})
	}
}

// A command that was refused for another reason does not prove that the node refuses this one.
func TestRefusedAgainSendsItsOwnCommand(t *testing.T) {
	check := expect.RefusedAgain("node-2", "READONLY", "GET", "a")
	step := kit.Step{Name: "s", Commands: []kit.Cmd{kit.At("node-2", "SET a 1")}, Checks: []kit.Check{check}}
	inproc.Bubble(t, func(t *testing.T) {
		ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: lab.OneToOne}
		if _, err := kit.New(ex, inproc.Sim(), kit.Do, kit.En).RunAll(t.Context()); !errors.Is(err, kit.ErrChecks) {
			t.Errorf("got %v, want %v", err, kit.ErrChecks)
		}
	})
}

func TestSameDataNoticesADifference(t *testing.T) {
	differ := func(ctx context.Context, r *kit.Run) error {
		_, err := r.Type(ctx,
			kit.Cmd{Node: "node-2", Line: "CONFIG SET replica-read-only no"}, kit.Cmd{Node: "node-2", Line: "SET a 1"})
		return err
	}
	check := expect.SameData("node-1", "node-2")
	step := kit.Step{Name: "s", Do: differ, Commands: []kit.Cmd{{Node: "node-2", Line: "DEL a"}}, Checks: []kit.Check{check}}
	runStep(t, step)
}

func proveFailsThenHolds(t *testing.T, typed []kit.Cmd, check kit.Check) {
	t.Helper()
	old := func(ctx context.Context, r *kit.Run) error {
		if _, err := expect.Ask(ctx, r, "node-1", "SET", "old", "x"); err != nil {
			return err
		}
		return r.Until(ctx, expect.SyncWithin, "old arrives", func(ctx context.Context) error {
			_, err := expect.Get("node-2", "old", "x").Probe(ctx, r)
			return err
		})
	}
	runStep(t, kit.Step{Name: "s", Do: old, Commands: typed, Checks: []kit.Check{check}})
}

// runStep runs one step in Do mode, which proves that its checks fail before the commands and hold
// after them.
func runStep(t *testing.T, step kit.Step) {
	t.Helper()
	runStepOnTopology(t, func() lab.Topology {
		return lab.OneToOne().With(backend.Directive{Name: expect.DebugOn, Value: "yes"})
	}, step)
}

func runStepOnTopology(t *testing.T, topology func() lab.Topology, step kit.Step) {
	t.Helper()
	inproc.Bubble(t, func(t *testing.T) {
		ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: topology}
		if _, err := kit.New(ex, inproc.Sim(), kit.Do, kit.En).RunAll(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// What a check saw reads as a sentence, whatever the values are.
func TestWordsOfUnsolvedChecks(t *testing.T) {
	want := []string{
		"x (expected no value)", "(nil), not 1", "x, not (y)", "errorstat_READONLY is still 0 (expected at least 1)",
	}
	step := kit.Step{Name: "s", Do: kit.Lines(kit.At("node-1", "SET old x")), Commands: []kit.Cmd{kit.At("node-1", "PING")}, Checks: []kit.Check{
		expect.NoKey("node-1", "old"), expect.Get("node-1", "a", "1"), expect.Get("node-1", "old", "(y)"), expect.Refused("node-1", "READONLY"),
	}}
	inproc.Bubble(t, func(t *testing.T) {
		ex := kit.Exercise{ID: "t/x", Chapter: "t", Steps: []kit.Step{step}, Topology: lab.Single}
		rep, err := kit.New(ex, inproc.Sim(), kit.Do, kit.En).RunAll(t.Context())
		if !errors.Is(err, kit.ErrChecks) {
			t.Fatalf("got %v, want %v", err, kit.ErrChecks)
		}
		for i, res := range rep.Steps[0].Unsolved {
			if res.Seen != want[i] {
				t.Errorf("%s: saw %q, want %q", res.Check, res.Seen, want[i])
			}
		}
	})
}

func TestWipedReplicaResyncsWithoutAnotherKill(t *testing.T) {
	started, killed := expect.Kind(view.EventStarted, "node-2"), expect.Kind(view.EventKilled, "node-1")
	steps := []kit.Step{{
		Name:     "s",
		Do:       expect.StoreSyncs("node-1"),
		Commands: []kit.Cmd{kit.AtLab("kill node-2"), kit.AtLab("wipe node-2"), kit.AtLab("restart node-2")},
		Checks: []kit.Check{
			expect.Resynced("node-1", 1, 0),
			expect.NoEvent("no kill", "没有杀死", time.Second, time.Second, started, killed),
		},
	}}
	expect.MarkTurns(steps)
	runStep(t, steps[0])
}
