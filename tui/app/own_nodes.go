package app

import (
	"errors"
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/page/lesson"
)

// openOwnNodes opens a hands-on lesson at a start of its history. It asks first if the learner has left other nodes.
func (m *Model) openOwnNodes(h *kept.History, s kept.Start) tea.Cmd {
	m.showOwnNodes(h, s)
	return tea.Batch(m.lesson.InitOrAsk(), m.saveSettings())
}

// showOwnNodes is like openOwnNodes, but doesn't start the lab.
func (m *Model) showOwnNodes(h *kept.History, s kept.Start) {
	m.lesson = m.newLessonPage(h.Lesson, h.StepIndex(s), partialRunRecorder{m.cfg.Store, h.Lesson})
	m.lesson.KeepNodes(h, s)
}

// reopenAt takes the open hands-on lesson to another start, which the learner has chosen.
func (m *Model) reopenAt(msg lesson.OpenAt) tea.Cmd {
	h, walk := msg.History, m.common.Walk
	m.closeLesson()
	if walk != nil {
		if at, ok := walk.Document.PositionOf(h.Lesson.ID, h.StepIndex(msg.Start)); ok {
			m.enterLeg(walk.Document, at)
		}
	}
	m.showOwnNodes(h, msg.Start)
	return tea.Batch(m.lesson.Init(), m.saveSettings())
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
				m.showNotice(fmt.Sprintf(i18n.ProgressNotSaved.In(m.common.Lang), err))
			}
		}
	}
}
