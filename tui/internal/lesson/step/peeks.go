package step

import (
	"time"

	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// During the learner's turn, the page peeks at the checks. So the step also passes if the learner takes another
// route, or uses their own client. A peek never passes a step: it only starts the checks.

// The time between two peeks.
const (
	peekInterval    = 500 * time.Millisecond
	maxPeekInterval = 3 * time.Second
)

func (m *Machine) wantsPeeks() bool {
	return m.phase == learnersTurn || m.phase == ready && m.IsRepairing()
}

// schedulePeek keeps checks that compare much data from taking a processor for themselves.
func (m *Machine) schedulePeek() {
	if m.wantsPeeks() {
		m.emit(After{min(max(peekInterval, 4*m.checks.peekTook), maxPeekInterval), PeekDue{m.checks.round}})
	}
}

func (in PeekDue) apply(m *Machine) {
	switch {
	case in.round != m.checks.round || !m.wantsPeeks() || m.checks.isRunning:
	case m.work != NoWork || m.world.IsSending() || m.isUntouched():
		m.schedulePeek()
	case !m.trouble.None() && !m.IsRepairing(): // only a peek ends a repair, or offers it again
		m.schedulePeek()
	default:
		m.emit(Peek{m.watchedLine(), m.commandsHidden(), m.startRound(), m.state().offer.sentCount})
		m.checks.isPeek = true
	}
}

// isUntouched reports whether the learner can't have done anything since the first peek. A guest has no other client.
func (m *Machine) isUntouched() bool {
	return m.cfg.IsGuest && m.checks.peekTook > 0 && m.state().offer.sentCount == 0 && !m.IsRepairing()
}

func (in Peeked) apply(m *Machine) {
	if in.round != m.checks.round || !m.checks.isPeek {
		return
	}
	m.checks.isRunning, m.checks.isPeek, m.checks.peekTook = false, false, in.Took
	before := m.unmet()
	m.updateOffer()
	if len(m.Current().Roles) > 0 {
		m.emit(FreshProse)
	}
	if m.IsRepairing() {
		m.checks.userRequested = false
		m.state().offer.repair.notePeek()
		if before == nil || before.Why != m.unmet().Why {
			m.waitForRepair()
		} else {
			m.schedulePeek()
		}
		return
	}
	offer, allHold := &m.state().offer, in.Holding == len(m.Current().Checks)
	isCurrent := in.sentCount == offer.sentCount && !m.world.IsSending() && m.phase == learnersTurn
	if isCurrent {
		m.state().holds = in.Holds
		m.emit(FreshGoal)
		m.noteHolding(in.Holding)
		m.noteCalls(in.Line, in.Calls)
	}
	isDone := allHold && isCurrent && m.trouble.None() && m.hasTakenOtherRoute()
	if !isDone && !m.checks.userRequested {
		m.schedulePeek()
		return
	}
	if isDone && offer.sentCount == 0 && offer.lines.doneCount() == 0 {
		m.say(transcript.Quiet, i18n.GoalReached)
	}
	m.startChecks()
}
