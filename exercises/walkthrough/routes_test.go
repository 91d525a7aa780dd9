package walkthrough_test

import (
	"maps"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
)

func TestRoutesAreShortAndTakeEachLabWhole(t *testing.T) {
	for i, most := range []struct{ steps, labs int }{{34, 5}, {27, 3}, {22, 3}, {24, 3}, {40, 4}} {
		route := walkthrough.Routes()[i]
		steps, labs := 0, 0
		for at, ok := (course.Position{}), true; ok; labs++ {
			leg, lesson := route.Leg(at), route.At(at).Lesson
			if len(leg) != len(lesson.Steps) {
				t.Errorf("%s takes %d steps of %s in a row, want all", route.ID, len(leg), lesson.ID)
			}
			steps += len(leg)
			at, ok = route.After(leg[len(leg)-1])
		}
		t.Logf("%s: %d steps, %d labs, %d minutes", route.ID, steps, labs, route.Minutes())
		if steps > most.steps || labs > most.labs {
			t.Errorf("%s has %d steps on %d labs, want at most %+v", route.ID, steps, labs, most)
		}
	}
}

func TestRoutesLoseNothing(t *testing.T) {
	lessons := exercises.Summaries()
	for i, long := range walkthrough.Documents() {
		route := walkthrough.Routes()[i]
		if len(route.Sections) < len(long.Sections) {
			t.Fatalf("%s visits %d sections, want %d", route.ID, len(route.Sections), len(long.Sections))
		}
		finisher := whoPassed(route.Sections...)
		for j, s := range route.Sections[:len(long.Sections)] {
			if !slices.Equal(s.Claims, long.Sections[j].Claims) {
				t.Errorf("%s, section %s has the claims %v, want %v", route.ID, s.Number, s.Claims, long.Sections[j].Claims)
			}
			material := slices.Clone(long.Sections[j].Steps)
			for _, claim := range s.Claims {
				proof, _ := walkthrough.ProofOf(claim, lessons)
				material = append(material, proof)
			}
			for _, step := range material {
				isOffered := slices.ContainsFunc(s.Deeper, func(ex *course.Lesson) bool { return ex.ID == step.Lesson.ID })
				if !isOffered && !step.IsPassed(finisher) {
					t.Errorf("%s, section %s neither takes nor offers %s/%s", route.ID, s.Number, step.Lesson.ID, step.Name())
				}
			}
			if s.IsDone(learner{}) || !s.IsDone(whoPassed(long.Sections[j])) {
				t.Errorf("%s, section %s: want it done after its long version, and not before", route.ID, s.Number)
			}
		}
	}
}

func whoPassed(sections ...walkthrough.Section) (l learner) {
	for _, s := range sections {
		for _, step := range s.Steps {
			l = append(l, step.Lesson.ID+" "+step.Name())
		}
	}
	return l
}

func TestMinutes(t *testing.T) {
	ex := &course.Lesson{Steps: []course.LessonStep{{Question: &kit.Question{}}, {CommandCount: 2}}}
	s := walkthrough.Section{Steps: []walkthrough.Step{{Lesson: ex}, {Lesson: ex, Index: 1}}}
	if got := s.Minutes(); got != 4 {
		t.Errorf("two steps, a question and two commands take %d minutes, want 4", got)
	}
}

// So the tests of that chapter cover the routes, and a route's checkpoints are its own.
func TestEachLessonOfTheChapterIsOnOneRoute(t *testing.T) {
	routes := map[string]int{}
	for _, route := range walkthrough.Routes() {
		for _, ex := range route.Lessons() {
			routes[ex.ID]++
		}
	}
	want := map[string]int{}
	for _, ex := range documents.Lessons() {
		want[ex.ID] = 1
	}
	if !maps.Equal(routes, want) {
		t.Errorf("routes by lesson = %v, want %v", routes, want)
	}
}
