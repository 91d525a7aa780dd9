package app

import (
	"slices"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
)

// Status returns where the learner is, for a teacher.
func (m *Model) Status() (s page.LearnerStatus) {
	open := m.lesson()
	if open != nil {
		s = open.Status()
		s.Section, s.StepInSection, _ = open.Visit().SectionOf(s.Step)
	}
	s.Lang, s.WindowTooSmall = m.common.Lang, m.common.TooSmall()
	// A student can get stuck in a further lesson too.
	s.PlanDone = m.isPlanDone() && (open == nil || s.Lesson.Free || m.lessonList.Finished(s.Lesson.ID))
	return s
}

// remainingLessons lists the IDs of the plan's lessons that are still to be taken, from where the class begins.
func (m *Model) remainingLessons() (ids []string) {
	if !m.cfg.HasClassPlan {
		return nil
	}
	lessons := m.cfg.Chapters[0].Lessons
	from := max(0, course.IndexOfLesson(lessons, m.cfg.FirstLessonID))
	for _, ex := range lessons[from:] {
		if m.lessonList.IsLeft(ex) && !m.isLaterPractice(ex) {
			ids = append(ids, ex.ID)
		}
	}
	return ids
}

// isLaterPractice reports whether a lesson was added to a document after the student had finished that document.
func (m *Model) isLaterPractice(ex course.Lesson) bool {
	for _, d := range walkthrough.Routes() {
		if at, ok := d.PositionOf(ex.ID, 0); ok {
			section := d.Sections[at.Section]
			return section.Number == "+" && len(section.Claims) == 0 && section.WasDoneEarlier(m.lessonList)
		}
	}
	return false
}

func (m *Model) isPlanDone() bool { return m.cfg.HasClassPlan && len(m.remainingLessons()) == 0 }

// firstLesson returns the lesson that opens when a student logs in, or "" for the list.
func (m *Model) firstLesson() string {
	ids := m.remainingLessons()
	begin, chosen := m.findLesson(m.cfg.FirstLessonID)
	switch {
	case slices.Contains(ids, m.cfg.LastLessonID):
		return m.cfg.LastLessonID
	case chosen && m.lessonList.IsLeft(exercises.Summarize(begin)):
		return begin.ID
	case len(ids) > 0:
		return ids[0]
	}
	return ""
}
