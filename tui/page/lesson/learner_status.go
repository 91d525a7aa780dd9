package lesson

import (
	"regexp"
	"slices"

	"redislab/tui/console"
	"redislab/tui/internal/assertions"
	"redislab/tui/page"
)

// Status returns where the learner is.
func (m *Model) Status() page.LearnerStatus {
	s := page.LearnerStatus{Lesson: m.step.ex, Step: m.step.index, TyposInARow: m.step.state().typosInARow, LabBusy: m.run.busy(), StepUnsolvable: m.step.inTrouble()}
	if m.step.phase == phaseStartFailed {
		s.StartErr = m.step.err
	}
	i := slices.IndexFunc(m.step.results(), func(r assertions.Record) bool { return !r.OK })
	if i >= 0 && i < len(m.step.current().Checks) {
		s.FailedCheck = m.step.current().Checks[i].Name
	}
	s.ClockPaused = !m.step.ex.Free && m.run.clockPaused()
	return s
}

// typoPattern matches the errors of mistyped commands. Other errors, such as MOVED, are often what a lesson is about.
var typoPattern = regexp.MustCompile(`^\(error\) ERR (unknown (sub)?command|wrong number of arguments|syntax error)`)

// countTypos counts the commands in a row that were not understood.
func (m *stepModel) countTypos(msg console.DoneMsg) {
	if typoPattern.MatchString(msg.Output) {
		m.state().typosInARow++
	} else {
		m.state().typosInARow = 0
	}
}
