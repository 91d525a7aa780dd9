package clusterwork_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"redislab/exercises/clusterwork"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// A client that reloads its slot map by the clock may learn of a move before it writes to the slot again. The lesson waits for a
// redirection, so that must not happen, whenever the learner types the command.
func TestReshardRedirectsTheProgramAtAnyMoment(t *testing.T) {
	testset.All.Only(t)
	step := 300 * time.Millisecond / time.Duration(testset.SampleSize(4, 20))
	for pause := 900 * time.Millisecond; pause < 1200*time.Millisecond; pause += step {
		inproc.Bubble(t, func(t *testing.T) {
			all := clusterwork.Lessons()
			ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == "clusterwork/reshard" })]
			move := ex.Steps[0]
			move.Do = expect.Sequence(move.Do, func(ctx context.Context, r *kit.Run) error { return r.Sleep(ctx, pause) })
			ex.Steps = []kit.Step{move}
			r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
			defer func() { _ = r.Close() }()
			if err := errors.Join(r.Start(t.Context()), r.RunDo(t.Context()), r.Solve(t.Context())); err != nil {
				t.Fatal(err)
			}
			if got, err := r.Answer(t.Context()); err != nil || got.Key != "redirected" {
				t.Errorf("after a pause of %v: answer %+v, error %v; want redirected", pause, got, err)
			}
		})
	}
}
