package exercises_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// The screen peeks at the checks while the learner works. That must neither solve a step nor spoil it.
func TestPeekingChangesNothing(t *testing.T) {
	lessons := exercises.Path().Lessons[:3]
	if testset.All.Runs() {
		lessons = sampleOfLessons(16, exercises.All())
	}
	var tasks, seen int
	for _, ex := range lessons {
		t.Run(ex.ID, func(t *testing.T) {
			inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
				r := startSimulated(t, ex, b)
				for more := true; more; more = r.Next() {
					if isSeen := takeStepWithPeeks(t, r); r.Step().Solvable() {
						tasks++
						if isSeen {
							seen++
						}
					}
				}
			})
		})
	}
	if t.Logf("peeks see %d of %d tasks done", seen, tasks); 2*seen < tasks {
		t.Errorf("peeks see %d of %d tasks done, want most", seen, tasks)
	}
}

func startSimulated(t *testing.T, ex kit.Exercise, b *inproc.Backend) *kit.Runner {
	r := kit.New(ex, b, kit.Do, kit.En)
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	err := r.Start(t.Context())
	if errors.As(err, new(*kit.SkipError)) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	return r
}

// takeStepWithPeeks reports whether a peek sees all checks hold in the end.
func takeStepWithPeeks(t *testing.T, r *kit.Runner) bool {
	ctx, step := t.Context(), r.Step()
	if err := r.RunDo(ctx); err != nil {
		t.Fatal(err)
	}
	for i := 0; i < 4 && step.Solvable(); i++ {
		before := stateOf(r.Lab())
		if r.Peek(ctx) == len(step.Checks) {
			t.Fatalf("step %s: peeks have solved it", step.Name)
		}
		if after := stateOf(r.Lab()); !slices.Equal(after, before) {
			t.Fatalf("step %s: a peek has changed %v to %v", step.Name, before, after)
		}
		time.Sleep(500 * time.Millisecond)
	}
	if err := r.Solve(ctx); err != nil {
		t.Fatal(err)
	}
	r.Peek(ctx)
	if results := r.Check(ctx); !kit.AllOK(results) {
		t.Fatalf("step %s: checks after peeks = %+v, want all to hold", step.Name, results)
	}
	return r.Peek(ctx) == len(step.Checks)
}

func stateOf(l *lab.Lab) (state []string) {
	for _, n := range l.Nodes() {
		state = append(state, fmt.Sprint(n.ID(), " ", n.State()))
	}
	return append(state, fmt.Sprint(l.Faults()))
}
