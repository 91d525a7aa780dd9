package lesson

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/internal/transcript"

	tea "github.com/charmbracelet/bubbletea"
)

// During the learner's turn, the page peeks at the checks. So the step also passes if the learner takes another
// route, or uses their own client.

// peeker is a Session that can look at the checks without changing the lab: see kit.Runner.Peek.
type peeker interface {
	Peek(ctx context.Context) (holding int)
}

// The time between two peeks.
const (
	peekInterval    = 500 * time.Millisecond
	maxPeekInterval = 3 * time.Second
)

// pauseAfterPeek keeps checks that compare much data from taking a processor for themselves.
func pauseAfterPeek(took time.Duration) time.Duration {
	return min(max(peekInterval, 4*took), maxPeekInterval)
}

// The messages carry the round of the checks, so that any other round ends the peeks.
type (
	peekDueMsg  struct{ round int }
	peekDoneMsg struct {
		round, holding int
		sentCount      int // when the peek began
		line           kit.Cmd
		calls          callCounts // of that line
		took           time.Duration
	}
)

func (m *stepModel) wantsPeeks() bool {
	return m.phase == phaseLearnersTurn || m.phase == phaseReady && m.unmet() != nil
}

// schedulePeek returns the command that leads to the next peek.
func (m *stepModel) schedulePeek() tea.Cmd {
	if _, canPeek := m.run.session.(peeker); !canPeek || !m.wantsPeeks() {
		return nil
	}
	return m.run.sendAfter(pauseAfterPeek(m.checks.peekTook), peekDueMsg{m.checks.round})
}

func (m *stepModel) handlePeekDue(msg peekDueMsg) tea.Cmd {
	switch {
	case msg.round != m.checks.round || !m.wantsPeeks() || m.checks.running():
		return nil
	case m.run.busy() || m.console.Busy() || !m.trouble.None() || m.isUntouched():
		return m.schedulePeek()
	}
	s, sentCount, line := m.run.session, m.state().offer.sentCount, m.watchedLine()
	cmd := m.startRound(func(ctx context.Context, round int) tea.Msg {
		began := time.Now()
		before := countCalls(ctx, s, line)
		holding := s.(peeker).Peek(ctx)
		calls := callCounts{before, countCalls(ctx, s, line)}
		return peekDoneMsg{round, holding, sentCount, line, calls, time.Since(began)}
	})
	m.checks.isPeek = true
	return cmd
}

// isUntouched reports whether the learner can't have done anything since the first peek. A guest has no other client.
func (m *stepModel) isUntouched() bool {
	return m.common.IsGuest && m.checks.peekTook > 0 && m.state().offer.sentCount == 0 && m.unmet() == nil
}

func (m *stepModel) handlePeekDone(msg peekDoneMsg) tea.Cmd {
	if msg.round != m.checks.round {
		return nil
	}
	m.checks.cancel, m.checks.isPeek, m.checks.peekTook = nil, false, msg.took
	before := m.unmet()
	m.updateOffer()
	if len(m.current().Roles) > 0 {
		m.refreshProse()
	}
	if m.unmet() != nil {
		m.checks.userRequested = false
		m.state().offer.repair.notePeek()
		if before == nil || before.Why != m.unmet().Why {
			return m.waitForRepair()
		}
		return m.schedulePeek()
	}
	offer, allHold := &m.state().offer, msg.holding == len(m.current().Checks)
	isCurrent := msg.sentCount == offer.sentCount && !m.console.Busy() && m.phase == phaseLearnersTurn
	if isCurrent {
		m.noteHolding(msg.holding)
		m.noteCalls(msg.line, msg.calls)
	}
	isDone := allHold && isCurrent && m.hasTakenOtherRoute()
	if !isDone && !m.checks.userRequested {
		return m.schedulePeek()
	}
	if isDone && offer.sentCount == 0 && offer.lines.doneCount() == 0 {
		m.say(transcript.Quiet, i18n.GoalReached)
	}
	return m.startChecks()
}
