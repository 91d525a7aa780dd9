package app

import (
	"fmt"
	"slices"
	"sync/atomic"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/handout"
	"redislab/tui/page/lesson"
)

// openHandout opens the page of the documents, at their claims.
func (m *Model) openHandout() {
	chapters := slices.Concat(m.cfg.Chapters, m.cfg.HiddenChapters)
	h := handout.New(m.common, m.cfg.Claims, chapters, m.lessonList)
	m.handout = &h
}

// openSection begins or continues a section. The page has made sure that one of its steps can run.
func (m *Model) openSection(msg page.OpenSection) tea.Cmd {
	d, _ := walkthrough.Find(msg.DocumentID)
	step, _ := d.Sections[msg.Index].StepToTake(m.lessonList)
	return m.openLeg(d, walkthrough.Position{Section: msg.Index, Step: step})
}

// openLeg opens the lesson that a document takes at a position. The lesson ends where the document leaves it.
func (m *Model) openLeg(d walkthrough.Document, from walkthrough.Position) tea.Cmd {
	m.closeLesson()
	first, leg := d.At(from), d.Leg(from)
	m.common.Walk = &page.Walk{Document: d, Leg: leg}
	m.common.CannotResume = m.lessonList.HasPassed(first.Lesson.ID, first.Name())
	part := *first.Lesson
	part.Steps = part.Steps[:first.Index+len(leg)]
	return m.openLessonAt(part, first.Index, partialRunRecorder{m.cfg.Store, *first.Lesson})
}

// walkOn opens what follows the open leg. Before a lesson that can't run, and at the document's end, it returns to
// the list of sections and says why.
func (m *Model) walkOn() tea.Cmd {
	d, leg := m.common.Walk.Document, m.common.Walk.Leg
	next, ok := d.After(leg[len(leg)-1])
	err := m.cfg.KeptLabs.TakeError()
	if ok && err == nil && m.lessonList.CanRun(*d.At(next).Lesson) {
		return m.openLeg(d, next)
	}
	m.closeLesson()
	m.handout.ShowDocument(d.ID)
	switch lang := m.common.Lang; {
	case err != nil:
		m.showNotice(say.In(lang, err))
	case ok:
		skipped := *d.At(next).Lesson
		m.showNotice(fmt.Sprintf(i18n.LessonSkipped.In(lang), skipped.Title.In(lang), m.missingCapabilities(skipped)))
	default:
		m.showNotice(i18n.DocumentEnd.In(lang))
	}
	return nil
}

// selectOpenSection selects, in the list below the open leg, the section that the learner is in.
func (m *Model) selectOpenSection() {
	walk := m.common.Walk
	stepsTaken := m.Status().Step - walk.Document.At(walk.Leg[0]).Index
	at := walk.Leg[max(0, stepsTaken)] // after a restart of the lesson, the learner may be before the leg
	step := walk.Document.At(at)
	isJustPassed := !m.common.CannotResume && m.lessonList.HasPassed(step.Lesson.ID, step.Name())
	if next, ok := walk.Document.After(at); ok && isJustPassed { // the nodes are kept for the next step
		at = next
	}
	m.handout.ShowSection(page.OpenSection{DocumentID: walk.Document.ID, Index: at.Section})
}

// sessionOpener returns the function that opens a lesson's sessions. The first session continues with the nodes that
// were kept at the step, if there are any. Later ones are restarts, and get new nodes.
func (m *Model) sessionOpener(step int, mode kit.Mode) func(kit.Exercise) (lesson.Session, error) {
	open, labs, lang := m.cfg.OpenSession, m.cfg.KeptLabs, m.common.Lang
	var isRestart atomic.Bool
	return func(ex kit.Exercise) (_ lesson.Session, err error) {
		if !isRestart.Swap(true) {
			if ex, err = labs.Resume(ex, step); err != nil {
				return nil, err
			}
		}
		return open(ex, mode, lang)
	}
}
