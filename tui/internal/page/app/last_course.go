package app

import (
	"cmp"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/welcome"
	"redislab/tui/internal/saved/state"
)

// noCourse is noted as the last course after a lesson that was taken by itself. That tells such progress from an
// earlier release's, which notes only documents.
const noCourse = "library"

// noteCourse notes the lesson and the course to which Continue returns.
func (m *Model) noteCourse(v lesson.Visit) {
	isAside := v.Lesson.Free || v.Lesson.Shown || v.Course.IsScene
	switch {
	case v.Lesson.ID == "" || isAside:
	case v.Course.IsDocument: // pushLesson has noted a place on the route, and a deeper lesson changes no place
		m.cfg.LastWalk.Document = cmp.Or(m.cfg.LastWalk.Document, noCourse)
	default:
		m.cfg.LastLessonID, m.cfg.LastWalk = v.Lesson.ID, state.WalkPlace{Document: cmp.Or(v.Course.ID, noCourse)}
	}
}

// recognizeUnnotedCourse finds the course that the learner began with an earlier release. Those took each lesson of
// the first path on that path, and noted no last lesson in "Build it yourself".
func (m *Model) recognizeUnnotedCourse() {
	if m.cfg.LastWalk.Document != "" {
		return
	}
	first, _ := course.Find(exercises.Courses(), exercises.PathID)
	build, _ := course.Find(exercises.Courses(), exercises.BuildPathID)
	switch last := m.cfg.LastLessonID; {
	case course.IndexOfLesson(first.Lessons(), last) >= 0:
		m.cfg.LastWalk.Document = first.ID
	case last == "" && m.lessonList.IsBegun(build.Lessons()[0]):
		m.cfg.LastWalk.Document = build.ID
	}
}

// offerToContinue makes the start screen offer the last walkthrough, course or lesson, if it has anything left.
func (m *Model) offerToContinue(start *welcome.StartScreen) {
	walk, _ := m.visitToContinue()
	start.ResumeWalk = welcome.WalkOffer{Document: walk.Course}
	start.ResumeWalk.Section, _, _ = walk.SectionOf(walk.Step)
	c, isNamed := course.Find(exercises.Courses(), m.cfg.LastWalk.Document)
	if !isNamed {
		c = m.lessonList.CourseOf(m.cfg.LastLessonID)
	}
	next, _ := m.lessonList.NextIn(c, m.cfg.LastLessonID)
	start.ResumeLesson = welcome.LessonOffer{Course: c, Lesson: next}
}

// namedLesson returns the ID of the lesson that the command line opens, or "". A finished course begins again.
func (m *Model) namedLesson() string {
	c, ok := course.Find(exercises.Courses(), m.cfg.OpenCourseID)
	if !ok || m.cfg.OpenLessonID != "" {
		return m.cfg.OpenLessonID
	}
	last := ""
	if m.cfg.LastWalk.Document == c.ID {
		last = m.cfg.LastLessonID
	}
	return m.nextOrFirst(c, last)
}

// nextOrFirst returns the ID of the lesson with which a course goes on, or of its first one if none is left.
func (m *Model) nextOrFirst(c course.Course, last string) string {
	next, _ := m.lessonList.NextIn(c, last)
	return cmp.Or(next.ID, c.Lessons()[0].ID)
}
