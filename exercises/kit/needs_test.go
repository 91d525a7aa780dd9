package kit_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
)

// onTwoNodes starts a lesson on a master and its replica, in simulated time.
func onTwoNodes(t *testing.T, ex kit.Exercise, body func(t *testing.T, r *kit.Runner, exec func(string))) {
	inproc.Bubble(t, func(t *testing.T) {
		ex.ID, ex.Topology = "t/x", lab.OneToOne
		r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
		t.Cleanup(func() { _ = r.Close() })
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		body(t, r, func(line string) {
			if _, err := r.Lab().Exec(t.Context(), line); err != nil {
				t.Error(err)
			}
		})
	})
}

func TestChecksHoldTogether(t *testing.T) {
	rawGet := func(ctx context.Context, r *kit.Run) (string, error) {
		reply, err := r.Ask(ctx, "node-1", "GET", "k")
		return reply.Text, err
	}
	hasOld := expect.Get("node-1", "k", "old")
	for name, c := range map[string]struct {
		first            kit.Check
		together, passes bool
	}{
		"stale":      {hasOld, true, false},
		"any read":   {expect.Reply("node-1", "old", "GETRANGE", "k", "0", "-1"), true, false},
		"script":     {expect.Reply("node-1", "old", "EVAL", "return redis.call('get', 'k')", "0"), true, false},
		"raw read":   {expect.Is("", "", "old", rawGet), true, false},
		"in order":   {hasOld, false, true},
		"happened":   {hasOld.Once(), true, true},
		"writes":     {expect.Reply("node-1", "1", "INCR", "n"), true, true},
		"still true": {expect.Role("node-1", "master"), true, true},
	} {
		t.Run(name, func(t *testing.T) {
			step := kit.Step{Name: "a", Checks: []kit.Check{c.first, expect.Get("node-1", "k", "new")}}
			ex := kit.Exercise{ChecksTogether: c.together, Steps: []kit.Step{step}}
			onTwoNodes(t, ex, func(t *testing.T, r *kit.Runner, exec func(string)) {
				exec("redis-cli -p node-1 set k old")
				time.AfterFunc(time.Second, func() { exec("redis-cli -p node-1 set k new") })
				results := r.Check(t.Context())
				if kit.AllOK(results) != c.passes {
					t.Errorf("results = %+v, want passing = %t", results, c.passes)
				}
			})
		})
	}
}

func TestUnmetNeedStopsTheStep(t *testing.T) {
	step := kit.Step{
		Name:   "a",
		Needs:  []kit.Need{expect.Running("node-2")},
		Checks: []kit.Check{expect.Get("node-1", "k", "v").In(time.Hour)},
	}
	onTwoNodes(t, kit.Exercise{Steps: []kit.Step{step}}, func(t *testing.T, r *kit.Runner, exec func(string)) {
		time.AfterFunc(time.Second, func() { exec("kill node-2") })
		if took := r.Check(t.Context())[0].Took; took > time.Minute {
			t.Errorf("the check waited %s, want it to end early", took)
		}
		var unmet *kit.Unmet
		if err := r.RunDo(t.Context()); !errors.As(err, &unmet) {
			t.Fatalf("RunDo = %v, want an unmet need", err)
		}
		exec("redis-cli -p node-1 set k v")
		if kit.AllOK(r.Check(t.Context())) {
			t.Error("the step passes with an unmet need")
		}
		exec(unmet.Repair[0].Line)
		if !kit.AllOK(r.Check(t.Context())) || !r.Trouble().None() {
			t.Errorf("the step fails after its repair, with trouble %+v", r.Trouble())
		}
	})
}

func TestRolesAreTakenBeforeTheStepAndKept(t *testing.T) {
	fitting := "node-2"
	fixed := kit.Role{Name: "fixed", Default: "node-1"}
	fixed.Candidates = func(context.Context, *kit.Run) ([]string, error) { return []string{fitting}, nil }
	following := kit.Role{Name: "following", Default: "node-1", Candidates: fixed.Candidates, Follows: true}
	ex := kit.Exercise{Steps: []kit.Step{{Name: "a"}, {
		Name:     "b",
		Roles:    []kit.Role{fixed, following},
		Commands: []kit.Cmd{kit.At(fixed.String(), "ECHO {addr:"+following.String()+"}")},
	}}}
	wantNodes := func(t *testing.T, r *kit.Runner, fixed, following string) {
		want := []kit.Cmd{kit.At(fixed, "ECHO "+r.Lab().MustNode(following).Addr())}
		if !slices.Equal(r.Commands(), want) {
			t.Errorf("commands = %v, want %v", r.Commands(), want)
		}
	}
	onTwoNodes(t, ex, func(t *testing.T, r *kit.Runner, _ func(string)) {
		r.Check(t.Context())
		ex.FromStep, ex.FromValues = 1, r.SaveValues()
		r.Next()
		wantNodes(t, r, "node-2", "node-2")
	})
	fitting = "node-1"
	onTwoNodes(t, ex, func(t *testing.T, r *kit.Runner, _ func(string)) { wantNodes(t, r, "node-2", "node-1") })
}

func TestFailureText(t *testing.T) {
	step := kit.Step{Name: "a", Do: expect.Await(expect.Up("node-2"))}
	onTwoNodes(t, kit.Exercise{Steps: []kit.Step{step}}, func(t *testing.T, r *kit.Runner, exec func(string)) {
		exec("kill node-2")
		got := kit.FailureText(r.RunDo(t.Context())).En
		if want := r.Expand("expected: node-2 answers PING; got: no answer from {addr:node-2}"); got != want {
			t.Errorf("text = %q, want %q", got, want)
		}
	})
}
