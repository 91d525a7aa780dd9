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
	"redislab/node/testset"
)

// The tour's explanation says that the program followed ASK and MOVED, and learners should see both again and again.
func TestTourReshardRedirectsTheProgram(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		var program *lab.Observer
		all := cluster.Lessons()
		ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
		last := &ex.Steps[len(ex.Steps)-1]
		last.Do = expect.Sequence(last.Do, func(_ context.Context, r *kit.Run) (err error) {
			program, err = expect.Program.Get(r)
			return err
		})
		r := kit.New(ex, inproc.Sim(), kit.Watch, kit.En)
		defer func() { _ = r.Close() }()
		if err := errors.Join(r.Start(t.Context()), r.SkipTo(t.Context(), len(ex.Steps)-1), r.RunDo(t.Context())); err != nil {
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
