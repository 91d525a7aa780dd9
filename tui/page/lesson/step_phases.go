package lesson

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/console"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
)

// enterStep begins the current step.
func (m *stepModel) enterStep() tea.Cmd {
	m.panes.scrollTo(stepPane, 0)
	m.panes.scrollTo(checksPane, 0)
	m.choose(0)
	m.reading = m.index
	m.err, m.trouble = nil, kit.Trouble{}
	m.console.Suggest(nil, nil)
	if m.state().effort.startedAt.IsZero() {
		m.state().effort = m.priorHelpUsed()
		m.state().effort.startedAt = time.Now()
	}
	if m.ex.Free {
		m.phase = phasePlayground
		m.suggestCommands()
		return nil
	}
	if m.current().Question != nil && m.state().guess < 0 {
		m.phase = phasePredicting
		m.panes.setFocus(stepPane)
		return nil
	}
	if m.state().guess >= 0 { // the learner answered before the step was reset
		return m.submitPrediction(m.state().guess)
	}
	return m.afterPrediction()
}

// afterPrediction begins the learner's turn, if there is one: the lab does its own part first. Nothing may depend on a key here, because
// what a learner types before the step has begun would count as a mistake.
func (m *stepModel) afterPrediction() tea.Cmd {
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
func (m *stepModel) suggestCommands() {
	if m.run.session == nil {
		return
	}
	lines := func(cmds []kit.Cmd) []console.Suggestion {
		var out []console.Suggestion
		for _, c := range cmds {
			out = append(out, console.Suggestion{Target: c.Node, Line: c.Line})
		}
		return out
	}
	m.state().offer.commands = m.offeredCommands()
	typed := lines(m.state().offer.commands)
	if m.unmet() != nil {
		m.console.Suggest(typed, nil)
		return
	}
	if m.solutionHidden() && !m.isPassed() || m.needsSetup() {
		m.console.Suggest(nil, nil)
		return
	}
	m.console.Suggest(typed, lines(m.run.session.Look()))
}

// needsSetup reports whether the lab still has to prepare the step for the learner. Until then there is nothing to type.
func (m *stepModel) needsSetup() bool { return m.phase == phaseReady && m.hasLearnerTask() }

// awaitsFault reports whether the lab still has to do a challenge's damage. Until then the symptoms would contradict the picture.
func (m *stepModel) awaitsFault() bool { return m.ex.Challenge && !m.state().setupDone }

// rejectEarlyCommand reports whether a line belongs to the current step, which has not begun, and says what comes first. Step texts name such lines
// before the question is answered. If the lab carried them out, the learner would have to undo them.
func (m *stepModel) rejectEarlyCommand(target, line string) bool {
	if m.run.session == nil || m.phase != phasePredicting && m.phase != phaseReady || m.inTrouble() || !m.hasLearnerTask() && target != kit.LabNode {
		return false
	}
	verb, _, _ := strings.Cut(line, " ")
	if !slices.ContainsFunc(m.run.session.Commands(), func(c kit.Cmd) bool {
		return c.Node == target && (strings.EqualFold(c.Line, line) || target == kit.LabNode && strings.HasPrefix(c.Line, verb+" "))
	}) {
		return false
	}
	switch {
	case !m.hasLearnerTask():
		m.notice.say(i18n.LabTypesIt)
	case m.phase == phasePredicting:
		m.notice.say(i18n.AnswerQuestionFirst)
	case m.run.op == opSetup: // the status says that the lab is at work, and esc would cancel that
	default:
		m.notice.say(i18n.BeginStepFirst)
	}
	return true
}

// hasLearnerTask reports whether the learner has something to do in this step.
func (m *stepModel) hasLearnerTask() bool { return m.mode != kit.Watch && m.current().Solvable() }

// isReadOnlyStep reports whether the step leaves nothing to do but to look around, for a learner who types the commands.
func (m *stepModel) isReadOnlyStep() bool {
	return m.mode != kit.Watch && !m.current().Solvable() && m.current().Do == nil && len(m.current().Look) > 0
}

func (m *stepModel) submitPrediction(choice int) tea.Cmd {
	if err := m.run.session.Guess(choice); err != nil {
		m.err = err
		return nil
	}
	m.state().guess = choice
	m.panes.scrollTo(stepPane, offsetAtEnd) // the text has been read, and the task takes the question's place
	return m.afterPrediction()
}

// runSetup runs the lab's part before the learner's turn.
func (m *stepModel) runSetup() tea.Cmd {
	return m.startOperation(opSetup, func(ctx context.Context, s Session) operationDoneMsg { return operationDoneMsg{err: s.RunDo(ctx)} })
}

// runWholeStep lets the lab do the whole step.
func (m *stepModel) runWholeStep() tea.Cmd {
	m.state().results, m.state().replies = nil, lastReplies{}
	m.panes.showPane(checksPane)
	switch {
	case m.panes.sideBySide():
	case m.current().Solvable(): // the lab types lines first, then the checks run
		m.panes.watchConsole()
	default: // nothing is typed; measured values appear below the text
		m.panes.setFocus(stepPane)
	}
	judge := m.judge()
	return m.startOperation(opRunStep, func(ctx context.Context, s Session) operationDoneMsg {
		if err := s.RunDo(ctx); err != nil {
			return operationDoneMsg{err: err}
		}
		return judge.solveAndCheck(ctx, s)
	})
}

// solve lets the lab do the learner's part. If the step can no longer succeed, the page has to restart the step first.
func (m *stepModel) solve() (cmd tea.Cmd, needsRestart bool) {
	if !m.canSolve() {
		return nil, false
	}
	if m.inTrouble() || m.state().ranProgram || m.phase == phaseFailed && len(m.state().results) == 0 {
		m.solveAfterRestart = true
		return nil, true
	}
	m.state().solvedByLab, m.state().effort.sawSolution = true, true
	m.state().results = nil
	m.panes.showPane(checksPane)
	return m.startOperation(opSolve, m.judge().solveAndCheck), false
}

func (m *stepModel) canSolve() bool { return !m.run.busy() && m.hasLearnerTask() && m.isInProgress() }

func (m *stepModel) cancelSolving() { m.solveAfterRestart = false }

// runLabCommand runs a command for the lab that the learner chose in a menu.
func (m *stepModel) runLabCommand(text string) tea.Cmd {
	if m.rejectEarlyCommand(kit.LabNode, text) {
		return nil
	}
	return m.startOperation(opLabCommand, func(ctx context.Context, s Session) operationDoneMsg {
		out, err := s.RunLabCommand(ctx, text)
		if err != nil {
			out = "(error) " + say.In(m.common.Lang, err)
		}
		return operationDoneMsg{commandOutput: kit.LabNode + "> " + text + "\n" + out, err: err}
	})
}

// handleDone handles the result of a background operation.
func (m *stepModel) handleDone(msg operationDoneMsg) (cmd tea.Cmd, needsRestart bool) {
	if msg.op == opRunStep {
		m.panes.switchToChecks()
	}
	m.run.endOperation()
	if errors.Is(msg.err, context.Canceled) {
		m.solveAfterRestart = false
		m.notice.say(i18n.Cancelled)
		switch msg.op {
		case opSolve: // the last results only say that the checks were cancelled
			m.phase, m.state().results = phaseLearnersTurn, nil
		case opRunStep, opSetup: // nobody knows how far the lab got
			m.phase = phaseFailed
		}
		return tea.Batch(m.requestView(false), m.schedulePeek()), false
	}
	m.err = msg.err
	if msg.searchReport != nil {
		return m.requestView(false), false
	}
	m.updateOffer()
	if m.unmet() != nil && msg.op != opLabCommand {
		return m.waitForRepair(), false
	}
	switch msg.op {
	case opLabCommand:
		m.console.Print(msg.commandOutput)
		if msg.err == nil {
			m.notice.set(i18n.AppliedPrefix.In(m.common.Lang) + " " + strings.ReplaceAll(strings.TrimPrefix(msg.commandOutput, kit.LabNode+"> "), "\n", " — "))
		}
		return tea.Batch(m.requestView(false), m.checkAgain()), false
	case opSetup:
		m.phase, m.state().setupDone = phaseLearnersTurn, msg.err == nil
		m.suggestCommands()
		if msg.err != nil {
			m.phase, m.solveAfterRestart = phaseFailed, false
		}
		if m.solveAfterRestart {
			return m.solve()
		}
		return tea.Batch(m.requestView(false), m.schedulePeek()), false
	case opSolve:
		if msg.err != nil && !m.solveAfterRestart { // the learner's own attempts stand in the way, so restart the step and solve it then
			m.solveAfterRestart = true
			return nil, true
		}
		m.solveAfterRestart = false
		m.evaluateStep(msg, true)
	default:
		m.evaluateStep(msg, true)
	}
	return m.requestView(false), false
}

// evaluateStep decides whether the step is passed, and records that. asked means that the learner waits for the result.
func (m *stepModel) evaluateStep(msg operationDoneMsg, asked bool) {
	st := m.state()
	if msg.results != nil || msg.err == nil {
		st.results = nil
		for _, r := range msg.results {
			st.results = append(st.results, assertions.RecordOf(r))
		}
	}
	if msg.err != nil || !kit.AllOK(msg.results) {
		m.phase = phaseFailed
		if !asked {
			return
		}
		m.state().effort.failedTries++
		if len(msg.results) > 0 && m.panes.focus == stepPane && !m.hasLearnerTask() {
			m.panes.showPane(checksPane)
		}
		return
	}
	st.outcome = msg.outcome
	m.phase = phasePassed
	m.notice.clear()
	m.suggestCommands()
	m.reading = m.index
	// If the learner is doing something else by now, the page leaves them there: the rest of a typed line must not act as keys, and its
	// enter must not open the next lesson.
	elsewhere := m.panes.pager != nil || m.panes.focus == consolePane && !m.console.Empty() || m.keyPressedSinceCheck && (m.panes.focus == consolePane || m.panes.focus == eventsPane)
	if m.index == len(m.ex.Steps)-1 {
		m.phase = phaseFinished
		if !elsewhere {
			m.panes.setFocus(stepPane) // out of the console, so that q works as a key again
		}
	}
	if !elsewhere {
		m.panes.showPane(stepPane)
	}
	m.hasUnreadAnswer = elsewhere
	m.panes.scrollTo(stepPane, offsetAtEnd) // the result is at the end
	st.duration = time.Since(st.effort.startedAt)
	m.console.forgetLetters() // the hints are final now
	m.recordAttempt(true)
	err := m.recorder.Pass(m.ex.ID, string(m.mode), m.current().Name)
	if m.phase == phaseFinished {
		err = errors.Join(err, m.recorder.Finish(m.ex.ID, string(m.mode)))
	}
	if err != nil {
		m.notice.set(errorLine(m.common.Lang, err))
	}
	m.warnIfUnsaved()
}

// nextStep goes to the next step.
func (m *stepModel) nextStep() tea.Cmd {
	prose := map[kit.Lang]string{kit.En: m.run.session.Prose(kit.En), kit.Zh: m.run.session.Prose(kit.Zh)}
	if !m.run.session.Next() {
		return nil
	}
	m.state().prose, m.hasUnreadAnswer = prose, false
	m.index++
	m.panes.showPane(stepPane)
	return m.enterStep()
}

// showStepText shows the prose of the current step or of an earlier one.
func (m *stepModel) showStepText(step int) {
	m.panes.showPane(stepPane)
	if step >= 0 && step <= m.index && step != m.reading {
		m.reading = step
		m.panes.scrollTo(stepPane, 0)
	}
}

// predictionScore returns the number of right predictions and of all predictions.
func (m *stepModel) predictionScore() (right, all int) {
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

// startOperation starts an operation in the background. Esc cancels it.
func (m *stepModel) startOperation(op operation, f func(ctx context.Context, s Session) operationDoneMsg) tea.Cmd {
	m.err, m.trouble, m.keyPressedSinceCheck = nil, kit.Trouble{}, false
	m.notice.clear()
	var checked <-chan struct{}
	if op != opLabCommand { // it may not run beside the checks
		checked = m.cancelChecks()
		m.state().checkProgress = ""
	}
	return m.run.beginOperation(op, checked, f)
}

// requestView requests a view of the lab. With poll it repeats this on its own.
func (m *stepModel) requestView(poll bool) tea.Cmd {
	if !m.run.isUp() {
		return nil
	}
	now := m.currentPosition()
	return m.run.query(func(ctx context.Context, s Session) tea.Msg {
		v := s.View(ctx)
		return viewMsg{v, v.Reflected(s.Events()), poll, s.Trouble(), now}
	})
}

func (m *stepModel) handleProgress(p kit.Progress) {
	switch {
	case p.Typed != nil:
		m.run.pacer.setRunning(kit.Cmd{})
		m.console.Print(p.Typed.Cmd.Echo() + "\n" + p.Typed.Reply)
		if p.Step == m.current().Name {
			m.state().replies.add(*p.Typed)
		}
		if r, ok := lab.ParseRedirect(strings.TrimPrefix(p.Typed.Reply, "(error) ")); ok && m.run.session != nil {
			r.From = p.Typed.Cmd.Node
			m.run.session.RecordRedirect(r)
		}
	case m.checks.stale:
	case p.Kind == kit.Rechecked:
		m.reviseResult(*p.Revised)
	case p.Step == m.current().Name && m.checks.running():
		m.handleCheckUpdate(p)
	case p.Kind == kit.Awaiting && p.Step == m.current().Name && m.run.busy():
		m.panes.switchToChecks()
		m.state().checkProgress = assertions.ClipSeen(p.SeenIn(m.common.Lang))
	case p.Result != nil && p.Step == m.current().Name && m.run.busy():
		m.panes.switchToChecks()
		m.state().checkProgress = ""
		m.state().results = append(m.state().results, assertions.RecordOf(*p.Result))
	}
}
