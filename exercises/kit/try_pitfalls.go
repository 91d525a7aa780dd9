package kit

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
)

// TestPitfalls applies the pitfalls of all steps: at least one check must still fail after each, and after a fatal one the lab must report
// that the step is lost. It runs in a testing/synctest bubble, like TestSim.
func TestPitfalls(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise) {
	for _, ex := range exs {
		for at, step := range ex.Steps {
			for _, p := range step.Pitfalls {
				t.Run(ex.ID+"/"+step.Name+"/"+p.Name, func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						ctx, cancel := context.WithCancel(t.Context())
						defer cancel()
						r := New(ex, backend(t), Do, En)
						if err := r.tryPitfall(ctx, at, p); err != nil {
							t.Error(err)
						} else if res := r.Check(ctx); AllOK(res) {
							t.Errorf("all checks hold after a cure that does not help: %+v", res)
						} else if p.Fatal && r.Trouble().Lost == (Text{}) {
							t.Errorf("the lab has not noticed that the step can't be solved any more: %+v", res)
						}
						if err := r.Close(); err != nil {
							t.Error(err)
						}
						time.Sleep(bubbleDrainTime)
					})
				})
			}
		}
	}
}

// tryPitfall takes all steps before step at, and applies a wrong fix there.
func (r *Runner) tryPitfall(ctx context.Context, at int, p Pitfall) error {
	if err := r.Start(ctx); err != nil {
		return err
	}
	for r.At() < at {
		if _, err := r.takeStep(ctx, false); err != nil {
			return err
		}
		r.Next()
	}
	if err := r.RunDo(ctx); err != nil {
		return err
	}
	_, err := r.currentRun().Type(ctx, p.Commands...)
	return err
}
