package lesson

import (
	"context"
	"errors"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
	"redislab/tui/internal/transcript"
)

// enterStep begins the current step, whose heading is in the transcript.
func (m *stepModel) enterStep() tea.Cmd {
	st := m.state()
	m.phase, m.choiceCursor, m.err, m.trouble = phaseReady, -1, nil, kit.Trouble{}
	if st.effort.startedAt.IsZero() {
		st.effort = m.priorHelpUsed()
		st.effort.startedAt = time.Now()
	}
	m.refreshLines()
	if !m.hidesSymptoms() {
		m.writeText()
	}
	switch {
	case m.ex.Free:
		m.phase = phasePlayground
	case st.guess >= 0: // the learner answered before the step was reset
		return m.submitPrediction(st.guess)
	case m.current().Question != nil:
		m.phase = phasePredicting
	case (m.hasTask() || m.ex.Shown) && !m.isDisturbed():
		return m.begin()
	}
	return nil
}

// begin runs the lab's part of the step. If the step has no task, that is all of it.
func (m *stepModel) begin() tea.Cmd {
	m.phase = phaseReady
	if !m.hasTask() {
		return m.runWholeStep()
	}
	return m.startOperation(opSetup, func(ctx context.Context, s Session) operationDoneMsg {
		return operationDoneMsg{err: s.RunDo(ctx)}
	})
}

// needsSetup reports whether the lab still has to prepare the step for the learner. Until then there is nothing to type.
func (m *stepModel) needsSetup() bool { return m.phase == phaseReady && m.hasTask() }

// hidesSymptoms reports whether the step's text has to wait until the lab has done a challenge's damage. Until then, it
// would contradict the picture.
func (m *stepModel) hidesSymptoms() bool {
	return m.ex.Challenge && m.hasTask() && m.current().Question == nil
}

func (m *stepModel) submitPrediction(choice int) tea.Cmd {
	if err := m.run.session.Guess(choice); err != nil {
		m.err = err
		return nil
	}
	m.state().guess = choice
	m.writePrediction()
	return tea.Batch(m.begin(), m.pauseEnter())
}

// runWholeStep lets the lab do the whole step.
func (m *stepModel) runWholeStep() tea.Cmd {
	m.state().results = nil
	if m.current().Solvable() { // the lab is about to type them
		m.console.TakeWaiting()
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
	isHalfDone := m.state().ranProgram || m.dueLines().doneCount() > 0
	if m.inTrouble() || isHalfDone || m.phase == phaseFailed && len(m.state().results) == 0 {
		m.solveAfterRestart = true
		return nil, true
	}
	st := m.state()
	if m.mode == kit.Watch {
		st.offer.isAccepted = true
	} else {
		st.solvedByLab, st.effort.sawSolution = true, true
	}
	st.results = nil
	m.beginTurn()
	return m.startOperation(opSolve, m.judge().solveAndCheck), false
}

func (m *stepModel) canSolve() bool {
	return !m.run.busy() && m.current().Solvable() && m.isInProgress()
}

func (m *stepModel) cancelSolving() { m.solveAfterRestart = false }

// runLabCommand runs a command for the lab that the learner chose in a menu.
func (m *stepModel) runLabCommand(text string) tea.Cmd {
	c := kit.AtLab(text)
	m.beginTurn()
	if !m.admit(c) {
		return m.console.send(c.Input())
	}
	m.writeCommand(c)
	return m.startOperation(opLabCommand, func(ctx context.Context, s Session) operationDoneMsg {
		out, err := s.RunLabCommand(ctx, text)
		if err != nil {
			out = "(error) " + say.In(m.common.Lang, err)
		}
		return operationDoneMsg{command: text, commandOutput: out, err: err}
	})
}

// handleDone handles the result of a background operation.
func (m *stepModel) handleDone(msg operationDoneMsg) (cmd tea.Cmd, needsRestart bool) {
	m.run.endOperation()
	if errors.Is(msg.err, context.Canceled) {
		m.solveAfterRestart = false
		m.notice.say(i18n.Cancelled)
		switch msg.op {
		case opSolve: // the last results only say that the checks were cancelled
			m.phase, m.state().results = phaseLearnersTurn, nil
		case opRunStep, opSetup: // nobody knows how far the lab got
			m.phase = phaseFailed
			m.console.DropWaiting()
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
		m.log.Reply(msg.commandOutput)
		return tea.Batch(m.requestView(false), m.checkAgain()), false
	case opSetup:
		m.phase, m.state().setupDone = phaseLearnersTurn, msg.err == nil
		if msg.err != nil {
			m.phase, m.solveAfterRestart = phaseFailed, false
			m.console.DropWaiting()
			m.writeFailure(msg.err)
			return m.requestView(false), false
		}
		m.refreshProse()
		m.writeTask()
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
	}
	m.writeFailure(msg.err)
	return tea.Batch(m.evaluateStep(msg, true), m.requestView(false)), false
}

// writeFailure says in full why the lab's part of the step has failed, if it has.
func (m *stepModel) writeFailure(err error) {
	if err != nil {
		m.log.Say(transcript.Bad, "✗ "+errorLine(m.common.Lang, err))
		m.log.Follow()
	}
}

// evaluateStep decides whether the step is passed, and records that. asked means that the learner waits for the result.
func (m *stepModel) evaluateStep(msg operationDoneMsg, asked bool) tea.Cmd {
	st := m.state()
	if msg.results != nil || msg.err == nil {
		st.results = nil
		for _, r := range msg.results {
			st.results = append(st.results, assertions.RecordOf(r))
		}
	}
	if msg.err != nil || !kit.AllOK(msg.results) {
		m.phase = phaseFailed
		m.reopenDoubtfulLines()
		if asked {
			st.effort.failedTries++
		}
		return nil
	}
	st.outcome, st.duration = msg.outcome, time.Since(st.effort.startedAt)
	m.phase = phasePassed
	if m.index == len(m.ex.Steps)-1 {
		m.phase = phaseFinished
	}
	m.notice.clear()
	m.writeOutcome()
	m.recordPass()
	m.warnIfUnsaved()
	return m.pauseEnter()
}

// nextStep goes to the next step.
func (m *stepModel) nextStep() tea.Cmd {
	if !m.run.session.Next() {
		return nil
	}
	m.index++
	m.writeHeading(m.index)
	return m.enterStep()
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
	m.err, m.trouble = nil, kit.Trouble{}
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
	view := m.run.query(func(ctx context.Context, s Session) tea.Msg {
		v := s.View(ctx)
		return viewMsg{v, v.Reflected(s.Events()), poll, s.Trouble(), now}
	})
	return tea.Batch(view, m.requestDockerOffer())
}

func (m *stepModel) handleProgress(p kit.Progress) {
	switch {
	case p.Typed != nil:
		m.noteCommand(p.Typed.Cmd)
		m.writeCommand(p.Typed.Cmd)
		m.log.Reply(p.Typed.Reply)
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
		m.state().checkProgress = assertions.ClipSeen(p.SeenIn(m.common.Lang))
	case p.Result != nil && p.Step == m.current().Name && m.run.busy():
		m.state().checkProgress = ""
		m.state().results = append(m.state().results, assertions.RecordOf(*p.Result))
	}
}
