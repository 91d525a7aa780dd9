package lesson

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// enterStep begins the current step.
func (m *Model) enterStep() tea.Cmd {
	m.scrollOffsets[stepPane] = offsetAtStart
	m.scrollOffsets[checksPane] = 0
	m.choiceCursor, m.readingStep = 0, m.stepIndex
	m.err, m.trouble = nil, kit.Trouble{}
	m.console.Suggest(nil, nil)
	if m.currentStepState().effort.startedAt.IsZero() {
		m.currentStepState().effort = m.priorHelpUsed()
		m.currentStepState().effort.startedAt = time.Now()
	}
	if m.ex.Free {
		m.phase = phasePlayground
		m.suggestCommands()
		return nil
	}
	if m.step().Question != nil && m.currentStepState().guess < 0 {
		m.phase = phasePredicting
		m.setFocus(stepPane)
		return nil
	}
	if m.currentStepState().guess >= 0 { // the learner answered before the step was reset
		return m.submitPrediction(m.currentStepState().guess)
	}
	return m.afterPrediction()
}

// afterPrediction begins the learner's turn, if there is one: the lab does its own part first. Nothing may depend on a key here, because
// what a learner types before the step has begun would count as a mistake.
func (m *Model) afterPrediction() tea.Cmd {
	m.phase = phaseReady
	m.suggestCommands()
	if m.ex.Shown {
		return m.runWholeStep()
	}
	if m.hasLearnerTask() {
		return m.runSetup()
	}
	return nil
}

// suggestCommands passes the step's lines to the console: those to type and those that are only worth a look.
func (m *Model) suggestCommands() {
	if m.session == nil {
		return
	}
	lines := func(cmds []kit.Cmd) []console.Suggestion {
		var out []console.Suggestion
		for _, c := range cmds {
			out = append(out, console.Suggestion{Target: c.Node, Line: c.Line})
		}
		return out
	}
	var typed []console.Suggestion
	if m.mode != kit.Watch {
		typed = lines(m.visibleCommands())
	}
	if m.solutionHidden() || m.needsSetup() {
		m.console.Suggest(nil, nil)
		return
	}
	m.console.Suggest(typed, lines(m.session.Look()))
}

// needsSetup reports whether the lab still has to prepare the step for the learner. Until then there is nothing to type.
func (m *Model) needsSetup() bool { return m.phase == phaseReady && m.hasLearnerTask() }

// awaitsFault reports whether the lab still has to do a challenge's damage. Until then the symptoms would contradict the picture.
func (m *Model) awaitsFault() bool { return m.ex.Challenge && !m.currentStepState().setupDone }

// rejectEarlyCommand reports whether a line belongs to the current step, which has not begun, and says what comes first. Step texts name such lines
// before the question is answered. If the lab carried them out, the learner would have to undo them.
func (m *Model) rejectEarlyCommand(target, line string) bool {
	if m.session == nil || m.phase != phasePredicting && m.phase != phaseReady || m.inTrouble() || !m.hasLearnerTask() && target != kit.LabNode {
		return false
	}
	verb, _, _ := strings.Cut(line, " ")
	if !slices.ContainsFunc(m.session.Commands(), func(c kit.Cmd) bool {
		return c.Node == target && (strings.EqualFold(c.Line, line) || target == kit.LabNode && strings.HasPrefix(c.Line, verb+" "))
	}) {
		return false
	}
	switch {
	case !m.hasLearnerTask():
		m.setNotice(i18n.LabTypesIt.In(m.common.Lang))
	case m.phase == phasePredicting:
		m.setNotice(i18n.AnswerQuestionFirst.In(m.common.Lang))
	case m.op == opSetup: // the status says that the lab is at work, and esc would cancel that
	default:
		m.setNotice(i18n.BeginStepFirst.In(m.common.Lang))
	}
	return true
}

// hasLearnerTask reports whether the learner has something to do in this step.
func (m *Model) hasLearnerTask() bool { return m.mode != kit.Watch && m.step().Solvable() }

