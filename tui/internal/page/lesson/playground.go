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
	"redislab/lab/view"
	"redislab/tui/internal/draw/graph"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// A playground has no steps to pass, and in the demonstration the lab acts. Both show how a program that writes all the time is
// doing, in place of checks.

// hasLoadProgram reports whether the lesson has such a program.
func (m *stepText) hasLoadProgram() bool { return m.Lesson().Free || m.Lesson().Shown }

// programPane shows how that program is doing.
type programPane struct {
	common *page.Common
	run    *labRun
	seen   *labState

	wasFailing bool
	calls      *assertions.CallLog // of the current lab's programs
}

// recordCalls begins to keep the go-redis calls of the lab's programs.
func (p *programPane) recordCalls() {
	p.calls = new(assertions.CallLog)
	if l := p.run.lab(); l != nil {
		l.Parts().Clients.WatchLoadCalls(p.calls.Add)
	}
}

// callLines returns these calls, or nil if there are none.
func (p *programPane) callLines() []string {
	if p.calls == nil {
		return nil
	}
	return p.calls.Lines(p.common.Theme, p.common.Lang)
}

// View lists the program's figures.
func (p *programPane) View(w int) []string {
	if p.run.session == nil {
		return nil
	}
	var lines []string
	for _, x := range p.latestMeasures() {
		name, style := x.Name.In(p.common.Lang), p.common.Theme.Bold
		if x.Bad {
			style = p.common.Theme.Bad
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
func (p *programPane) latestMeasures() []kit.Measure {
	var figures []kit.Measure
	for _, s := range p.seen.view.Loads {
		figures = append(figures, play.LiveFigures(s, p.common.Lang)...)
	}
	last := slices.Clone(figures)
	for _, x := range slices.DeleteFunc(slices.Clone(p.run.session.Measures()), play.IsShardFigure) {
		if same := func(y kit.Measure) bool { return y.Name == x.Name }; !slices.ContainsFunc(figures, same) {
			last = append(slices.DeleteFunc(last, same), x) // the program may have reported it in an earlier step, too
		}
	}
	play.UserProgramFirst(last)
	return last
}

// loadProblemSummary returns the program's current problems in one line, or "".
func (p *programPane) loadProblemSummary() string {
	var parts []string
	var summed []kit.Measure // an outage of several shards has several figures, but one summary
	for _, s := range p.seen.view.Loads {
		if s.Without > 0 {
			parts, summed = append(parts, play.Summary(s, p.common.Lang)), append(summed, play.Figures(s, p.common.Lang)...)
		}
	}
	for _, x := range p.latestMeasures() {
		if x.Bad && !slices.Contains(summed, x) {
			parts = append(parts, fmt.Sprintf(i18n.MeasureFmt.In(p.common.Lang), x.Name.In(p.common.Lang), x.Value))
		}
	}
	return strings.Join(parts, " · ")
}

// beginsToFail reports whether the program has a problem, and had none at the last call.
func (p *programPane) beginsToFail() bool {
	before := p.wasFailing
	p.wasFailing = p.loadProblemSummary() != ""
	return p.wasFailing && !before
}

// writesGraph returns the graph that a playground shows after the first action, or else nil.
func (p *programPane) writesGraph(w, h int) []string {
	i := slices.IndexFunc(p.seen.view.Loads, func(s view.LoadStatus) bool { return s.Kind == view.LoadWrites })
	if i < 0 || len(p.run.session.Scenario().Lines) == 0 {
		return nil
	}
	events := slices.Concat(p.seen.timeline.oldFailoverEvents, p.seen.timeline.events)
	return graph.Writes{Seconds: p.seen.view.Loads[i].Recent, Events: events, Now: p.seen.view.At}.Draw(p.common.Theme, p.common.Lang, w, h)
}

// recordCommand records a command that the console has sent to a node. A lesson needs only those that were given up.
func (m *stepModel) recordCommand(msg console.DoneMsg) {
	switch {
	case m.run.session == nil || msg.Target == kit.LabNode || msg.Redirect != nil:
		// a redirected command did nothing at this node
	case msg.MayRunLater:
		m.run.session.RecordGivenUp(msg.Target, msg.Line())
	case m.IsPlaying() && !msg.GivenUp:
		m.run.session.RecordCommand(msg.Target, msg.Line())
		m.run.session.RecordReply(msg.Output)
	}
}

// saveScenario writes everything that was done to a file, in the background.
func (m *stepModel) saveScenario() tea.Cmd {
	lang := m.common.Lang
	if !m.IsPlaying() {
		m.notice.say(i18n.NotPossibleNow)
		return nil
	}
	kept := i18n.ScenarioSaved.In(lang)
	if m.common.IsGuest {
		kept = i18n.ScenarioSavedOnServer.In(lang)
	}
	return m.startCommand(func(_ context.Context, session Session) (done operationDoneMsg) {
		file, err := session.SaveScenario()
		done.Reply, done.Err = fmt.Sprintf(kept, file, say.ShellPath(file)), err
		if err != nil {
			done.Reply = say.In(lang, err)
		}
		return done
	})
}
