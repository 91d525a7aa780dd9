package walkthrough

import (
	"slices"
	"testing"

	"redislab/exercises/course"
)

// passedSteps is a learner who has passed only these steps.
type passedSteps []Step

func (p passedSteps) CanRun(course.Lesson) bool { return true }

func (p passedSteps) HasPassed(lesson, step string) bool {
	return slices.ContainsFunc(p, func(s Step) bool { return s.Lesson.ID == lesson && s.Name() == step })
}

func TestEachReleasedVersionFinishesItsSection(t *testing.T) {
	for _, route := range Routes() {
		for _, section := range route.Sections {
			if len(releasedVersions(route.ID, section.Number)) == 0 {
				t.Errorf("%s %s has no released version", route.ID, section.Number)
			}
			for i, steps := range releasedVersions(route.ID, section.Number) {
				if !section.IsDone(passedSteps(steps)) {
					t.Errorf("%s %s isn't done after its released version %d", route.ID, section.Number, i+1)
				}
			}
		}
	}
}

// Without the steps that teach the routine and the passwords, each section is as a release has recorded it.
func TestGrownSectionsStayFinished(t *testing.T) {
	for _, d := range slices.Concat(Routes(), Documents()) {
		for _, section := range d.Sections {
			released := slices.DeleteFunc(slices.Clone(section.Steps), func(s Step) bool {
				return s.Lesson.Chapter == "documents" && slices.Contains([]string{"password", "routine", "files"}, s.Name())
			})
			if !section.IsDone(passedSteps(released)) {
				t.Errorf("%s %s isn't done after the steps that it had", d.ID, section.Number)
			}
		}
	}
}

func TestRouteFinishedBeforeItsPracticeStaysFinished(t *testing.T) {
	for _, id := range []string{"document-1", "document-2"} {
		t.Run(id, func(t *testing.T) { checkPracticeStaysFinished(t, id) })
	}
}

func checkPracticeStaysFinished(t *testing.T, id string) {
	route, _ := FindRoute(id)
	long, _ := Find(id)
	if !route.Sections[route.IndexOf("+")].IsDone(passedSteps(long.Sections[len(long.Sections)-1].Steps)) {
		t.Error("the practice is open for a learner who has finished the long version")
	}
	practice := route.Sections[route.IndexOf("+")]
	var passed passedSteps
	for _, section := range route.Sections[:route.IndexOf("+")] {
		if practice.IsDone(passed) {
			t.Fatalf("the practice is done before section %s", section.Number)
		}
		passed = append(passed, section.Steps...)
	}
	if !practice.IsDone(passed) {
		t.Error("the practice is open for a learner who has finished the route without it")
	}
}
