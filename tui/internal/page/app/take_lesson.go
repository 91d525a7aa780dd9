package app

import (
	"errors"
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/welcome"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

// visit returns how the open lesson is taken, or the zero value.
func (m *Model) visit() lesson.Visit {
	if open := m.lesson(); open != nil {
		return open.Visit()
	}
	return lesson.Visit{}
}

// openLesson opens a lesson, or what follows the open lesson if msg has no ID.
func (m *Model) openLesson(msg page.OpenLesson) tea.Cmd {
	if msg.Mode != "" {
		m.common.Mode, m.common.MustAskMode = msg.Mode, false
	}
	last := m.visit()
	m.pages.removeIf(is[*lesson.Model]) // enter may arrive twice in one read, while the first lab is still starting
	m.pages.removeIf(is[*welcome.Model])
	if msg.ID == "" {
		return m.goOnAfter(last)
	}
	ex, ok := m.findLesson(msg.ID)
	if !ok {
		return nil
	}
	c, isNamed := course.Find(slices.Concat(exercises.Courses(), walkthrough.Routes()), msg.CourseID)
	if !isNamed {
		c = m.lessonList.CourseOf(ex.ID)
	}
	v := lesson.Visit{Course: c, Lesson: ex, IsRepeat: m.lessonList.Finished(ex.ID)}
	summary := exercises.Summarize(ex)
	from, next := summary.StepIndex(msg.Step), m.lessonList.ResumeStepIndex(summary)
	switch {
	case isNamed && !m.lessonList.CanRun(summary):
		m.pages.showNotice(m.lessonList.WhyNot(summary))
		return nil
	case ex.Shown:
	case c.IsDocument, c.IsScene && (from >= 0 || v.IsRepeat): // a deeper lesson, or a chosen part of a scene
		v.Step, v.CannotResume = max(0, from), true
	case c.IsScene || c.IsHandsOn: // the learner's mode and last lesson stay as they are
		v.Step = next
	case m.common.MustAskMode && !ex.Free && !ex.Challenge: // these are the same in every mode
		m.pages.push(welcome.NewModePrompt(m.common, msg))
		return nil
	default:
		m.selectInList(ex)
		v.Step, v.CannotResume = next, from > next
		if from >= 0 {
			v.Step = from
		} else if own := m.cfg.KeptLabs.Of(ex.ID).Current(); own.Exists() {
			v.Step = own.Step
		}
	}
	return m.take(v)
}

// selectInList selects a lesson in the list, and notes it as the last one.
func (m *Model) selectInList(ex kit.Exercise) {
	m.lessonList.EndSearch()
	m.lessonList.Select(ex.ID)
	if !ex.Free {
		m.cfg.LastLessonID, m.cfg.LastWalk = ex.ID, state.WalkPlace{}
	}
}

// take opens the lesson page. A lesson that keeps the learner's nodes asks first if they have left other ones, and its
// visit may begin after the last step.
func (m *Model) take(v lesson.Visit) tea.Cmd {
	h := m.cfg.KeptLabs.Of(v.Lesson.ID)
	if h != nil && !v.Course.IsScene { // a scene is the lab's own, and leaves the learner's nodes alone
		return tea.Batch(m.pushOwnNodes(v, h, h.StartAt(v.Step)).InitOrAsk(), m.saveSettings())
	}
	maySkipSteps := v.Course.IsScene || v.IsOnRoute() || v.CannotResume && v.Step > 0
	return tea.Batch(m.pushLesson(v, maySkipSteps).Init(), m.saveSettings())
}

// pushOwnNodes is like pushLesson, at a start in the history of the learner's nodes.
func (m *Model) pushOwnNodes(v lesson.Visit, h *kept.History, s kept.Start) *lesson.Model {
	v.Lesson, v.Step = h.Lesson, h.StepIndex(s)
	p := m.pushLesson(v, true)
	p.KeepNodes(h, s)
	return p
}

// pushLesson shows the lesson page, but doesn't start its lab. On a route, it notes where the learner is.
func (m *Model) pushLesson(v lesson.Visit, maySkipSteps bool) *lesson.Model {
	if section, index, ok := v.SectionOf(v.Step); ok {
		v.CannotResume = section.Steps[index].IsPassed(m.lessonList)
		m.cfg.LastWalk = state.WalkPlace{Document: v.Course.ID, Section: v.Course.IndexOf(section.Number), Step: index}
	}
	var record lesson.ProgressRecorder = m.cfg.Store
	if maySkipSteps {
		record = partialRunRecorder{m.cfg.Store, v.Lesson}
	}
	openSession, mode, lang := m.cfg.OpenSession, v.Mode(m.common.Mode), m.common.Lang
	open := func(ex kit.Exercise) (lesson.Session, error) { return openSession(ex, mode, lang) }
	p := lesson.New(m.common, v, open, record)
	p.SearchFaults = m.cfg.SearchFaults
	m.pages.push(p)
	return p
}

// recordCheckpointedSteps records the passed steps that the progress lacks. A step's checkpoint is saved first, so
// the program may have ended between the two.
func (m *Model) recordCheckpointedSteps() {
	for _, h := range m.cfg.KeptLabs.All() {
		for _, c := range h.List() {
			if c.Kind != kept.Passed || c.Step == 0 {
				continue
			}
			id, step, mode := h.Lesson.ID, h.Lesson.Steps[c.Step-1].Name, string(kit.Do)
			if m.lessonList.HasPassed(id, step) {
				continue
			}
			record := partialRunRecorder{m.cfg.Store, h.Lesson}
			if err := errors.Join(record.Pass(id, mode, step), record.Finish(id, mode)); err != nil {
				m.pages.showNotice(fmt.Sprintf(i18n.ProgressNotSaved.In(m.common.Lang), err))
			}
		}
	}
}

// partialRunRecorder records a lesson that may have begun at a later step, as a scene or to prove a claim. The last
// step then finishes the lesson only if all other steps are passed too.
type partialRunRecorder struct {
	Store
	ex kit.Exercise
}

// Finish records the lesson as finished if every step is passed. A mix of modes counts as watching.
func (p partialRunRecorder) Finish(id, mode string) error {
	finishedIn := mode
	for _, step := range p.ex.Steps {
		isPassed := func(m kit.Mode) bool { return p.Passed(id, string(m), step.Name) }
		if !slices.ContainsFunc(kit.Modes(), isPassed) {
			return nil
		}
		if !isPassed(kit.Mode(mode)) {
			finishedIn = string(kit.Watch)
		}
	}
	return p.Store.Finish(id, finishedIn)
}

func (m *Model) findLesson(id string) (kit.Exercise, bool) {
	at := slices.IndexFunc(m.cfg.Lessons, func(ex kit.Exercise) bool { return ex.ID == id })
	switch {
	case at >= 0:
		return m.cfg.Lessons[at], true
	case id != "" && id == m.cfg.Demo.ID:
		return m.cfg.Demo, true
	}
	return kit.Exercise{}, false
}
