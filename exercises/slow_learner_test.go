package exercises_test

import (
	"errors"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// readingPause is how long some people read or talk between two steps.
const readingPause = 3 * time.Minute

// A lesson waits for its learner: no step may fail because of the time since the previous one, or since the lab did its part.
func TestSlowReaders(t *testing.T) {
	testset.All.Only(t)
	for _, ex := range sampleOfLessons(26, lessonsUnderTest()) {
		t.Run(ex.ID, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) { runWithReadingPauses(t, ex) })
		})
	}
}

func runWithReadingPauses(t *testing.T, ex kit.Exercise) {
	r := kit.New(ex, inproc.Sim(), kit.Watch, kit.En)
	defer func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := r.Start(t.Context()); errors.As(err, new(*kit.SkipError)) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	for more := true; more; more = r.Next() {
		time.Sleep(readingPause)
		if err := r.RunDo(t.Context()); err != nil {
			t.Fatalf("step %s: %v", r.Step().Name, err)
		}
		if r.Step().Do != nil && r.Step().Solvable() {
			time.Sleep(readingPause)
		}
		if err := r.Solve(t.Context()); err != nil {
			t.Fatalf("step %s: %v", r.Step().Name, err)
		}
		for _, res := range r.Check(t.Context()) {
			if !res.OK {
				t.Fatalf("step %s: awaited %q, saw %q, want the check to pass", r.Step().Name, res.Awaited, res.Seen)
			}
		}
	}
}
