package cluster_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"redislab/exercises/cluster"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// The tour's explanation says that the program followed ASK and MOVED, and learners should see both again and again.
func TestTourReshardRedirectsTheProgram(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		var program *lab.Observer
		all := cluster.Lessons()
		ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
		reshard := slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == "reshard" })
		ex.Steps[reshard].Do = expect.Sequence(ex.Steps[reshard].Do, func(_ context.Context, r *kit.Run) (err error) {
			program, err = expect.Program.Get(r)
			return err
		})
		r := kit.New(ex, inproc.Sim(), kit.Watch, kit.En)
		defer func() { _ = r.Close() }()
		if err := errors.Join(r.Start(t.Context()), r.SkipTo(t.Context(), reshard), r.RunDo(t.Context())); err != nil {
			t.Fatal(err)
		}
		before := program.Seen().Errors
		if err := r.Solve(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, kind := range []string{"ASK", "MOVED"} {
			if got := program.Seen().Errors[kind] - before[kind]; got < 5 {
				t.Errorf("the program got %s %d times, want at least 5", kind, got)
			}
		}
	})
}

func TestTourPassesOnTheMovedKeyOnly(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		var run *kit.Run
		ctx, all := t.Context(), cluster.Lessons()
		ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
		ex.Begin = expect.Sequence(ex.Begin, func(_ context.Context, r *kit.Run) error {
			run = r
			return nil
		})
		r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
		defer func() { _ = r.Close() }()
		ask := slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == "ask" })
		if err := errors.Join(r.Start(ctx), r.SkipTo(ctx, ask), r.RunDo(ctx)); err != nil {
			t.Fatal(err)
		}
		source, asking, read := r.Commands()[0], r.Commands()[1], r.Commands()[2]
		for _, c := range []struct {
			name  string
			lines []kit.Cmd
			want  bool
		}{
			{"another key", []kit.Cmd{source, kit.At(read.Node, "GET hello")}, false},
			{"without ASKING", []kit.Cmd{read}, false},
			{"a key that hasn't moved", []kit.Cmd{asking, kit.At(read.Node, "GET {cart:17899}:jam")}, false},
			{"a deleted key", []kit.Cmd{kit.At(read.Node, "FLUSHALL"), asking, read}, false},
			{"the moved key", []kit.Cmd{asking, kit.At(read.Node, "SET {cart:17899}:tea 2"), asking, read}, true},
		} {
			if _, err := run.Type(ctx, c.lines...); err != nil {
				t.Fatal(err)
			}
			if got := kit.AllOK(r.Check(ctx)); got != c.want {
				t.Errorf("%s: passes = %t, want %t", c.name, got, c.want)
			}
		}
	})
}