// isReadOnlyStep reports whether the step leaves nothing to do but to look around, for a learner who types the commands.
func (m *Model) isReadOnlyStep() bool {
	return m.mode != kit.Watch && !m.step().Solvable() && m.step().Do == nil && len(m.step().Look) > 0
}

// primaryAction does what enter means now.
func (m *Model) primaryAction() tea.Cmd {
	if m.busy() {
		return nil
	}
	if m.readingStep != m.stepIndex { // first show the current step: nothing may run for a step that is not visible
		m.showStepText(m.stepIndex)
		return nil
	}
	if m.mustReset() {
		return m.resetStep()
	}
	switch m.phase {
	case phaseStartFailed:
		return m.restart(false)
	case phasePredicting:
		if !m.questionSeen() { // nobody can answer a question that is not visible
			m.showStepText(m.stepIndex)
			m.scrollOffsets[stepPane] = offsetAtEnd
			return nil
		}
		return m.submitPrediction(m.choiceCursor)
	case phaseReady:
		if m.hasLearnerTask() {
			return m.runSetup()
		}
		return m.runWholeStep()
	case phaseLearnersTurn:
		return m.checkOnRequest()
	case phaseFailed:
		return m.checkOnRequest()
	case phasePassed:
		if m.showAnswer() {
			return nil
		}
		return m.nextStep()
	case phaseFinished:
		if m.showAnswer() {
			return nil
		}
		if m.ex.Shown {
			return m.Close(page.ContinueAfterDemo{})
		}
		return m.Close(page.OpenLesson{}) // without an ID, the next lesson opens
	case phasePlayground:
		m.openFaultMenu()
	}
	return nil
}

func (m *Model) submitPrediction(choice int) tea.Cmd {
	if err := m.session.Guess(choice); err != nil {
		m.err = err
		return nil
	}
	m.currentStepState().guess = choice
	m.scrollOffsets[stepPane] = offsetAtStart
	return m.afterPrediction()
}

// runSetup runs the lab's part before the learner's turn.
func (m *Model) runSetup() tea.Cmd {
	return m.startOperation(opSetup, func(ctx context.Context, s Session) operationDoneMsg { return operationDoneMsg{err: s.RunDo(ctx)} })
}

// runWholeStep lets the lab do the whole step.
func (m *Model) runWholeStep() tea.Cmd {
	m.currentStepState().results = nil
	m.showPane(checksPane)
	switch {
	case m.sideBySide():
	case m.step().Solvable(): // the lab types lines first, then the checks run
		m.setFocus(consolePane)
		m.consoleAutoShown = true
	default: // nothing is typed; measured values appear below the text
		m.setFocus(stepPane)
	}
	return m.startOperation(opRunStep, func(ctx context.Context, s Session) operationDoneMsg {
		if err := errors.Join(s.RunDo(ctx)); err != nil {
			return operationDoneMsg{err: err}
		}
		if err := s.Solve(ctx); err != nil {
			return operationDoneMsg{err: err}
		}
		return runChecks(ctx, s)
	})
}

// askToSolve asks before the lab solves the step. The letter alone may have been meant for the console and must not
// reveal the solution.
func (m *Model) askToSolve() {
	lang := m.common.Lang
	if m.busy() || !m.hasLearnerTask() || m.phase != phaseLearnersTurn && m.phase != phaseFailed {
		return
	}
	menu := widget.NewMenu(i18n.SolveConfirm.In(lang), []widget.MenuItem{{Key: "s", Label: i18n.SolveYes.In(lang)}, {Key: "n", Label: i18n.SolveNo.In(lang)}})
	menu.Cursor = 1
	if m.currentStepState().ranProgram {
		menu.Items[0].Note = i18n.SolveResets.In(lang)
	}
	m.pushMenu(menu, func(i int) tea.Cmd {
		m.menus = nil
		if i == 0 {
			return m.solve()
		}
		return nil
	})
}

