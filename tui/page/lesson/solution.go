package lesson

import "redislab/tui/state"

// noteSolution records that the learner has seen a challenge's solution, unless the record says so already. A learner can read the
// solution and cancel it before the step is passed.
func (m *Model) noteSolution() {
	_, resets := m.leaveNext.(restartMsg) // a restarted challenge keeps its help record
	if resets || !m.ex.Challenge || !m.state().help.shown || m.helpBefore().shown {
		return
	}
	if err := m.record.Note(state.Attempt{Lesson: m.ex.ID, Step: m.step().Name, Mode: string(m.mode), Solved: true}); err != nil {
		m.say(m.shorten(err))
	}
}
