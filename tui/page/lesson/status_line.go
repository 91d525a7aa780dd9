package lesson

import (
	"cmp"
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// noticeLine is a message that replaces the status line until the next key.
type noticeLine struct {
	common *page.Common
	text   string
}

func (n *noticeLine) set(text string)   { n.text = widget.Truncate(text, 400) }
func (n *noticeLine) say(text say.Text) { n.set(text.In(n.common.Lang)) }
func (n *noticeLine) clear()            { n.text = "" }

func (m *Model) statusLine() string {
	t := m.common.Theme
	text, good, bad := m.statusText()
	if m.inspector != nil && m.notice.text == "" && m.step.err == nil {
		text, good, bad = m.inspector.Status(), false, false
	}
	text = widget.Truncate(text, m.common.Width-2)
	switch {
	case good:
		text = t.Good.Render(text)
	case bad:
		text = t.Bad.Render(text)
	default:
		text = t.Bold.Render(text)
	}
	return " " + text
}

// statusText returns the line that says what is going on and what to do now.
func (m *Model) statusText() (text string, good, bad bool) {
	lang := m.common.Lang
	switch {
	case m.notice.text != "":
		return m.notice.text, false, false
	case m.panes.pager != nil: // enter belongs to the pager now
		return "", false, false
	case m.searchProgress != nil:
		return m.searchStatus(), false, false
	case m.run.busy():
		return m.busyText(), false, false
	case m.menus.isOpen() && m.step.phase != phasePlayground: // enter belongs to the menu now
		return "", false, false
	case m.step.phase == phaseStartFailed:
		return i18n.StartFailed.In(lang), false, true
	case m.step.showsEarlier() && !m.slotsFocused():
		return fmt.Sprintf(i18n.EarlierStepStatus.In(lang), m.step.index+1), false, false
	case m.step.err != nil:
		return fmt.Sprintf(i18n.OperationFailedFmt.In(lang), errorLine(m.common.Lang, m.step.err)), false, true
	case m.step.inTrouble():
		return m.step.troubleStatus(), false, true
	case m.slotsFocused():
		return m.events.slots.Status(lang), false, false
	case m.step.phase == phasePredicting:
		if !m.questionSeen() {
			return i18n.PredictGoToQuestion.In(lang), false, false
		}
		if m.panes.focus == stepPane && m.hasTextBelow() {
			return fmt.Sprintf(i18n.PredictReadOn.In(lang), len(m.step.current().Question.Choices)), false, false
		}
		return fmt.Sprintf(i18n.PredictPrompt.In(lang), len(m.step.current().Question.Choices)), false, false
	case m.step.phase == phasePlayground:
		if bad := m.program.loadProblemSummary(); bad != "" {
			return bad, false, true
		}
		return i18n.PlaygroundStatus.In(lang), false, false
	}
	return m.step.status()
}

// status returns what to do next in the step.
func (m *stepModel) status() (text string, good, bad bool) {
	lang, n := m.common.Lang, len(m.state().results)
	if m.isPassed() && !m.ex.Shown && m.answerUnread() {
		return fmt.Sprintf(i18n.ChecksPassedReadOn.In(lang), n), true, false
	}
	switch m.phase {
	case phaseReady:
		if m.hasLearnerTask() {
			return i18n.ReadyInDoMode.In(lang), false, false
		}
		if m.isReadOnlyStep() {
			return i18n.ReadyToTryCommands.In(lang), false, false
		}
		return i18n.ReadyInWatchMode.In(lang), false, false
	case phaseLearnersTurn:
		if m.checks.running() {
			return m.waitingLine("…"), false, false
		}
		if _, more := m.console.Next(); more && m.panes.focus == consolePane {
			return i18n.YourTurnInConsole.In(lang), false, false
		} else if more {
			return i18n.YourTurn.In(lang), false, false
		}
		return i18n.YourTurnNoCommands.In(lang), false, false
	case phaseFailed:
		if n == 0 && m.checks.running() {
			return m.waitingLine("…"), false, false
		}
		if n == 0 { // the step failed before any check ran
			return i18n.Cancelled.In(lang), false, true
		}
		if !m.hasLearnerTask() {
			return fmt.Sprintf(i18n.ChecksFailed.In(lang), countFailed(m.state().results), n), false, true
		}
		return m.waitingLine("✗"), false, true
	case phasePassed:
		if m.ex.Shown {
			return i18n.DemoContinue.In(lang), true, false
		}
		return fmt.Sprintf(i18n.AllChecksPassedFmt.In(lang), n), true, false
	case phaseFinished:
		if m.ex.Shown {
			return i18n.DemoDone.In(lang), true, false
		}
		return i18n.LessonDone.In(lang), true, false
	}
	return "", false, false
}

func (m *Model) busyText() string {
	lang := m.common.Lang
	starts := fmt.Sprintf(i18n.StartingNodesFmt.In(lang), len(m.seen.topologySpec.Nodes))
	if m.step.index > 0 {
		starts = fmt.Sprintf(i18n.RestartingAtStep.In(lang), m.step.index+1)
	}
	text := map[operation]string{
		opStart: starts, opSetup: i18n.LabWorking.In(lang), opRunStep: i18n.LabWorking.In(lang),
		opSolve: i18n.LabSolving.In(lang), opLabCommand: i18n.ApplyingFault.In(lang), opClose: i18n.StoppingLab.In(lang),
	}[m.run.op]
	if m.run.op == opRunStep && len(m.step.state().results) > 0 {
		text = i18n.Checking.In(lang)
	}
	if m.step.ex.Shown && m.run.op == opRunStep {
		text = cmp.Or(m.program.loadProblemSummary(), text)
	}
	return m.run.spinner.View() + " " + cmp.Or(m.run.nextLineText(), m.run.pacer.runningCommand(), text) + m.run.clockPausedNote()
}

// errorLine puts an error's text on one line.
func errorLine(lang kit.Lang, err error) string {
	return strings.ReplaceAll(say.In(lang, err), "\n", "; ")
}
