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

// checking is the state of these checks.
type checking struct {
	round  int
	told   int // how many checks have a result in this round
	asked  bool
	cancel context.CancelFunc // nil if no round runs
	ended  chan struct{}      // closed when the round no longer uses the session
	stale  bool               // a cancelled round may still report results
}

func (c *checking) running() bool { return c.cancel != nil }

type (
	// checkedMsg ends a round.
	checkedMsg struct {
		round int
		done  doneMsg
	}
	checkAgainMsg struct{ round int }
)

// checkEvery is the time between two rounds.
const checkEvery = 2 * time.Second

// check runs the checks because the learner asks for it.
func (m *Model) check() tea.Cmd {
	m.show(checksPane)
	m.checks.asked, m.touched, m.err = true, false, nil
	if m.checks.running() { // the lab is looking already
		return nil
	}
	m.state().results = nil
	return m.startChecks()
}

// checkAgain repeats the checks if they have failed and may hold by now.
func (m *Model) checkAgain() tea.Cmd {
	if !m.watches() || m.checks.running() || m.busy() {
		return nil
	}
	return m.startChecks()
}

// watches reports whether the lab repeats failed checks.
func (m *Model) watches() bool {
	return m.phase == failed && m.learnersTurn() && !m.mustReset()
}

func (m *Model) startChecks() tea.Cmd {
	ctx, cancel := context.WithCancel(m.life)
	ended := make(chan struct{})
	m.checks = checking{round: m.checks.round + 1, asked: m.checks.asked, cancel: cancel, ended: ended}
	m.state().seeing = ""
	gen, round, s := m.gen, m.checks.round, m.session
	return func() tea.Msg {
		defer close(ended)
		defer cancel()
		return stamped{gen, checkedMsg{round, checked(ctx, s)}}
	}
}

// endChecks cancels the present round. The returned channel is closed when the session is free; it is nil if no round runs.
func (m *Model) endChecks() <-chan struct{} {
	c := m.checks
	m.checks = checking{round: c.round + 1, stale: c.stale || c.running()}
	if !c.running() {
		return nil
	}
	c.cancel()
	return c.ended
}

// checkTold takes what the checks report while they run. Results of an earlier round stay on the screen until they change.
func (m *Model) checkTold(p kit.Progress) {
	st, i := m.state(), m.checks.told
	switch {
	case p.Kind == kit.Awaiting && i < len(st.results):
		st.results[i].Seen = p.Seen
	case p.Kind == kit.Awaiting:
		st.seeing = p.Seen
	case p.Result != nil:
		st.seeing = ""
		m.checks.told++
		if i < len(st.results) {
			st.results[i] = *p.Result
		} else {
			st.results = append(st.results, *p.Result)
		}
	}
}

// checkedBy takes the verdict of a round.
func (m *Model) checkedBy(msg checkedMsg) tea.Cmd {
	m.Receive() // what the round has reported must not count for the next one
	if msg.round != m.checks.round {
		m.checks.stale = false
		return nil
	}
	asked := m.checks.asked
	m.checks.cancel, m.checks.asked = nil, false
	m.judge(msg.done, asked)
	if msg.done.err != nil || m.phase != failed { // otherwise the error is that of a command for the lab
		m.err = msg.done.err
	}
	gen, round := m.gen, m.checks.round
	again := tea.Tick(checkEvery, func(time.Time) tea.Msg { return stamped{gen, checkAgainMsg{round}} })
	if !m.watches() {
		again = nil
	}
	return tea.Batch(m.look(false), m.common.Later(again))
}

// missing returns the name of the first check that does not hold.
func (m *Model) missing() string {
	results := m.state().results
	for i, c := range m.step().Checks {
		if i >= len(results) || !results[i].OK {
			return m.expand(c.Name.In(m.common.Lang))
		}
	}
	return ""
}

// notDone returns the line that says what is missing, after a mark. It returns no mark while that is unknown.
func (m *Model) notDone(mark string) string {
	what := m.missing()
	if what == "" || m.phase == acting && m.state().seeing == "" { // most checks hold at once
		return i18n.Checking.In(m.common.Lang) + m.standstill()
	}
	return mark + " " + fmt.Sprintf(i18n.WaitingFor.In(m.common.Lang), what) + m.standstill()
}

// answerUnread reports whether the step was passed while the learner did something else, and its answer is still hidden.
func (m *Model) answerUnread() bool {
	return m.unread && m.focus != stepPane && !m.sideBySide()
}

// showAnswer shows the step's answer. It returns false if the learner has seen it.
func (m *Model) showAnswer() bool {
	unread := m.answerUnread()
	m.unread = false
	if unread {
		m.setFocus(stepPane)
		m.offsets[stepPane] = atEnd
	}
	return unread
}
