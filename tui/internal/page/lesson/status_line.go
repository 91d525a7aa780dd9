package lesson

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/say"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// noticeLine is a message that replaces the status until the next key.
type noticeLine struct {
	common *page.Common
	text   string
}

func (n *noticeLine) set(text string)   { n.text = widget.Truncate(text, 400) }
func (n *noticeLine) say(text say.Text) { n.set(text.In(n.common.Lang)) }
func (n *noticeLine) clear()            { n.text = "" }

// maxStatusLines leaves room for the transcript.
const maxStatusLines = 3

// statusLines returns what stands above the prompt. Mostly that is nothing, since the footer says how to go on.
func (m *Model) statusLines() []string {
	text, style := m.statusText()
	if text == "" {
		return nil
	}
	return truncateLines(widget.WrapStyled(style, text, m.textWidth()), maxStatusLines)
}

// statusLine is like statusLines, for a view that covers the transcript.
func (m *Model) statusLine() string {
	text, style := m.statusText()
	switch {
	case m.notice.text != "" || m.step.Err() != nil:
	case m.panel.pager != nil:
		text = ""
	case m.inspector != nil:
		text, style = m.inspector.Status(), m.common.Theme.Bold
	}
	return " " + style.Render(widget.Truncate(text, m.common.Width-2))
}

// statusText says what is going on, or what is wrong.
func (m *Model) statusText() (text string, style lipgloss.Style) {
	t, lang, step := m.common.Theme, m.common.Lang, m.step
	problem, tone := step.Problem(lang)
	switch {
	case m.own.isSaving:
		return m.run.spinner.View() + " " + i18n.SavingNodes.In(lang), t.Bold
	case m.notice.text != "":
		return m.notice.text, t.Bold
	case m.searchProgress != nil:
		return m.searchStatus(), t.Bold
	case m.stage.replay.holdsLab() && !step.text.hasLoadProgram():
		return i18n.SlowMotionStatus.In(lang), t.Bold
	case m.run.busy():
		return m.busyText(), t.Bold
	case step.HasFailedToStart() && m.own.areRestored():
		return i18n.NodesCannotStart.In(lang), t.Bold
	case step.HasFailedToStart():
		return i18n.StartFailedHint.In(lang), t.Bold
	case problem != "":
		return problem, tone.Style(t)
	case m.panel.mapHasKeys:
		return m.events.slots.Status(lang), t.Bold
	case step.IsPlaying():
		return m.program.loadProblemSummary(), t.Bad
	}
	return m.waitingStatus(), t.Bold
}

// waitingStatus says what the step waits for, unless the prompt does.
func (m *Model) waitingStatus() string {
	lang, step, early := m.common.Lang, m.step, m.console.Waiting()
	switch {
	case step.IsAsking() && len(early) > 0 && !m.console.Busy():
		line := strings.ReplaceAll(early[0], "\n", " ")
		return fmt.Sprintf(i18n.LineWaitsForAnswer.In(lang), widget.Truncate(line, 30))
	case step.IsInProgress() && !m.console.Busy() && m.whatToWatch() != "" && !step.IsOpenChallenge():
		return m.whatToWatch() + m.run.clockPausedNote()
	}
	text, needsClock := step.Status()
	if needsClock {
		return text.In(lang) + m.run.clockPausedNote()
	}
	return text.In(lang)
}

// whatToWatch says where to look while the nodes wait for a timeout or elect a master. Otherwise it returns "".
func (m *Model) whatToWatch() string {
	if e, ok := lanes.PendingElection(m.seen.view); ok {
		return fmt.Sprintf(i18n.WatchTimeout.In(m.common.Lang), e.OldMaster)
	}
	if m.stage.electionInProgress() && !m.stage.isStalled() {
		return i18n.WatchElection.In(m.common.Lang)
	}
	return ""
}

func (m *Model) busyText() string {
	lang, work := m.common.Lang, m.step.Work()
	text := i18n.LabWorking.In(lang)
	switch {
	case m.step.IsClosing():
		text = i18n.StoppingLab.In(lang)
	case work == step.NoWork:
		text = m.startingText()
	case work == step.LabCommand:
		text = i18n.ApplyingFault.In(lang)
	case work == step.WholeStep && len(m.step.Results(m.step.Index())) > 0:
		text = i18n.Checking.In(lang)
	case work == step.Setup && (m.step.IsDiagnosis() || m.step.Lesson().Challenge && m.step.HidesSymptoms()):
		text = i18n.LabBreaksSomethingFirst.In(lang)
	}
	if work == step.WholeStep || work == step.Solution {
		text = cmp.Or(m.whatToWatch(), text)
	}
	if m.step.Lesson().Shown && work == step.WholeStep {
		text = cmp.Or(m.program.loadProblemSummary(), text)
	}
	return m.run.spinner.View() + " " + text + m.run.clockPausedNote()
}

func (m *Model) startingText() string {
	lang, replayed := m.common.Lang, int(m.run.replaying.Load())-1
	switch {
	case replayed >= 0:
		title, left := m.step.Lesson().Steps[replayed].Title.In(lang), m.step.Index()-replayed
		return fmt.Sprintf(i18n.ReplayingStep.In(lang), m.step.text.mention(replayed), left, title)
	case m.own.areRestored():
		return i18n.NodesStarting.In(lang)
	case m.step.Index() > 0:
		return fmt.Sprintf(i18n.RestartingAtStep.In(lang), m.step.text.number())
	}
	return fmt.Sprintf(i18n.StartingNodesFmt.In(lang), len(m.seen.topologySpec.Nodes))
}
