package course_test

import (
	"testing"

	"redislab/exercises/course"
)

// learner can run every lesson but "impossible".
type learner struct{}

func (learner) HasPassed(string, string) bool { return false }
func (learner) CanRun(ex course.Lesson) bool  { return ex.ID != "impossible" }

func courseOf(ids ...string) course.Course {
	var lessons []course.Lesson
	for _, id := range ids {
		lessons = append(lessons, course.Lesson{ID: id, Free: id == "playground", Steps: make([]course.LessonStep, 2)})
	}
	return course.Of(lessons...)
}

func TestEachLessonIsANumberedSection(t *testing.T) {
	c := courseOf("first", "playground", "second")
	at, ok := c.PositionOf("second", 1)
	if want := (course.Position{Section: c.IndexOf("2"), Step: 1}); !ok || at != want || len(c.Sections) != 2 {
		t.Errorf("position = %v, %v in %d sections, want %v in 2", at, ok, len(c.Sections), want)
	}
	if _, ok := (course.Course{}).PositionOf("first", 0); ok {
		t.Error("an empty course has a step")
	}
}

func TestNext(t *testing.T) {
	isFinished := func(id string) bool { return id == "finished" }
	for name, c := range map[string]struct {
		skips, isDocument bool
		isFinished        func(string) bool
		after, want       string
	}{
		"a chapter":        {isFinished: isFinished, after: "first", want: "finished"},
		"a path":           {skips: true, isFinished: isFinished, after: "first", want: "last"},
		"a repeated path":  {skips: true, after: "first", want: "finished"},
		"a document":       {isDocument: true, isFinished: isFinished, after: "first", want: "impossible"},
		"the end":          {after: "last"},
		"a foreign lesson": {after: "other"},
	} {
		all := courseOf("first", "impossible", "finished", "last")
		all.SkipsFinished, all.IsDocument = c.skips, c.isDocument
		if got, ok := all.Next(c.after, learner{}, c.isFinished); got.ID != c.want || ok != (c.want != "") {
			t.Errorf("%s: next = %q, %v; want %q", name, got.ID, ok, c.want)
		}
	}
}
