package exercises

import (
	"testing"

	"redislab/exercises/kit"
)

func TestMergedStepsAreFound(t *testing.T) {
	moves := mapMergedSteps([]kit.Exercise{{ID: "a/new", Steps: []kit.Step{
		{Name: "own"},
		{Name: "one", Was: []kit.FormerStep{{Lesson: "a/old", Step: "first", Choices: map[string]string{"yes": "sure"}}}},
		{Name: "two", Was: []kit.FormerStep{{Lesson: "a/old", Step: "second"}}},
	}}})
	for was, want := range map[stepRef]stepRef{{"a/old", "first"}: {"a/new", "one"}, {"a/old", "second"}: {"a/new", "two"}, {"a/old", ""}: {"a/new", "one"}} {
		if got := moves[was].newStep; got != want {
			t.Errorf("%v is %v now, want %v", was, got, want)
		}
	}
	if got := moves[stepRef{"a/old", "first"}].choices["yes"]; got != "sure" {
		t.Errorf("the choice is called %q now, want %q", got, "sure")
	}
}

// A merged lesson must not exist any more, or its progress would count twice.
func TestMergedLessonsAreGone(t *testing.T) {
	for was, m := range mergedSteps() {
		for _, ex := range All() {
			if ex.ID == was.lesson {
				t.Errorf("%s is still a lesson, but %s says that its step %q is part of it", ex.ID, m.newStep.lesson, was.step)
			}
		}
	}
}
