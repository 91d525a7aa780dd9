package curriculum

import (
	"slices"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
)

// shelves divides the lessons, so that each is offered in one place. The tour, the documents' main routes and the
// playgrounds are only in all, because the start screen offers them.
type shelves struct {
	all, library, challenges []course.Chapter
	plan                     course.Chapter // the zero value without a class plan
}

// shelve divides the chapters. A class with a plan has no start screen, so its library has everything.
func shelve(chapters []course.Chapter, hasPlan bool) shelves {
	if hasPlan {
		return shelves{all: chapters, library: chapters, plan: chapters[0]}
	}
	return shelves{
		all:        chapters,
		library:    keepLessons(chapters, isInLibrary),
		challenges: keepLessons(chapters, func(ex course.Lesson) bool { return ex.Challenge }),
	}
}

func isInLibrary(ex course.Lesson) bool {
	isOnTheWay := ex.ID == exercises.TourID || ex.Chapter == documents.ChapterID || ex.Challenge
	return !isOnTheWay && !ex.Free
}

// keepLessons returns the chapters with only some of their lessons, and without the chapters that this empties.
func keepLessons(chapters []course.Chapter, keep func(course.Lesson) bool) (kept []course.Chapter) {
	for _, ch := range chapters {
		ch.Lessons = slices.DeleteFunc(slices.Clone(ch.Lessons), func(ex course.Lesson) bool { return !keep(ex) })
		if len(ch.Lessons) > 0 {
			kept = append(kept, ch)
		}
	}
	return kept
}

func hasLesson(id string, chapters ...course.Chapter) bool {
	return slices.ContainsFunc(chapters, func(ch course.Chapter) bool {
		return slices.ContainsFunc(ch.Lessons, func(ex course.Lesson) bool { return ex.ID == id })
	})
}

// Library returns the chapters of the library.
func (m Model) Library() []course.Chapter { return m.shelves.library }

// Challenges returns the lessons that are listed as challenges.
func (m Model) Challenges() []course.Lesson { return course.LessonsOf(m.shelves.challenges...) }

// Listed returns the chapters of the library, and then those of the challenges.
func (m Model) Listed() []course.Chapter {
	return slices.Concat(m.shelves.library, m.shelves.challenges)
}

// shown returns the chapters that the page lists while nothing is searched for.
func (m Model) shown() []course.Chapter {
	if m.showsChallenges {
		return m.shelves.challenges
	}
	return m.shelves.library
}

// CourseOf returns the course in which to take a lesson that was opened by itself. For an unknown lesson, it returns
// the zero value.
func (m Model) CourseOf(lessonID string) (c course.Course) {
	switch s := m.shelves; {
	case hasLesson(lessonID, s.plan):
		return course.Of(s.plan.Lessons...)
	case hasLesson(lessonID, s.library...):
		return course.Of(course.LessonsOf(s.library...)...)
	case hasLesson(lessonID, s.challenges...):
		c, _ = course.Find(exercises.Courses(), exercises.ChallengesID)
		return c
	case lessonID == exercises.TourID: // it is not a scene here, so the learner's mode applies
		tour, _ := course.Find(exercises.Courses(), exercises.TourID)
		return course.Course{Sections: tour.Sections, End: tour.End}
	}
	for _, ch := range m.shelves.all {
		if hasLesson(lessonID, ch) {
			return course.Of(ch.Lessons...)
		}
	}
	return c
}
