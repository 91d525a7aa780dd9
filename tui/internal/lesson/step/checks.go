package step

import (
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/i18n"
)

// The checks of the learner's step run in the background, because some wait for a failover or for gossip. The learner
// can go on meanwhile. Once the checks have failed, the lab repeats them until they hold.

// checkState is the state of these checks.
type checkState struct {
	round         int
	resultCount   int // how many checks have a result in this round
	isRunning     bool
	userRequested bool
	isPeek        bool          // the round only peeks: see peeks.go
	peekTook      time.Duration // once that peek is done
	stale         bool          // a cancelled round may still report results
	isAbandoned   bool          // if the round fails, it is the learner's turn again
}

// isShownRunning reports whether a round runs that the learner should know about.
func (c *checkState) isShownRunning() bool { return c.isRunning && (!c.isPeek || c.userRequested) }

// recheckInterval is the time between two rounds.
const recheckInterval = 2 * time.Second

// Results returns the results so far of the step with an index. The caller must not change them.
func (m *Machine) Results(index int) []assertions.Record { return m.steps[index].results }

// FirstFailure returns the index of the current step's first result that isn't OK, or -1.
func (m *Machine) FirstFailure() int {
	return slices.IndexFunc(m.state().results, func(r assertions.Record) bool { return !r.OK })
}

// Holds reports whether the step's check with an index held when the lab last looked.
func (m *Machine) Holds(check int) bool {
	switch st := m.state(); {
	case m.isUnsolvable() && m.Current().Checks[check].Name == m.LostCheck():
		return false
	case check < len(st.results):
		return st.results[check].OK
	case check < len(st.holds):
		return st.holds[check]
	}
	return check < m.state().holding
}

// Holding returns how many of the step's checks hold.
func (m *Machine) Holding() (n int) {
	for i := range m.Current().Checks {
		if m.Holds(i) {
			n++
		}
	}
	return n
}

// CheckProgress returns what the current check sees while it waits.
func (m *Machine) CheckProgress() kit.Text { return m.state().checkProgress }

// HasSettledResults reports whether the step has results that no round is changing.
func (m *Machine) HasSettledResults() bool { return len(m.state().results) > 0 && !m.checks.isRunning }

// CanCheck reports whether the learner may ask for the checks.
func (m *Machine) CanCheck() bool { return m.isIdle() && m.IsInProgress() && !m.MustReset() }

// checkOnRequest runs the checks because the learner asks for it.
func (m *Machine) checkOnRequest() {
	if !m.CanCheck() {
		m.emit(Notice{i18n.NotPossibleNow})
		return
	}
	m.emit(ScrollDown)
	m.checks.userRequested, m.err = true, nil
	if !m.checks.isRunning { // otherwise the lab is looking already
		m.state().results = nil
		m.startChecks()
	}
}

func (in CheckDue) apply(m *Machine) {
	if in.round == m.checks.round {
		m.checkAgain()
	}
}

// checkAgain repeats the checks if they have failed and may hold by now.
func (m *Machine) checkAgain() {
	if m.shouldRecheck() && !m.checks.isRunning && m.isIdle() {
		m.startChecks()
	}
}

// shouldRecheck reports whether the lab repeats failed checks.
func (m *Machine) shouldRecheck() bool { return m.phase == failed && m.hasTask() && !m.MustReset() }

func (m *Machine) startChecks() { m.emit(Check{m.startRound(), m.Current().IsTask}) }

func (m *Machine) startRound() (round int) {
	m.checks = checkState{round: m.checks.round + 1, userRequested: m.checks.userRequested, isRunning: true}
	m.state().checkProgress = kit.Text{}
	return m.checks.round
}

// cancelChecks ends the current round, whose verdict then doesn't count.
func (m *Machine) cancelChecks() {
	c := m.checks
	m.checks = checkState{round: c.round + 1, stale: c.stale || c.isRunning && !c.isPeek}
	if c.isRunning {
		m.emit(StopChecks)
	}
}

// abandonChecks ends the wait of a round that the learner sees.
func (m *Machine) abandonChecks() {
	if m.checks.isRunning && !m.checks.isPeek {
		m.checks.isAbandoned = true
		m.emit(StopChecks)
	}
}

// apply keeps the results of an earlier round on the screen until they change.
func (p Progress) apply(m *Machine) {
	st, next := m.state(), len(m.state().results)
	if m.checks.isRunning {
		next = m.checks.resultCount
	}
	switch {
	case m.checks.stale:
	case p.Kind == kit.Rechecked:
		m.reviseResult(*p.Revised)
	case p.Step != m.Current().Name || !m.checks.isRunning && m.work == NoWork:
	case p.Kind == kit.Awaiting && next < len(st.results):
		st.results[next] = st.results[next].WithAttempt(p.Seen, p.Trace)
	case p.Kind == kit.Awaiting:
		st.checkProgress = kit.T(assertions.ClipSeen(p.SeenIn(kit.En)), assertions.ClipSeen(p.SeenIn(kit.Zh)))
	case p.Result != nil:
		st.checkProgress = kit.Text{}
		m.checks.resultCount++
		if next < len(st.results) {
			st.results[next] = assertions.RecordOf(*p.Result)
		} else {
			st.results = append(st.results, assertions.RecordOf(*p.Result))
		}
		m.emit(FreshGoal)
	}
}

// reviseResult replaces the result of a check that was read again, while the lab still waits for the others.
func (m *Machine) reviseResult(res kit.Result) {
	isSame := func(old assertions.Record) bool { return old.Step == res.Step && old.Check == res.Check }
	i := slices.IndexFunc(m.state().results, isSame)
	if i >= 0 && !m.IsPassed() {
		m.state().results[i] = assertions.RecordOf(res)
	}
}

func (in Checked) apply(m *Machine) {
	if in.Round != m.checks.round || !m.checks.isRunning || m.checks.isPeek {
		m.checks.stale = false
		return
	}
	isAwaited := m.checks.userRequested || m.Mode() == kit.Watch && m.phase == learnersTurn
	m.checks.isRunning, m.checks.userRequested = false, false
	m.state().holding, m.state().holds = 0, nil
	m.updateOffer()
	if m.IsRepairing() || m.checks.isAbandoned && !m.holds(in.Verdict) {
		m.waitForRepair()
		return
	}
	m.judge(in.Verdict, isAwaited)
	if in.Err != nil || m.phase != failed { // otherwise the error is that of a command for the lab
		m.err = in.Err
	}
	m.emit(Look)
	if m.shouldRecheck() {
		m.emit(After{recheckInterval, CheckDue{m.checks.round}})
	}
}
