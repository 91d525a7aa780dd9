package lesson_test

import (
	"context"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/saved/state"
)

// A learner who cancels the lab's solution and comes back still knows the solution.
func TestACancelledSolutionCounts(t *testing.T) {
	for _, keys := range [][]string{nil, {"/i"}, {"/r", "enter"}} {
		d := newDriverOf(t, challengeExercise(), kit.Do, kit.En, 80, 40, func(s *fake.Session) { s.SolveErrs = []error{context.Canceled} }).start()
		d.press("/s", "s").wantText("Cancelled.")
		d.press(keys...).press("/q", "y")
		d.reopen(challengeExercise()).press("enter").wantText(" 0 of 100 points", "you have seen the lab's solution")
		d.press("/q")
		if n := state.SumAttempts(d.rec.attempts).Solved; n != 1 {
			t.Errorf("after %v, the record has %d solutions, want 1", keys, n)
		}
	}
}
