package lesson

import "redislab/tui/internal/assertions"

// StageHeight returns how many lines below the header belong to the picture.
func (m *Model) StageHeight() int { return m.layout().stage.h }

// EnterReadsOn reports whether enter shows more of the transcript.
func (m *Model) EnterReadsOn() bool {
	return m.showsTranscript() && !m.panel.mapHasKeys && m.enterAction(m.window()) == enterReadsOn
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
