package app

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/ui/i18n"
)

// openSection begins or continues a section. The page has made sure that one of its steps can run.
func (m *Model) openSection(msg page.OpenSection) tea.Cmd {
	d, _ := walkthrough.FindRoute(msg.DocumentID)
	section := &d.Sections[d.IndexOf(msg.Number)]
	index, _ := section.StepToTake(m.lessonList)
	v := m.visitAt(d, section.Steps[index])
	if own, in := m.withOwnNodes(v); in == section {
		v = own
	}
	return m.take(v)
}

func (m *Model) visitAt(d course.Course, s course.Step) lesson.Visit {
	ex, _ := m.findLesson(s.Lesson.ID)
	return lesson.Visit{Course: d, Lesson: ex, Step: s.Index}
}

// withOwnNodes moves a visit to the step at which the learner has left its lesson's nodes. The section of that step is
// nil if they have left none.
func (m *Model) withOwnNodes(v lesson.Visit) (lesson.Visit, *course.Section) {
	current := m.cfg.KeptLabs.Of(v.Lesson.ID).Current()
	if !current.Exists() || current.IsFormerEnd {
		return v, nil
	}
	v.Step = current.Step
	section, _, _ := v.SectionOf(v.Step)
	return v, section
}

// selectSection selects, in the list of sections, where a learner goes on who has left a visit at a step.
func (m *Model) selectSection(v lesson.Visit, step int) {
	at, _ := v.Course.PositionOf(v.Lesson.ID, step)
	isJustPassed := !v.CannotResume && v.Course.At(at).IsPassed(m.lessonList)
	isTaskDue := v.Course.At(at).IsBeforeTask() && v.Course.Sections[at.Section].AwaitsTask(m.lessonList)
	if next, ok := v.Course.After(at); ok && isJustPassed && !isTaskDue {
		at = next
	}
	section := &v.Course.Sections[at.Section]
	if own, in := m.withOwnNodes(v); in != nil && v.CannotResume && own.Step >= v.Step {
		section = in // the progress doesn't show a second pass
	}
	m.handout().ShowSection(page.OpenSection{DocumentID: v.Course.ID, Number: section.Number})
}

// selectOpenTask selects the section of a document whose task the learner has left open when they were last in it.
func (m *Model) selectOpenTask(documentID string) {
	v, ok := m.visitToContinue()
	if !ok || v.Course.ID != documentID || v.Step < len(v.Lesson.Steps) {
		return
	}
	attempts := m.cfg.Store.Attempts(v.Lesson.ID)
	if last := len(attempts) - 1; last >= 0 && attempts[last].IsTask && attempts[last].Result == "" {
		section, _, _ := v.SectionOf(v.Step)
		m.handout().ShowSection(page.OpenSection{DocumentID: documentID, Number: section.Number})
		m.pages.showNotice(i18n.TaskStillOpen.In(m.common.Lang))
	}
}

// visitToContinue returns where the last document goes on: with the learner's nodes, or at the next step to pass. It
// doesn't return to a task that the learner has skipped.
func (m *Model) visitToContinue() (v lesson.Visit, ok bool) {
	last := m.cfg.LastWalk
	if last.Document == "" {
		return v, false
	}
	d, _ := walkthrough.FindRoute(last.Document)
	at := course.Position{Section: last.Section} // the section may have had other steps in an earlier release
	if !d.Has(at) {
		return v, false
	}
	if own, in := m.withOwnNodes(m.visitAt(d, d.At(at))); in != nil && !m.isAtSkippedTask(own) {
		return own, true
	}
	for ok = true; ok; at, ok = d.After(at) {
		step, section := d.At(at), d.Sections[at.Section]
		isLeft := !section.Counts(step, m.lessonList) || step.IsBeforeTask() && section.AwaitsTask(m.lessonList)
		if isLeft && m.lessonList.CanRun(*step.Lesson) {
			return m.visitAt(d, step), true
		}
	}
	return v, false
}

func (m *Model) isAtSkippedTask(v lesson.Visit) bool {
	return v.Step == len(v.Lesson.Steps) && m.lessonList.TaskStatus(v.Lesson.ID) == course.TaskSkipped
}

func (m *Model) continueWalk() tea.Cmd {
	v, ok := m.visitToContinue()
	if !ok {
		return nil
	}
	m.open(page.OpenHandout)
	return m.take(v)
}
