package lesson

import (
	"redislab/exercises"
	"redislab/tui/internal/page"
)

// Status returns where the learner is.
func (m *Model) Status() page.LearnerStatus {
	ex := m.step.Lesson().WithoutTask()
	s := page.LearnerStatus{
		Lesson: exercises.Summarize(ex), Step: min(m.step.Index(), len(ex.Steps)-1),
		TyposInARow: m.step.TyposInARow(), LabBusy: m.run.busy(),
		StepUnsolvable: m.step.InTrouble(), ClockPaused: !m.step.Lesson().Free && m.run.clockPaused(),
	}
	if current := m.step.Current(); current.IsTask {
		s.Task = new(exercises.SummarizeStep(current))
	}
	if m.step.HasFailedToStart() {
		s.StartErr = m.step.Err()
	}
	if i := m.step.FirstFailure(); i >= 0 && i < len(m.step.Current().Checks) {
		s.FailedCheck = m.step.Current().Checks[i].Name
	}
	return s
}
