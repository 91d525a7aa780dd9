package lesson

import (
	"context"
	"fmt"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
)

// The checks of the learner's step run in the background, because some wait for a failover or for gossip. The learner can go on
// meanwhile. Once they have asked for the checks, the lab repeats them until they hold.

// checkState is the state of these checks.
type checkState struct {
	round         int
	resultCount   int // how many checks have a result in this round
	userRequested bool
	cancel        context.CancelFunc // nil if no round runs
	roundDone     chan struct{}      // closed when the round no longer uses the session
	stale         bool               // a cancelled round may still report results
}

func (c *checkState) running() bool { return c.cancel != nil }

type (
	// checksDoneMsg ends a round.
	checksDoneMsg struct {
		round int
		done  operationDoneMsg
	}
	checkAgainMsg struct{ round int }
)

// recheckInterval is the time between two rounds.
const recheckInterval = 2 * time.Second

// checkOnRequest runs the checks because the learner asks for it.
func (m *Model) checkOnRequest() tea.Cmd {
	m.showPane(checksPane)
	m.checks.userRequested, m.keyPressedSinceCheck, m.err = true, false, nil
	if m.checks.running() { // the lab is looking already
		return nil
	}
	m.currentStepState().results = nil
	return m.startChecks()
}

// checkAgain repeats the checks if they have failed and may hold by now.
func (m *Model) checkAgain() tea.Cmd {
	if !m.shouldRecheck() || m.checks.running() || m.busy() {
		return nil
	}
	return m.startChecks()
}

// shouldRecheck reports whether the lab repeats failed checks.
func (m *Model) shouldRecheck() bool {
	return m.phase == phaseFailed && m.hasLearnerTask() && !m.mustReset()
}

func (m *Model) startChecks() tea.Cmd {
	ctx, cancel := context.WithCancel(m.ctx)
	ended := make(chan struct{})
	m.checks = checkState{round: m.checks.round + 1, userRequested: m.checks.userRequested, cancel: cancel, roundDone: ended}
	m.currentStepState().checkProgress = ""
	gen, round, s := m.sessionToken, m.checks.round, m.session
	return func() tea.Msg {
		defer close(ended)
		defer cancel()
		return sessionMsg{gen, checksDoneMsg{round, runChecks(ctx, s)}}
	}
}

// cancelChecks cancels the current round. The returned channel is closed when the session is free; it is nil if no round runs.
func (m *Model) cancelChecks() <-chan struct{} {
	c := m.checks
	m.checks = checkState{round: c.round + 1, stale: c.stale || c.running()}
	if !c.running() {
		return nil
	}
	c.cancel()
	return c.roundDone
}

// handleCheckUpdate takes what the checks report while they run. Results of an earlier round stay on the screen until they change.
func (m *Model) handleCheckUpdate(p kit.Progress) {
	st, i := m.currentStepState(), m.checks.resultCount
	switch {
	case p.Kind == kit.Awaiting && i < len(st.results):
		st.results[i].Seen = p.Seen
		if p.Trace != nil {
			st.results[i].Trace = *p.Trace
		}
	case p.Kind == kit.Awaiting:
		st.checkProgress = p.SeenIn(m.common.Lang)
	case p.Result != nil:
		st.checkProgress = ""
		m.checks.resultCount++
		if i < len(st.results) {
			st.results[i] = *p.Result
		} else {
			st.results = append(st.results, *p.Result)
		}
	}
}

// handleCheckResult takes the verdict of a round.
func (m *Model) handleCheckResult(msg checksDoneMsg) tea.Cmd {
	m.DrainInbox() // what the round has reported must not count for the next one
	if msg.round != m.checks.round {
		m.checks.stale = false
		return nil
	}
	asked := m.checks.userRequested
	m.checks.cancel, m.checks.userRequested = nil, false
	m.evaluateStep(msg.done, asked)
	if msg.done.err != nil || m.phase != phaseFailed { // otherwise the error is that of a command for the lab
		m.err = msg.done.err
	}
	gen, round := m.sessionToken, m.checks.round
	again := tea.Tick(recheckInterval, func(time.Time) tea.Msg { return sessionMsg{gen, checkAgainMsg{round}} })
	if !m.shouldRecheck() {
		again = nil
	}
	return tea.Batch(m.requestView(false), m.common.WrapWaitingCmd(again))
}

// firstFailingCheck returns the name of the first check that does not hold.
func (m *Model) firstFailingCheck() string {
	results := m.currentStepState().results
	for i, c := range m.step().Checks {
		if i >= len(results) || !results[i].OK {
			return m.expandPlaceholders(c.Name.In(m.common.Lang))
		}
	}
	return ""
}

// waitingLine returns the line that says what is missing, after a mark. It returns no mark while that is unknown.
func (m *Model) waitingLine(mark string) string {
	what := m.firstFailingCheck()
	if what == "" || m.phase == phaseLearnersTurn && m.currentStepState().checkProgress == "" { // most checks hold at once
		return i18n.Checking.In(m.common.Lang) + m.clockPausedNote()
	}
	return mark + " " + fmt.Sprintf(i18n.WaitingFor.In(m.common.Lang), what) + m.clockPausedNote()
}

// answerUnread reports whether the step was passed while the learner did something else, and its answer is still hidden.
func (m *Model) answerUnread() bool {
	return m.hasUnreadAnswer && m.focus != stepPane && !m.sideBySide()
}

// showAnswer shows the step's answer. It returns false if the learner has seen it.
func (m *Model) showAnswer() bool {
	unread := m.answerUnread()
	m.hasUnreadAnswer = false
	if unread {
		m.setFocus(stepPane)
		m.scrollOffsets[stepPane] = offsetAtEnd
	}
	return unread
}