// solve lets the lab do the learner's part. If the step can no longer succeed, it restarts the step first.
func (m *Model) solve() tea.Cmd {
	if m.busy() || !m.hasLearnerTask() || m.phase != phaseLearnersTurn && m.phase != phaseFailed {
		return nil
	}
	if m.inTrouble() || m.currentStepState().ranProgram || m.phase == phaseFailed && len(m.currentStepState().results) == 0 {
		m.solveAfterRestart = true
		return m.resetStep()
	}
	m.currentStepState().solvedByLab, m.currentStepState().effort.sawSolution = true, true
	m.currentStepState().results = nil
	m.showPane(checksPane)
	return m.startOperation(opSolve, func(ctx context.Context, s Session) operationDoneMsg {
		if err := s.Solve(ctx); err != nil {
			return operationDoneMsg{err: err}
		}
		return runChecks(ctx, s)
	})
}

// runLabCommand runs a command for the lab that the learner chose in a menu.
func (m *Model) runLabCommand(text string) tea.Cmd {
	if m.rejectEarlyCommand(kit.LabNode, text) {
		return nil
	}
	said := func(err error) string { return say.In(m.common.Lang, err) }
	return m.startOperation(opLabCommand, func(ctx context.Context, s Session) operationDoneMsg {
		out, err := s.RunLabCommand(ctx, text)
		if err != nil {
			out = "(error) " + said(err)
		}
		return operationDoneMsg{commandOutput: kit.LabNode + "> " + text + "\n" + out, err: err}
	})
}

// handleDone handles the result of a background operation.
func (m *Model) handleDone(msg operationDoneMsg) tea.Cmd {
	if msg.searchReport != nil {
		m.searchProgress = nil
	}
	if msg.opGen != m.opGen {
		return nil
	}
	if msg.op == opRunStep {
		m.switchToChecks()
	}
	m.op, m.cancelOp = opNone, nil
	if errors.Is(msg.err, context.Canceled) {
		m.solveAfterRestart = false
		m.setNotice(i18n.Cancelled.In(m.common.Lang))
		switch msg.op {
		case opSolve: // the last results only say that the checks were cancelled
			m.phase, m.currentStepState().results = phaseLearnersTurn, nil
		case opRunStep, opSetup: // nobody knows how far the lab got
			m.phase = phaseFailed
		}
		return m.requestView(false)
	}
	m.err = msg.err
	if msg.searchReport != nil {
		if msg.err == nil {
			m.showSearchResult(*msg.searchReport)
		}
		return m.requestView(false)
	}
	switch msg.op {
	case opLabCommand:
		m.console.Print(msg.commandOutput)
		if msg.err == nil {
			m.setNotice(i18n.AppliedPrefix.In(m.common.Lang) + " " + strings.ReplaceAll(strings.TrimPrefix(msg.commandOutput, kit.LabNode+"> "), "\n", " — "))
		}
		return tea.Batch(m.requestView(false), m.checkAgain())
	case opSetup:
		m.phase, m.currentStepState().setupDone = phaseLearnersTurn, msg.err == nil
		m.suggestCommands()
		if msg.err != nil {
			m.phase, m.solveAfterRestart = phaseFailed, false
		}
		if m.solveAfterRestart {
			return m.solve()
		}
	case opSolve:
		if msg.err != nil && !m.solveAfterRestart { // the learner's own attempts stand in the way, so restart the step and solve it then
			m.solveAfterRestart = true
			return m.resetStep()
		}
		m.solveAfterRestart = false
		m.evaluateStep(msg, true)
	default:
		m.evaluateStep(msg, true)
	}
	return m.requestView(false)
}

// watchingConsole reports whether the console is only shown because the lab types there, and not because the learner opened
// it.
func (m *Model) watchingConsole() bool {
	return m.op == opRunStep && m.focus == consolePane && m.console.Empty() && !m.sideBySide() && m.consoleAutoShown
}

// switchToChecks switches from the typed lines to the checks, if the learner only watches.
func (m *Model) switchToChecks() {
	if m.watchingConsole() {
		m.setFocus(checksPane)
	}
}

