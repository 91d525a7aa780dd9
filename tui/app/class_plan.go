package app

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/page"
)

// Status returns where the learner is, for a teacher.
func (m *Model) Status() (s page.LearnerStatus) {
	if m.lesson != nil {
		s = m.lesson.Status()
	}
	if at, ok := m.common.Walk.PositionOf(s.Step); ok {
		d := m.common.Walk.Document
		s.Section, s.StepInSection = &d.Sections[at.Section], at.Step
	}
	s.Lang, s.WindowTooSmall = m.common.Lang, m.common.TooSmall()
	s.PlanDone = m.isPlanDone() && (m.lesson == nil || s.Lesson.Free || m.lessonList.Finished(s.Lesson.ID)) // a student can get stuck in a further lesson too
	return s
}

// remainingLessons lists the IDs of the plan's lessons that are still to be taken, from where the class begins.
func (m *Model) remainingLessons() (ids []string) {
	if !m.cfg.HasClassPlan {
		return nil
	}
	lessons := m.cfg.Chapters[0].Lessons
	from := max(0, slices.IndexFunc(lessons, func(ex kit.Exercise) bool { return ex.ID == m.cfg.FirstLessonID }))
	for _, ex := range lessons[from:] {
		if !m.lessonList.Finished(ex.ID) && m.missingCapabilities(ex) == "" {
			ids = append(ids, ex.ID)
		}
	}
	return ids
}

func (m *Model) isPlanDone() bool { return m.cfg.HasClassPlan && len(m.remainingLessons()) == 0 }

// firstLesson returns the lesson that opens when a student logs in, or "" for the list.
func (m *Model) firstLesson() string {
	ids := m.remainingLessons()
	begin, chosen := m.findLesson(m.cfg.FirstLessonID)
	switch {
	case slices.Contains(ids, m.cfg.LastLessonID):
		return m.cfg.LastLessonID
	case chosen && !m.lessonList.Finished(begin.ID) && m.missingCapabilities(begin) == "":
		return begin.ID
	case len(ids) > 0:
		return ids[0]
	}
	return ""
}
