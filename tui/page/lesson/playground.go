package lesson

import (
	"context"
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/say"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// A playground has no steps to pass, and in the demonstration the lab acts. Both show how a program that writes all the time is
// doing, in place of checks.

// hasLoadProgram reports whether the lesson has such a program.
func (m *Model) hasLoadProgram() bool { return m.ex.Free || m.ex.Shown }

// loadProgramLines lists the program's figures.
func (m *Model) loadProgramLines(w int) []string {
	if m.session == nil {
		return nil
	}
	var lines []string
	for _, x := range m.latestMeasures() {
		name, style := x.Name.In(m.common.Lang), m.common.Theme.Bold
		if x.Bad {
			style = m.common.Theme.Bad
		}
		if widget.Width(name)+1+widget.Width(x.Value) > w { // the value goes below its name
			lines, name = append(lines, widget.WrapLines(name, w)...), ""
		}
		for _, value := range widget.WrapLines(x.Value, w) {
			lines = append(lines, widget.FitWidth(name, w-widget.Width(value))+style.Render(value))
		}
	}
	return lines
}

// latestMeasures returns the latest value of each figure. The figures of programs come from the view, so that they agree with the picture.
func (m *Model) latestMeasures() []kit.Measure {
	var figures []kit.Measure
	for _, s := range m.view.Loads {
		figures = append(figures, play.Figures(s, m.common.Lang)...)
	}
	last := slices.Clone(figures)
	for _, x := range slices.DeleteFunc(slices.Clone(m.session.Measures()), play.IsShardFigure) {
		if same := func(y kit.Measure) bool { return y.Name == x.Name }; !slices.ContainsFunc(figures, same) {
			last = append(slices.DeleteFunc(last, same), x) // the program may have reported it in an earlier step, too
		}
	}
	play.UserProgramFirst(last)
	return last
}

// loadProblemSummary returns the program's current problems in one line, or "".
func (m *Model) loadProblemSummary() string {
	var parts []string
	var summed []kit.Measure // an outage of several shards has several figures, but one summary
	for _, s := range m.view.Loads {
		if s.Without > 0 {
			parts, summed = append(parts, play.Summary(s, m.common.Lang)), append(summed, play.Figures(s, m.common.Lang)...)
		}
	}
	for _, x := range m.latestMeasures() {
		if x.Bad && !slices.Contains(summed, x) {
			parts = append(parts, fmt.Sprintf(i18n.MeasureFmt.In(m.common.Lang), x.Name.In(m.common.Lang), x.Value))
		}
	}
	return strings.Join(parts, " · ")
}

// updatePlayground updates the state of the playground after a new view.
func (m *Model) updatePlayground() {
	failing := m.loadProblemSummary() != ""
	if failing && !m.loadFailing {
		m.notice = "" // the program's problem is more important than the notice about its cause
	}
	m.loadFailing = failing
}

// recordCommand records a command that the console has sent to a node of a playground.
func (m *Model) recordCommand(msg console.DoneMsg) {
	switch {
	case m.phase != phasePlayground || msg.Target == kit.LabNode || msg.Redirect != nil: // a redirected command did nothing at this node
	case msg.GivenUp:
		m.session.RecordGivenUp(msg.Line())
	default:
		m.session.RecordCommand(msg.Target, msg.Line())
		m.session.RecordReply(msg.Output)
	}
}

// saveScenario writes everything that was done to a file, in the background.
func (m *Model) saveScenario() tea.Cmd {
	lang := m.common.Lang
	if m.phase != phasePlayground {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return nil
	}
	kept := i18n.ScenarioSaved.In(lang)
	if m.common.IsGuest {
		kept = i18n.ScenarioSavedOnServer.In(lang)
	}
	return m.startOperation(opLabCommand, func(_ context.Context, session Session) operationDoneMsg {
		file, err := session.SaveScenario()
		if err != nil {
			return operationDoneMsg{err: err, commandOutput: say.In(lang, err)}
		}
		return operationDoneMsg{commandOutput: fmt.Sprintf(kept, file, say.ShellPath(file))}
	})
}
