package lesson

import (
	"context"
	"slices"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
	"redislab/tui/internal/kept"
)

// The checks of the learner's step run in the background, because some wait for a failover or for gossip. The learner can go on
// meanwhile. Once the checks have failed, the lab repeats them until they hold.

// checkState is the state of these checks.
type checkState struct {
	round         int
	resultCount   int // how many checks have a result in this round
	userRequested bool
	cancel        context.CancelFunc // nil if no round runs
	roundDone     chan struct{}      // closed when the round no longer uses the session
	isPeek        bool               // the round only peeks: see auto_checks.go
	peekTook      time.Duration      // once that peek is done
	stale         bool               // a cancelled round may still report results
	isAbandoned   bool               // if the round fails, it is the learner's turn again
}

func (c *checkState) running() bool { return c.cancel != nil }

// abandon ends the wait of a round that the learner sees.
func (c *checkState) abandon() {
	if c.running() && !c.isPeek {
		c.isAbandoned = true
		c.cancel()
	}
}

// isShownRunning reports whether a round runs that the learner should know about.
func (c *checkState) isShownRunning() bool { return c.running() && (!c.isPeek || c.userRequested) }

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
func (m *stepModel) checkOnRequest() tea.Cmd {
	if !m.canCheck() {
		m.notice.say(i18n.NotPossibleNow)
		return nil
	}
	m.log.Follow()
	m.checks.userRequested, m.err = true, nil
	if m.checks.running() { // the lab is looking already
		return nil
	}
	m.state().results = nil
	return m.startChecks()
}

func (m *stepModel) canCheck() bool { return m.run.isIdle() && m.isInProgress() && !m.mustReset() }

// checkAgain repeats the checks if they have failed and may hold by now.
func (m *stepModel) checkAgain() tea.Cmd {
	if !m.shouldRecheck() || m.checks.running() || m.run.busy() {
		return nil
	}
	return m.startChecks()
}

// shouldRecheck reports whether the lab repeats failed checks.
func (m *stepModel) shouldRecheck() bool {
	return m.phase == phaseFailed && m.hasTask() && !m.mustReset()
}

func (m *stepModel) startChecks() tea.Cmd {
	s, judge := m.run.session, m.judge()
	return m.startRound(func(ctx context.Context, round int) tea.Msg { return checksDoneMsg{round, judge.check(ctx, s)} })
}

// startRound runs a round of the checks in the background.
func (m *stepModel) startRound(run func(ctx context.Context, round int) tea.Msg) tea.Cmd {
	ctx, cancel := context.WithCancel(m.run.ctx)
	ended := make(chan struct{})
	m.checks = checkState{round: m.checks.round + 1, userRequested: m.checks.userRequested, cancel: cancel, roundDone: ended}
	m.state().checkProgress = ""
	gen, round := m.run.sessionToken, m.checks.round
	return func() tea.Msg {
		defer close(ended)
		defer cancel()
		return sessionMsg{gen, run(ctx, round)}
	}
}

// cancelChecks cancels the current round. The returned channel is closed when the session is free; it is nil if no round runs.
func (m *stepModel) cancelChecks() <-chan struct{} {
	c := m.checks
	m.checks = checkState{round: c.round + 1, stale: c.stale || c.running() && !c.isPeek}
	if !c.running() {
		return nil
	}
	c.cancel()
	return c.roundDone
}

// handleCheckUpdate takes what the checks report while they run. Results of an earlier round stay on the screen until they change.
func (m *stepModel) handleCheckUpdate(p kit.Progress) {
	st, i := m.state(), m.checks.resultCount
	switch {
	case p.Kind == kit.Awaiting && i < len(st.results):
		st.results[i] = st.results[i].WithAttempt(p)
	case p.Kind == kit.Awaiting:
		st.checkProgress = assertions.ClipSeen(p.SeenIn(m.common.Lang))
	case p.Result != nil:
		st.checkProgress = ""
		m.checks.resultCount++
		if i < len(st.results) {
			st.results[i] = assertions.RecordOf(*p.Result)
		} else {
			st.results = append(st.results, assertions.RecordOf(*p.Result))
		}
	}
}

// reviseResult replaces the result of a check that was read again, while the lab still waits for the others.
func (m *stepModel) reviseResult(res kit.Result) {
	isSame := func(old assertions.Record) bool { return old.Step == res.Step && old.Check == res.Check }
	i := slices.IndexFunc(m.results(), isSame)
	if i >= 0 && !m.isPassed() {
		m.state().results[i] = assertions.RecordOf(res)
	}
}

// handleCheckResult takes the verdict of a round.
func (m *stepModel) handleCheckResult(msg checksDoneMsg) tea.Cmd {
	if msg.round != m.checks.round {
		m.checks.stale = false
		return nil
	}
	asked := m.checks.userRequested || m.mode == kit.Watch && m.phase == phaseLearnersTurn
	m.checks.cancel, m.checks.userRequested = nil, false
	m.state().holding = 0
	m.updateOffer()
	hasPassed := msg.done.err == nil && kit.AllOK(msg.done.results)
	if m.unmet() != nil || m.checks.isAbandoned && !hasPassed {
		return m.waitForRepair()
	}
	cmd := m.evaluateStep(msg.done, asked)
	if msg.done.err != nil || m.phase != phaseFailed { // otherwise the error is that of a command for the lab
		m.err = msg.done.err
	}
	if !m.shouldRecheck() {
		return tea.Batch(cmd, m.requestView(false))
	}
	return tea.Batch(m.requestView(false), m.run.sendAfter(recheckInterval, checkAgainMsg{m.checks.round}))
}

// stepJudge checks one step in the background.
type stepJudge struct {
	step   int
	keeper *kept.Keeper // nil unless the lab keeps its nodes
}

func (m *stepModel) judge() stepJudge { return stepJudge{m.index, m.run.own.keeper} }

// check runs the checks. If all hold, it computes the answer to the question, and saves a checkpoint. So a step is on
// disk before the screen calls it passed.
func (j stepJudge) check(ctx context.Context, s Session) operationDoneMsg {
	done := operationDoneMsg{results: s.Check(ctx)}
	if !kit.AllOK(done.results) {
		return done
	}
	done.outcome, done.err = s.Answer(ctx)
	if done.err == nil && j.keeper != nil {
		_ = j.keeper.Pass(j.step) // see warnIfUnsaved
	}
	return done
}

func (j stepJudge) solveAndCheck(ctx context.Context, s Session) operationDoneMsg {
	if err := s.Solve(ctx); err != nil {
		return operationDoneMsg{err: err}
	}
	return j.check(ctx, s)
}

func countFailed(results []assertions.Record) (n int) {
	for _, r := range results {
		if !r.OK {
			n++
		}
	}
	return n
}
