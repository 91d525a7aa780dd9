package app

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/page"
	"redislab/tui/page/handout"
	"redislab/tui/page/welcome"
	"redislab/tui/state"
)

// openHandout opens the page of the documents, at their claims.
func (m *Model) openHandout() {
	chapters := slices.Concat(m.cfg.Chapters, m.cfg.HiddenChapters)
	h := handout.New(m.common, m.cfg.Claims, chapters, m.lessonList)
	m.handout, m.recap = &h, nil
}

// openSection begins or continues a section. The page has made sure that one of its steps can run.
func (m *Model) openSection(msg page.OpenSection) tea.Cmd {
	d, _ := walkthrough.FindRoute(msg.DocumentID)
	section := d.Sections[msg.Index]
	step, _ := section.StepToTake(m.lessonList)
	next := walkthrough.Position{Section: msg.Index, Step: step}
	own, ok := m.ownPlace(d, section.Steps[0].Lesson.ID)
	if !ok || own.at.Section != msg.Index {
		return m.openLeg(d, next)
	}
	return m.openPlace(own)
}

// openDeeper opens a lesson beside a main route, at its first step.
func (m *Model) openDeeper(msg page.OpenDeeper) tea.Cmd {
	ex, ok := m.findLesson(msg.LessonID)
	if !ok {
		return nil
	}
	d, _ := walkthrough.FindRoute(msg.DocumentID)
	m.closeLesson()
	m.common.Walk, m.common.CannotResume = &page.Walk{Document: d}, true
	return m.openLessonAt(ex, 0, m.cfg.Store)
}

// place is a step of a document. history is nil unless the learner has left their own nodes there.
type place struct {
	document walkthrough.Document
	at       walkthrough.Position
	history  *kept.History
	start    kept.Start
}

// ownPlace returns where in a document the learner has left the nodes of a lesson.
func (m *Model) ownPlace(d walkthrough.Document, lessonID string) (p place, ok bool) {
	history := m.cfg.KeptLabs.Of(lessonID)
	current := history.Current()
	if !current.Exists() || current.IsFormerEnd {
		return p, false
	}
	at, ok := d.PositionOf(lessonID, history.StepIndex(current.Start()))
	return place{d, at, history, current.Start()}, ok
}

func (m *Model) openPlace(p place) tea.Cmd {
	if p.history == nil {
		return m.openLeg(p.document, p.at)
	}
	m.enterLeg(p.document, p.at)
	return m.openOwnNodes(p.history, p.start)
}

// openLeg opens the lesson that a document takes at a position.
func (m *Model) openLeg(d walkthrough.Document, from walkthrough.Position) tea.Cmd {
	first := d.At(from)
	return m.openLessonAt(m.enterLeg(d, from), first.Index, partialRunRecorder{m.cfg.Store, *first.Lesson})
}

// enterLeg notes that the learner is at a position, and returns its lesson.
func (m *Model) enterLeg(d walkthrough.Document, from walkthrough.Position) kit.Exercise {
	m.closeLesson()
	first, leg := d.At(from), d.Leg(from)
	m.common.Walk = &page.Walk{Document: d, Leg: leg}
	m.common.CannotResume = first.IsPassed(m.lessonList)
	m.cfg.LastWalk = state.WalkPlace{Document: d.ID, Section: from.Section, Step: from.Step}
	return *first.Lesson
}

// walkOn opens what follows the open leg. Before a lesson that can't run, it returns to the list of sections and says
// why. At the document's end, the recap opens over that list.
func (m *Model) walkOn() tea.Cmd {
	if !m.common.Walk.IsOnRoute() {
		m.closeLesson()
		return nil
	}
	d, leg := m.common.Walk.Document, m.common.Walk.Leg
	next, ok := d.After(leg[len(leg)-1])
	if ok && m.lessonList.CanRun(*d.At(next).Lesson) {
		return m.openLeg(d, next)
	}
	m.closeLesson()
	m.handout.ShowDocument(d.ID)
	switch lang := m.common.Lang; {
	case ok:
		skipped := *d.At(next).Lesson
		m.showNotice(fmt.Sprintf(i18n.LessonSkipped.In(lang), skipped.Title.In(lang), m.missingCapabilities(skipped)))
	default:
		m.showNotice(i18n.DocumentEnd.In(lang))
		m.openDocumentRecap(d)
	}
	return nil
}

// selectOpenSection selects, in the list below the open leg, the section that the learner is in.
func (m *Model) selectOpenSection() {
	walk := m.common.Walk
	at, _ := walk.PositionOf(m.lesson.Status().Step)
	step := walk.Document.At(at)
	isJustPassed := !m.common.CannotResume && step.IsPassed(m.lessonList)
	if next, ok := walk.Document.After(at); ok && isJustPassed {
		at = next
	}
	own, isOwn := m.ownPlace(walk.Document, step.Lesson.ID)
	if isOwn && m.common.CannotResume && slices.Contains(walk.Leg, own.at) { // the progress doesn't show a second pass
		at = own.at
	}
	m.handout.ShowSection(page.OpenSection{DocumentID: walk.Document.ID, Index: at.Section})
}

// continueWalkMsg returns to the walkthrough that the learner took last.
type continueWalkMsg struct{}

// placeToContinue returns where that walkthrough goes on: with the learner's nodes, or at the next step to pass.
func (m *Model) placeToContinue() (p place, ok bool) {
	last := m.cfg.LastWalk
	if last.Document == "" {
		return p, false
	}
	d, ok := walkthrough.FindRoute(last.Document)
	at := walkthrough.Position{Section: last.Section} // the section may have had other steps in an earlier release
	if !ok || !d.Has(at) {
		return p, false
	}
	if own, ok := m.ownPlace(d, d.At(at).Lesson.ID); ok {
		return own, true
	}
	for ; ok; at, ok = d.After(at) {
		step := d.At(at)
		if m.lessonList.CanRun(*step.Lesson) && !d.Sections[at.Section].Counts(step, m.lessonList) {
			return place{document: d, at: at}, true
		}
	}
	return p, false
}

// offerWalk makes the start screen's Continue lead to the last walkthrough, if that goes on.
func (m *Model) offerWalk() {
	m.startScreen.ResumeWalk = nil
	if p, ok := m.placeToContinue(); ok {
		m.startScreen.ResumeWalk = &welcome.Walk{Document: p.document, At: p.at, Msg: continueWalkMsg{}}
	}
}

func (m *Model) continueWalk() tea.Cmd {
	p, ok := m.placeToContinue()
	if !ok {
		return nil
	}
	m.openHandout()
	return m.openPlace(p)
}
