package lesson

import (
	"regexp"
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/console"
	"redislab/tui/page"
)

// Status returns where the learner is.
func (m *Model) Status() page.LearnerStatus {
	s := page.LearnerStatus{Lesson: m.ex, Step: m.stepIndex, TyposInARow: m.currentStepState().typosInARow, LabBusy: m.busy(), StepUnsolvable: m.inTrouble()}
	if m.phase == phaseStartFailed {
		s.StartErr = m.err
	}
	if i := slices.IndexFunc(m.currentStepState().results, func(r kit.Result) bool { return !r.OK }); i >= 0 && i < len(m.step().Checks) {
		s.FailedCheck = m.step().Checks[i].Name
	}
	if m.session != nil && m.phase != phaseClosing && !m.ex.Free {
		clock, ok := m.session.Clock()
		s.ClockPaused = ok && clock.Paused()
	}
	return s
}

// typoPattern matches the errors of mistyped commands. Other errors, such as MOVED, are often what a lesson is about.
var typoPattern = regexp.MustCompile(`^\(error\) ERR (unknown (sub)?command|wrong number of arguments|syntax error)`)

// countTypos counts the commands in a row that were not understood.
func (m *Model) countTypos(msg console.DoneMsg) {
	if typoPattern.MatchString(msg.Output) {
		m.currentStepState().typosInARow++
	} else {
		m.currentStepState().typosInARow = 0
	}
}
