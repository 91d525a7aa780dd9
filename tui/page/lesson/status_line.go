package lesson

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/charmbracelet/lipgloss"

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

// noticeTime is long enough to read a notice.
const noticeTime = 8 * time.Second

// noticeReadMsg ends a notice without a key, unless another has replaced it.
type noticeReadMsg struct{ text string }

func (n *noticeLine) expire(msg noticeReadMsg) {
	if n.text == msg.text {
		n.clear()
	}
}

func (m *Model) statusLine() string {
	t := m.common.Theme
	text, style := m.statusText()
	if m.inspector != nil && m.notice.text == "" && m.step.err == nil {
		text, style = m.inspector.Status(), t.Bold
	}
	return " " + style.Render(widget.Truncate(text, m.common.Width-2))
}

// statusText returns the line that says what is going on and what to do now.
func (m *Model) statusText() (text string, style lipgloss.Style) {
	t, lang := m.common.Theme, m.common.Lang
	pageKey, isPageKey := m.pageKeyOnPrompt()
	switch {
	case m.run.own.isSaving:
		return m.run.spinner.View() + " " + i18n.SavingNodes.In(lang), t.Bold
	case m.notice.text != "":
		return m.notice.text, t.Bold
	case m.panes.pager != nil: // enter belongs to the pager now
		return "", t.Bold
	case isPageKey:
		return fmt.Sprintf(i18n.PageKeyOnPrompt.In(lang), pageKey.Help().Key, pageKey.Label(lang)), t.Bold
	case m.searchProgress != nil:
		return m.searchStatus(), t.Bold
	case m.run.busy():
		return m.busyText(), t.Bold
	case m.step.phase == phasePlayground:
	case m.menus.isOpen() || m.panes.focus == consolePane && m.console.Busy(): // enter belongs to the menu now, or has to wait
		return "", t.Bold
	case m.stage.replay.showsFrame: // enter skips it
		return i18n.SlowMotionStatus.In(lang), t.Bold
	}
	return m.idleStatus()
}

// idleStatus is statusText while nothing else has the learner's attention.
func (m *Model) idleStatus() (text string, style lipgloss.Style) {
	t, lang := m.common.Theme, m.common.Lang
	switch {
	case m.step.phase == phaseStartFailed:
		return i18n.StartFailed.In(lang), t.Bad
	case m.step.showsEarlier() && !m.slotsFocused():
		return fmt.Sprintf(i18n.EarlierStepStatus.In(lang), m.step.number()), t.Bold
	case m.step.err != nil:
		return fmt.Sprintf(i18n.OperationFailedFmt.In(lang), errorLine(m.common.Lang, m.step.err)), t.Bad
	case m.step.inTrouble():
		return m.step.troubleStatus(), t.Bad
	case m.slotsFocused():
		return m.events.slots.Status(lang), t.Bold
	case m.run.own.beginsFinished():
		return i18n.LabFinished.In(lang), t.Good
	case m.hasUnreadText() && m.step.isPassed():
		return fmt.Sprintf(i18n.ChecksPassedReadOn.In(lang), len(m.step.results())), t.Good
	case m.hasUnreadText() && m.step.phase != phaseFailed:
		return i18n.ReadOn.In(lang), t.Bold
	case m.step.phase == phasePredicting:
		if !m.questionSeen() {
			return i18n.PredictGoToQuestion.In(lang), t.Bold
		}
		return fmt.Sprintf(i18n.PredictPrompt.In(lang), len(m.step.current().Question.Choices)), t.Bold
	case m.step.phase == phasePlayground:
		if bad := m.program.loadProblemSummary(); bad != "" {
			return bad, t.Bad
		}
		return i18n.PlaygroundStatus.In(lang), t.Bold
	}
	return m.step.status()
}

// status returns what to do next in the step.
func (m *stepModel) status() (text string, style lipgloss.Style) {
	t, lang, n := m.common.Theme, m.common.Lang, len(m.state().results)
	if m.isPassed() && !m.ex.Shown && m.answerUnread() {
		return fmt.Sprintf(i18n.ChecksPassedReadOn.In(lang), n), t.Good
	}
	switch m.phase {
	case phaseReady:
		if m.hasLearnerTask() {
			return i18n.ReadyInDoMode.In(lang), t.Bold
		}
		if m.isReadOnlyStep() && m.panes.focus == consolePane {
			return i18n.ReadyToTryInConsole.In(lang), t.Bold
		}
		if m.isReadOnlyStep() {
			return i18n.ReadyToTryCommands.In(lang), t.Bold
		}
		return i18n.ReadyInWatchMode.In(lang), t.Bold
	case phaseLearnersTurn:
		if m.checks.isShownRunning() {
			return m.waitingLine("…"), t.Bold
		}
		if m.isGoalReached() {
			return i18n.GoalReached.In(lang), t.Good
		}
		if _, more := m.console.Next(); more && m.panes.focus == consolePane {
			return i18n.YourTurnInConsole.In(lang), t.Bold
		} else if more {
			return i18n.YourTurn.In(lang), t.Bold
		}
		return i18n.YourTurnNoCommands.In(lang), t.Bold
	case phaseFailed:
		if n == 0 && m.checks.isShownRunning() {
			return m.waitingLine("…"), t.Bold
		}
		if n == 0 { // the step failed before any check ran
			return i18n.Cancelled.In(lang), t.Bad
		}
		if !m.hasLearnerTask() {
			return fmt.Sprintf(i18n.ChecksFailed.In(lang), countFailed(m.state().results), n), t.Bad
		}
		return m.waitingLine("✗"), t.Bad
	case phasePassed:
		if m.ex.Shown {
			return i18n.DemoContinue.In(lang), t.Good
		}
		return fmt.Sprintf(i18n.AllChecksPassedFmt.In(lang), n), t.Good
	case phaseFinished:
		if m.ex.Shown {
			return i18n.DemoDone.In(lang), t.Good
		}
		if m.canPlayOwnNodes() {
			return i18n.LabJustFinished.In(lang), t.Good
		}
		if m.common.Walk != nil {
			return fmt.Sprintf(i18n.WalkOnFmt.In(lang), n), t.Good
		}
		return i18n.LessonDone.In(lang), t.Good
	}
	return "", t.Bold
}

func (m *Model) busyText() string {
	lang := m.common.Lang
	starts := fmt.Sprintf(i18n.StartingNodesFmt.In(lang), len(m.seen.topologySpec.Nodes))
	if m.step.index > 0 {
		starts = fmt.Sprintf(i18n.RestartingAtStep.In(lang), m.step.number())
	}
	if m.run.own.start.From.Exists() {
		starts = i18n.NodesStarting.In(lang)
	}
	if n := int(m.run.replaying.Load()); m.run.op == opStart && n > 0 {
		title := m.step.ex.Steps[n-1].Title.In(lang)
		starts = fmt.Sprintf(i18n.ReplayingStep.In(lang), m.step.mention(n-1), m.step.index-n+1, title)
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
	return strings.ReplaceAll(kit.FailureText(err).In(lang), "\n", "; ")
}
