package exercises_test

import (
	"testing"

	"redislab/exercises"
)

func TestMergedStepsAreFound(t *testing.T) {
	check := func(was, want [3]string) {
		t.Helper()
		if lesson, step, choice := exercises.Current(was[0], was[1], was[2]); [3]string{lesson, step, choice} != want {
			t.Errorf("Current(%q) = %q %q %q, want %q", was, lesson, step, choice, want)
		}
	}
	merged, renamedChoices := map[string]bool{}, 0
	for _, ex := range exercises.All() {
		for _, st := range ex.Steps {
			for _, was := range st.Was {
				check([3]string{was.Lesson, was.Step}, [3]string{ex.ID, st.Name})
				if !merged[was.Lesson] { // a lesson without a step stands for its first one
					check([3]string{was.Lesson}, [3]string{ex.ID, st.Name})
				}
				merged[was.Lesson] = true
				for old, now := range was.Choices {
					check([3]string{was.Lesson, was.Step, old}, [3]string{ex.ID, st.Name, now})
					renamedChoices++
				}
			}
		}
	}
	if len(merged) == 0 || renamedChoices == 0 {
		t.Errorf("%d merged lessons and %d renamed choices, want some of each", len(merged), renamedChoices)
	}
}

// A merged lesson must not exist any more, or its progress would count twice.
func TestMergedLessonsAreGone(t *testing.T) {
	for _, ex := range exercises.All() {
		if now, step, _ := exercises.Current(ex.ID, "", ""); step != "" {
			t.Errorf("%s is still a lesson, but %s says that its step %q comes from there", ex.ID, now, step)
		}
	}
}