// evaluateStep decides whether the step is passed, and records that. asked means that the learner waits for the result.
func (m *Model) evaluateStep(msg operationDoneMsg, asked bool) {
	st := m.currentStepState()
	if msg.results != nil || msg.err == nil {
		st.results = msg.results
	}
	if msg.err != nil || !kit.AllOK(msg.results) {
		m.phase = phaseFailed
		if !asked {
			return
		}
		m.currentStepState().effort.failedTries++
		if len(msg.results) > 0 && m.focus == stepPane {
			m.showPane(checksPane)
		}
		return
	}
	st.outcome = msg.outcome
	m.phase, m.notice = phasePassed, ""
	m.console.Suggest(nil, nil)
	m.readingStep = m.stepIndex
	// If the learner is doing something else by now, the page leaves them there: the rest of a typed line must not act as keys, and its
	// enter must not open the next lesson.
	elsewhere := m.pager != nil || m.focus == consolePane && !m.console.Empty() || m.keyPressedSinceCheck && (m.focus == consolePane || m.focus == eventsPane)
	if m.stepIndex == len(m.ex.Steps)-1 {
		m.phase = phaseFinished
		if !elsewhere {
			m.setFocus(stepPane) // out of the console, so that q works as a key again
		}
	}
	if st.outcome != nil || m.phase == phaseFinished {
		if !elsewhere {
			m.showPane(stepPane)
		}
		m.hasUnreadAnswer = elsewhere
		m.scrollOffsets[stepPane] = offsetAtEnd // the answer is at the end
	}
	st.duration = time.Since(st.effort.startedAt)
	m.strayLetters = "" // the hints are final now
	m.recordAttempt(true)
	err := m.recorder.Pass(m.ex.ID, string(m.mode), m.step().Name)
	if m.phase == phaseFinished {
		err = errors.Join(err, m.recorder.Finish(m.ex.ID, string(m.mode)))
	}
	if err != nil {
		m.setNotice(m.errorLine(err))
	}
}

// nextStep goes to the next step.
func (m *Model) nextStep() tea.Cmd {
	prose := map[kit.Lang]string{kit.En: m.session.Prose(kit.En), kit.Zh: m.session.Prose(kit.Zh)}
	if !m.session.Next() {
		return nil
	}
	m.currentStepState().prose, m.hasUnreadAnswer = prose, false
	m.stepIndex++
	m.showPane(stepPane)
	return m.enterStep()
}

// showStepText shows the prose of the current step or of an earlier one.
func (m *Model) showStepText(step int) {
	m.showPane(stepPane)
	if step >= 0 && step <= m.stepIndex && step != m.readingStep {
		m.readingStep = step
		m.scrollOffsets[stepPane] = offsetAtStart
	}
}

// showPane brings a pane to the front on a narrow screen. On a wide screen all panes are visible, so it only moves the
// focus, and never away from the console.
func (m *Model) showPane(p pane) {
	if !m.sideBySide() {
		m.setFocus(p)
		return
	}
	if m.focus != consolePane {
		m.setFocus(p)
	}
}

// predictionScore returns the number of right predictions and of all predictions.
func (m *Model) predictionScore() (right, all int) {
	for _, st := range m.steps {
		if st.outcome != nil && st.guess >= 0 {
			all++
			if st.outcome.Right {
				right++
			}
		}
	}
	return right, all
}

