package lesson

import (
	"regexp"
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/console"
	"redislab/tui/page"
)

// Status returns where the learner is.
func (m *Model) Status() page.Status {
	s := page.Status{Lesson: m.ex, Step: m.at, Typos: m.state().typos, Busy: m.busy(), Blocked: m.inTrouble()}
	if m.phase == startFailed {
		s.NoLab = m.err
	}
	if i := slices.IndexFunc(m.state().results, func(r kit.Result) bool { return !r.OK }); i >= 0 && i < len(m.step().Checks) {
		s.Missing = m.step().Checks[i].Name
	}
	if m.session != nil && m.phase != closing && !m.ex.Free {
		clock, ok := m.session.Clock()
		s.TimeStopped = ok && clock.Paused()
	}
	return s
}

// typoPattern matches the errors of mistyped commands. Other errors, such as MOVED, are often what a lesson is about.
var typoPattern = regexp.MustCompile(`^\(error\) ERR (unknown (sub)?command|wrong number of arguments|syntax error)`)

// countTypos counts the commands in a row that were not understood.
func (m *Model) countTypos(msg console.DoneMsg) {
	if typoPattern.MatchString(msg.Output) {
		m.state().typos++
	} else {
		m.state().typos = 0
	}
}
