package lesson

import "redislab/tui/internal/assertions"

// StageHeight returns how many lines below the header belong to the picture.
func (m *Model) StageHeight() int { return m.layout().topo.h }

// ConsoleTop returns the line at which the console begins on a wide screen.
func (m *Model) ConsoleTop() int { return m.common.Height - footerHeight - m.layout().console.h }

// EnterReadsOn reports whether enter shows more of the step's text, or only ends the reading of a question.
func (m *Model) EnterReadsOn() bool {
	isCovered := m.menus.isOpen() || m.panes.pager != nil || m.inspector != nil || m.stage.replay.showsFrame || m.slotsFocused()
	isTyping := m.panes.focus == consolePane && (!m.console.Empty() || m.console.Busy())
	isAsking := m.step.phase == phasePredicting && m.step.mustConfirmChoice
	return (m.hasUnreadText() || isAsking) && !isCovered && !isTyping && !m.run.busy() && m.step.phase != phaseClosing
}

// Passed returns the results of the current step, or nil if it isn't passed.
func (m *Model) Passed() []assertions.Record {
	if !m.step.isPassed() {
		return nil
	}
	return m.step.results()
}

// AwaitsLearner reports whether it is the learner's turn.
func (m *Model) AwaitsLearner() bool { return m.step.phase == phaseLearnersTurn }
