package kit_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
)

func TestValuesSurviveInJSON(t *testing.T) {
	const took kit.Key[time.Duration] = "took"
	const opaque kit.Key[struct{ n int }] = "opaque"
	inproc.Bubble(t, func(t *testing.T) {
		var run *kit.Run
		ex := kit.Exercise{Topology: lab.Single, Begin: func(_ context.Context, r *kit.Run) error {
			if run == nil {
				took.Set(r, 2*time.Second)
				opaque.Set(r, struct{ n int }{1})
				r.Measure("keys", "键", 3)
			}
			run = r
			return nil
		}}
		for range 3 {
			r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
			startErr := r.Start(t.Context())
			data, err := json.Marshal(r.SaveValues())
			ex.FromValues = nil
			if err := errors.Join(startErr, err, json.Unmarshal(data, &ex.FromValues), r.Close()); err != nil {
				t.Fatal(err)
			}
		}
		value, text, measures := took.Or(run, 0), run.Expand("{val:took}"), run.Values.Measures()
		if value != 2*time.Second || text != "2s" || len(measures) != 1 {
			t.Errorf("got %v, %q and the measures %v, want 2s twice and one measure", value, text, measures)
		}
		if got, err := opaque.Get(run); err == nil {
			t.Errorf("a value that JSON can't keep = %v, want an error", got)
		}
	})
}
