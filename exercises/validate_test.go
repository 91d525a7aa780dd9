package exercises_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/own"
)

func TestCurriculumIsValid(t *testing.T) {
	for _, err := range kit.Validate(exercises.All()) {
		t.Error(err)
	}
}

func TestExamplesAreValid(t *testing.T) {
	examples := own.Read(own.Examples(), "examples")
	for _, m := range examples.Mistakes {
		t.Error(m)
	}
	for _, err := range kit.Validate(examples.Chapter.Lessons) {
		t.Error(err)
	}
	if len(examples.Chapter.Lessons) != 2 {
		t.Errorf("%d examples, want 2", len(examples.Chapter.Lessons))
	}
}

func TestEveryItemHasALesson(t *testing.T) {
	if missing := kit.Uncovered(exercises.All(), 1, kit.MaxItem); len(missing) > 0 {
		t.Errorf("no lesson for %v", missing)
	}
}

func TestItemsMatchTheLessons(t *testing.T) {
	known := map[int]bool{}
	for _, it := range exercises.Items() {
		if known[it.Number] || it.Claim.Incomplete() {
			t.Errorf("item %d is listed twice or lacks a language", it.Number)
		}
		known[it.Number] = true
	}
	for _, ex := range exercises.All() {
		if got := itemsOf(ex); len(got) != len(ex.Items) {
			t.Errorf("%s: %d of its items %v are described, want all", ex.ID, len(got), ex.Items)
		}
		for _, n := range ex.Items {
			delete(known, n)
		}
	}
	if len(known) > 0 {
		t.Errorf("described, but at home in no lesson: %v", known)
	}
}

// Every lesson about a wrong claim first asks the learner for a prediction.
func TestMythsAreAskedFirst(t *testing.T) {
	for _, ex := range exercises.All() {
		for _, it := range itemsOf(ex) {
			if it.Myth() && !asksAboutItem(ex, it.Number) {
				t.Errorf("%s: item %d is a myth, and no step that proves it asks for a prediction", ex.ID, it.Number)
			}
		}
	}
}

func asksAboutItem(ex kit.Exercise, item int) bool {
	for _, s := range ex.Steps {
		for _, c := range s.Checks {
			if s.Question != nil && slices.Contains(c.Items, item) {
				return true
			}
		}
	}
	return false
}

// Repairs tempt people to try fixes that don't help. Each lesson about repairs has such a fix, and TestPitfalls applies it.
func TestRepairsHavePitfalls(t *testing.T) {
	for _, ex := range exercises.All() {
		if ex.Chapter != "failures" && ex.Chapter != "living" && !ex.Challenge {
			continue
		}
		if !slices.ContainsFunc(ex.Steps, func(s kit.Step) bool { return len(s.Pitfalls) > 0 }) {
			t.Errorf("%s: no step has a cure that does not help", ex.ID)
		}
	}
}

// TestStoredRecordsMatchLessons checks that lessons, steps and choices keep their names, because users' saved progress and records contain
// them.
func TestStoredRecordsMatchLessons(t *testing.T) {
	text, err := os.ReadFile("testdata/recorded.txt")
	if err != nil {
		t.Fatal(err)
	}
	choices := map[string][]string{}
	for _, ex := range exercises.All() {
		for _, st := range ex.Steps {
			choices[ex.ID+" "+st.Name] = append(st.Question.Keys(), "")
		}
	}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		lesson, step, _ := exercises.Current(words[0], words[1], "")
		now := choices[lesson+" "+step]
		if now == nil {
			t.Errorf("%s has no step %s any more", words[0], words[1])
		}
		for _, key := range words[2:] {
			_, _, key = exercises.Current(words[0], words[1], key)
			if !slices.Contains(now, key) {
				t.Errorf("%s, step %s has no choice %s any more", words[0], words[1], key)
			}
		}
	}
}

// itemsOf lists the items that a lesson covers, in order.
func itemsOf(ex kit.Exercise) []exercises.Item {
	var out []exercises.Item
	for _, n := range ex.Items {
		if it, ok := exercises.FindItem(n); ok {
			out = append(out, it)
		}
	}
	return out
}