// statusText returns the line that says what is going on and what to do now.
func (m *Model) statusText() (text string, good, bad bool) {
	lang := m.common.Lang
	switch {
	case m.notice != "":
		return m.notice, false, false
	case m.pager != nil: // enter belongs to the pager now
		return "", false, false
	case m.searchProgress != nil:
		return m.searchStatus(), false, false
	case m.busy():
		return m.busyText(), false, false
	case len(m.menus) > 0 && m.phase != phasePlayground: // enter belongs to the menu now
		return "", false, false
	case m.phase == phaseStartFailed:
		return i18n.StartFailed.In(lang), false, true
	case m.readingStep != m.stepIndex && !m.slotsFocused():
		return fmt.Sprintf(i18n.EarlierStepStatus.In(lang), m.stepIndex+1), false, false
	case m.err != nil:
		return fmt.Sprintf(i18n.OperationFailedFmt.In(lang), m.errorLine(m.err)), false, true
	case m.inTrouble():
		return m.troubleStatus(), false, true
	case m.slotsFocused():
		return m.slots.Status(lang), false, false
	}
	return m.stepStatus()
}

// stepStatus returns what to do next in the step.
func (m *Model) stepStatus() (text string, good, bad bool) {
	lang, n := m.common.Lang, len(m.currentStepState().results)
	switch m.phase {
	case phasePredicting:
		if !m.questionSeen() {
			return i18n.PredictGoToQuestion.In(lang), false, false
		}
		if m.focus == stepPane && m.hasTextBelow() {
			return fmt.Sprintf(i18n.PredictReadOn.In(lang), len(m.step().Question.Choices)), false, false
		}
		return fmt.Sprintf(i18n.PredictPrompt.In(lang), len(m.step().Question.Choices)), false, false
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
		if _, more := m.console.Next(); more && m.focus == consolePane {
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
			return fmt.Sprintf(i18n.ChecksFailed.In(lang), countFailed(m.currentStepState().results), n), false, true
		}
		return m.waitingLine("✗"), false, true
	case phasePassed:
		if m.ex.Shown {
			return i18n.DemoContinue.In(lang), true, false
		}
		if m.answerUnread() {
			return fmt.Sprintf(i18n.ChecksPassedReadOn.In(lang), n), true, false
		}
		return fmt.Sprintf(i18n.AllChecksPassedFmt.In(lang), n), true, false
	case phaseFinished:
		if m.ex.Shown {
			return i18n.DemoDone.In(lang), true, false
		}
		if m.answerUnread() {
			return fmt.Sprintf(i18n.ChecksPassedReadOn.In(lang), n), true, false
		}
		return i18n.LessonDone.In(lang), true, false
	case phasePlayground:
		if bad := m.loadProblemSummary(); bad != "" {
			return bad, false, true
		}
		return i18n.PlaygroundStatus.In(lang), false, false
	}
	return "", false, false
}

func (m *Model) busyText() string {
	lang := m.common.Lang
	starts := fmt.Sprintf(i18n.StartingNodesFmt.In(lang), len(m.topologySpec.Nodes))
	if m.stepIndex > 0 {
		starts = fmt.Sprintf(i18n.RestartingAtStep.In(lang), m.stepIndex+1)
	}
	text := map[operation]string{
		opStart: starts, opSetup: i18n.LabWorking.In(lang), opRunStep: i18n.LabWorking.In(lang),
		opSolve: i18n.LabSolving.In(lang), opLabCommand: i18n.ApplyingFault.In(lang), opClose: i18n.StoppingLab.In(lang),
	}[m.op]
	if m.op == opRunStep && len(m.currentStepState().results) > 0 {
		text = i18n.Checking.In(lang)
	}
	if m.ex.Shown && m.op == opRunStep {
		text = cmp.Or(m.loadProblemSummary(), text)
	}
	return m.spinner.View() + " " + cmp.Or(m.nextLineText(), m.pacer.runningCommand(), text) + m.clockPausedNote()
}

// clockPausedNote returns a note if the lab's clock is paused, because nothing that waits can finish then.
func (m *Model) clockPausedNote() string {
	if m.session == nil || m.op == opClose {
		return ""
	}
	if clock, ok := m.session.Clock(); !ok || !clock.Paused() {
		return ""
	}
	return " — " + i18n.ClockPausedMark.In(m.common.Lang) + " (t)"
}

func countFailed(results []kit.Result) (n int) {
	for _, r := range results {
		if !r.OK {
			n++
		}
	}
	return n
}
