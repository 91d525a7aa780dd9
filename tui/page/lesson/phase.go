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
	m.offsets[stepPane] = atStart
	m.offsets[checksPane] = 0
	m.cursor, m.readingStep = 0, m.at
	m.err, m.trouble = nil, kit.Trouble{}
	m.console.Suggest(nil, nil)
	if m.state().effort.began.IsZero() {
		m.state().effort = m.earlierHelp()
		m.state().effort.began = time.Now()
	}
	if m.ex.Free {
		m.phase = playing
		m.suggest()
		return nil
	}
	if m.step().Question != nil && m.state().guess < 0 {
		m.phase = predicting
		m.setFocus(stepPane)
		return nil
	}
	if m.state().guess >= 0 { // the learner answered before the step was reset
		return m.predict(m.state().guess)
	}
	return m.afterPrediction()
}

// afterPrediction begins the learner's turn, if there is one: the lab does its own part first. Nothing may depend on a key here, because
// what a learner types before the step has begun would count as a mistake.
func (m *Model) afterPrediction() tea.Cmd {
	m.phase = ready
	m.suggest()
	if m.ex.Shown {
		return m.runWholeStep()
	}
	if m.learnersTurn() {
		return m.runSetup()
	}
	return nil
}

// suggest passes the step's lines to the console: those to type and those that are only worth a look.
func (m *Model) suggest() {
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
func (m *Model) needsSetup() bool { return m.phase == ready && m.learnersTurn() }

// awaitsFault reports whether the lab still has to do a challenge's damage. Until then the symptoms would contradict the picture.
func (m *Model) awaitsFault() bool { return m.ex.Challenge && !m.state().prepared }

// tooEarly reports whether a line belongs to the current step, which has not begun, and says what comes first. Step texts name such lines
// before the question is answered. If the lab carried them out, the learner would have to undo them.
func (m *Model) tooEarly(target, line string) bool {
	if m.session == nil || m.phase != predicting && m.phase != ready || m.inTrouble() || !m.learnersTurn() && target != kit.LabNode {
		return false
	}
	verb, _, _ := strings.Cut(line, " ")
	if !slices.ContainsFunc(m.session.Commands(), func(c kit.Cmd) bool {
		return c.Node == target && (strings.EqualFold(c.Line, line) || target == kit.LabNode && strings.HasPrefix(c.Line, verb+" "))
	}) {
		return false
	}
	switch {
	case !m.learnersTurn():
		m.setNotice(i18n.LabTypesIt.In(m.common.Lang))
	case m.phase == predicting:
		m.setNotice(i18n.AnswerFirst.In(m.common.Lang))
	case m.op == opSetup: // the status says that the lab is at work, and esc would cancel that
	default:
		m.setNotice(i18n.BeginFirst.In(m.common.Lang))
	}
	return true
}

// learnersTurn reports whether the learner has something to do in this step.
func (m *Model) learnersTurn() bool { return m.mode != kit.Watch && m.step().Solvable() }

// isReadOnlyStep reports whether the step leaves nothing to do but to look around, for a learner who types the commands.
func (m *Model) isReadOnlyStep() bool {
	return m.mode != kit.Watch && !m.step().Solvable() && m.step().Do == nil && len(m.step().Look) > 0
}

// primaryAction does what enter means now.
func (m *Model) primaryAction() tea.Cmd {
	if m.busy() {
		return nil
	}
	if m.readingStep != m.at { // first show the current step: nothing may run for a step that is not visible
		m.showStepText(m.at)
		return nil
	}
	if m.mustReset() {
		return m.resetStep()
	}
	switch m.phase {
	case startFailed:
		return m.restart(false)
	case predicting:
		if !m.questionSeen() { // nobody can answer a question that is not visible
			m.showStepText(m.at)
			m.offsets[stepPane] = atEnd
			return nil
		}
		return m.predict(m.cursor)
	case ready:
		if m.learnersTurn() {
			return m.runSetup()
		}
		return m.runWholeStep()
	case acting:
		return m.check()
	case failed:
		return m.check()
	case passed:
		if m.showAnswer() {
			return nil
		}
		return m.nextStep()
	case finished:
		if m.showAnswer() {
			return nil
		}
		if m.ex.Shown {
			return m.Close(page.Doors{})
		}
		return m.Close(page.OpenLesson{}) // without an ID, the next lesson opens
	case playing:
		m.openFaults()
	}
	return nil
}

func (m *Model) predict(choice int) tea.Cmd {
	if err := m.session.Guess(choice); err != nil {
		m.err = err
		return nil
	}
	m.state().guess = choice
	m.offsets[stepPane] = atStart
	return m.afterPrediction()
}

// runSetup runs the lab's part before the learner's turn.
func (m *Model) runSetup() tea.Cmd {
	return m.run(opSetup, func(ctx context.Context, s Session) doneMsg { return doneMsg{err: s.RunDo(ctx)} })
}

// runWholeStep lets the lab do the whole step.
func (m *Model) runWholeStep() tea.Cmd {
	m.state().results = nil
	m.showPane(checksPane)
	switch {
	case m.sideBySide():
	case m.step().Solvable(): // the lab types lines first, then the checks run
		m.setFocus(consolePane)
		m.watching = true
	default: // nothing is typed; measured values appear below the text
		m.setFocus(stepPane)
	}
	return m.run(opRun, func(ctx context.Context, s Session) doneMsg {
		if err := errors.Join(s.RunDo(ctx)); err != nil {
			return doneMsg{err: err}
		}
		if err := s.Solve(ctx); err != nil {
			return doneMsg{err: err}
		}
		return runChecks(ctx, s)
	})
}

// askToSolve asks before the lab solves the step. The letter alone may have been meant for the console and must not
// reveal the solution.
func (m *Model) askToSolve() {
	lang := m.common.Lang
	if m.busy() || !m.learnersTurn() || m.phase != acting && m.phase != failed {
		return
	}
	menu := widget.NewMenu(i18n.SolveAsk.In(lang), []widget.Item{{Key: "s", Label: i18n.SolveYes.In(lang)}, {Key: "n", Label: i18n.SolveNo.In(lang)}})
	menu.Cursor = 1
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
	if m.busy() || !m.learnersTurn() || m.phase != acting && m.phase != failed {
		return nil
	}
	if m.inTrouble() || m.phase == failed && len(m.state().results) == 0 {
		m.solving = true
		return m.resetStep()
	}
	m.state().solved, m.state().effort.shown = true, true
	m.state().results = nil
	m.showPane(checksPane)
	return m.run(opSolve, func(ctx context.Context, s Session) doneMsg {
		if err := s.Solve(ctx); err != nil {
			return doneMsg{err: err}
		}
		return runChecks(ctx, s)
	})
}

// runLabCommand runs a command for the lab that the learner chose in a menu.
func (m *Model) runLabCommand(text string) tea.Cmd {
	if m.tooEarly(kit.LabNode, text) {
		return nil
	}
	said := func(err error) string { return say.In(m.common.Lang, err) }
	return m.run(opLab, func(ctx context.Context, s Session) doneMsg {
		out, err := s.Line(ctx, text)
		if err != nil {
			out = "(error) " + said(err)
		}
		return doneMsg{text: kit.LabNode + "> " + text + "\n" + out, err: err}
	})
}

// handleDone handles the result of a background operation.
func (m *Model) handleDone(msg doneMsg) tea.Cmd {
	if msg.found != nil {
		m.searching = nil
	}
	if msg.opGen != m.opGen {
		return nil
	}
	if msg.op == opRun {
		m.switchToChecks()
	}
	m.op, m.cancel = idle, nil
	if errors.Is(msg.err, context.Canceled) {
		m.solving = false
		m.setNotice(i18n.Cancelled.In(m.common.Lang))
		switch msg.op {
		case opSolve: // the last results only say that the checks were cancelled
			m.phase, m.state().results = acting, nil
		case opRun, opSetup: // nobody knows how far the lab got
			m.phase = failed
		}
		return m.requestView(false)
	}
	m.err = msg.err
	if msg.found != nil {
		if msg.err == nil {
			m.showFound(*msg.found)
		}
		return m.requestView(false)
	}
	switch msg.op {
	case opLab:
		m.console.Print(msg.text)
		if msg.err == nil {
			m.setNotice(i18n.Applied.In(m.common.Lang) + " " + strings.ReplaceAll(strings.TrimPrefix(msg.text, kit.LabNode+"> "), "\n", " — "))
		}
		return tea.Batch(m.requestView(false), m.checkAgain())
	case opSetup:
		m.phase, m.state().prepared = acting, msg.err == nil
		m.suggest()
		if msg.err != nil {
			m.phase, m.solving = failed, false
		}
		if m.solving {
			return m.solve()
		}
	case opSolve:
		if msg.err != nil && !m.solving { // the learner's own attempts stand in the way, so restart the step and solve it then
			m.solving = true
			return m.resetStep()
		}
		m.solving = false
		m.evaluateStep(msg, true)
	default:
		m.evaluateStep(msg, true)
	}
	return m.requestView(false)
}

// watchingConsole reports whether the console is only shown because the lab types there, and not because the learner opened
// it.
func (m *Model) watchingConsole() bool {
	return m.op == opRun && m.focus == consolePane && m.console.Empty() && !m.sideBySide() && m.watching
}

// switchToChecks switches from the typed lines to the checks, if the learner only watches.
func (m *Model) switchToChecks() {
	if m.watchingConsole() {
		m.setFocus(checksPane)
	}
}

// evaluateStep decides whether the step is passed, and records that. asked means that the learner waits for the result.
func (m *Model) evaluateStep(msg doneMsg, asked bool) {
	st := m.state()
	if msg.results != nil || msg.err == nil {
		st.results = msg.results
	}
	if msg.err != nil || !kit.AllOK(msg.results) {
		m.phase = failed
		if !asked {
			return
		}
		m.state().effort.failedTries++
		if len(msg.results) > 0 && m.focus == stepPane {
			m.showPane(checksPane)
		}
		return
	}
	st.outcome = msg.outcome
	m.phase, m.notice = passed, ""
	m.console.Suggest(nil, nil)
	m.readingStep = m.at
	// If the learner is doing something else by now, the page leaves them there: the rest of a typed line must not act as keys, and its
	// enter must not open the next lesson.
	elsewhere := m.pager != nil || m.focus == consolePane && !m.console.Empty() || m.touched && (m.focus == consolePane || m.focus == eventsPane)
	if m.at == len(m.ex.Steps)-1 {
		m.phase = finished
		if !elsewhere {
			m.setFocus(stepPane) // out of the console, so that q works as a key again
		}
	}
	if st.outcome != nil || m.phase == finished {
		if !elsewhere {
			m.showPane(stepPane)
		}
		m.unread = elsewhere
		m.offsets[stepPane] = atEnd // the answer is at the end
	}
	st.took = time.Since(st.effort.began)
	m.letters = "" // the hints are final now
	m.recordAttempt(true)
	err := m.record.Pass(m.ex.ID, string(m.mode), m.step().Name)
	if m.phase == finished {
		err = errors.Join(err, m.record.Finish(m.ex.ID, string(m.mode)))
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
	m.state().prose, m.unread = prose, false
	m.at++
	m.showPane(stepPane)
	return m.enterStep()
}

// showStepText shows the prose of the current step or of an earlier one.
func (m *Model) showStepText(step int) {
	m.showPane(stepPane)
	if step >= 0 && step <= m.at && step != m.readingStep {
		m.readingStep = step
		m.offsets[stepPane] = atStart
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

// score returns the number of right predictions and of all predictions.
func (m *Model) score() (right, all int) {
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

// status returns the line that says what is going on and what to do now.
func (m *Model) status() (text string, good, bad bool) {
	lang := m.common.Lang
	switch {
	case m.notice != "":
		return m.notice, false, false
	case m.pager != nil: // enter belongs to the pager now
		return "", false, false
	case m.searching != nil:
		return m.searchStatus(), false, false
	case m.busy():
		return m.busyText(), false, false
	case len(m.menus) > 0 && m.phase != playing: // enter belongs to the menu now
		return "", false, false
	case m.phase == startFailed:
		return i18n.StartFailed.In(lang), false, true
	case m.readingStep != m.at && !m.slotsFocused():
		return fmt.Sprintf(i18n.EarlierStepStatus.In(lang), m.at+1), false, false
	case m.err != nil:
		return fmt.Sprintf(i18n.Failed.In(lang), m.errorLine(m.err)), false, true
	case m.inTrouble():
		return m.troubleStatus(), false, true
	case m.slotsFocused():
		return m.slots.Status(lang), false, false
	}
	return m.stepStatus()
}

// stepStatus returns what to do next in the step.
func (m *Model) stepStatus() (text string, good, bad bool) {
	lang, n := m.common.Lang, len(m.state().results)
	switch m.phase {
	case predicting:
		if !m.questionSeen() {
			return i18n.PredictGoToQuestion.In(lang), false, false
		}
		if m.focus == stepPane && m.hasTextBelow() {
			return fmt.Sprintf(i18n.PredictReadOn.In(lang), len(m.step().Question.Choices)), false, false
		}
		return fmt.Sprintf(i18n.PredictStatus.In(lang), len(m.step().Question.Choices)), false, false
	case ready:
		if m.learnersTurn() {
			return i18n.ReadyDo.In(lang), false, false
		}
		if m.isReadOnlyStep() {
			return i18n.ReadyLook.In(lang), false, false
		}
		return i18n.ReadyWatch.In(lang), false, false
	case acting:
		if m.checks.running() {
			return m.waitingLine("…"), false, false
		}
		if _, more := m.console.Next(); more && m.focus == consolePane {
			return i18n.YourTurnTyping.In(lang), false, false
		} else if more {
			return i18n.YourTurn.In(lang), false, false
		}
		return i18n.YourTurnNothing.In(lang), false, false
	case failed:
		if n == 0 { // the step failed before any check ran
			return i18n.Cancelled.In(lang), false, true
		}
		if !m.learnersTurn() {
			return fmt.Sprintf(i18n.ChecksFailed.In(lang), countFailed(m.state().results), n), false, true
		}
		return m.waitingLine("✗"), false, true
	case passed:
		if m.ex.Shown {
			return i18n.DemoContinue.In(lang), true, false
		}
		if m.answerUnread() {
			return fmt.Sprintf(i18n.PassedUnread.In(lang), n), true, false
		}
		return fmt.Sprintf(i18n.Passed.In(lang), n), true, false
	case finished:
		if m.ex.Shown {
			return i18n.DemoDone.In(lang), true, false
		}
		if m.answerUnread() {
			return fmt.Sprintf(i18n.PassedUnread.In(lang), n), true, false
		}
		return i18n.LessonDone.In(lang), true, false
	case playing:
		if bad := m.programProblems(); bad != "" {
			return bad, false, true
		}
		return i18n.PlayStatus.In(lang), false, false
	}
	return "", false, false
}

func (m *Model) busyText() string {
	lang := m.common.Lang
	starts := fmt.Sprintf(i18n.Starting.In(lang), len(m.plan.Nodes))
	if m.at > 0 {
		starts = fmt.Sprintf(i18n.RestartingAtStep.In(lang), m.at+1)
	}
	text := map[operation]string{
		opStart: starts, opSetup: i18n.LabWorking.In(lang), opRun: i18n.LabWorking.In(lang),
		opSolve: i18n.Solving.In(lang), opLab: i18n.LabBusy.In(lang), opClose: i18n.Stopping.In(lang),
	}[m.op]
	if m.op == opRun && len(m.state().results) > 0 {
		text = i18n.Checking.In(lang)
	}
	if m.ex.Shown && m.op == opRun {
		text = cmp.Or(m.programProblems(), text)
	}
	return m.spin.View() + " " + cmp.Or(m.paceText(), m.pace.running(), text) + m.clockPausedNote()
}

// clockPausedNote returns a note if the lab's clock is paused, because nothing that waits can finish then.
func (m *Model) clockPausedNote() string {
	if m.session == nil || m.op == opClose {
		return ""
	}
	if clock, ok := m.session.Clock(); !ok || !clock.Paused() {
		return ""
	}
	return " — " + i18n.TimePausedMark.In(m.common.Lang) + " (t)"
}

func countFailed(results []kit.Result) (n int) {
	for _, r := range results {
		if !r.OK {
			n++
		}
	}
	return n
}
