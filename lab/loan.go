package lab

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/runtime/lifetime"
)

// Lend lets one test or subtest use a lab that many share, such as one from TestMain. Call it first:
//
//	func TestOrder(t *testing.T) {
//		shared.Lend(t)
//		shared.Master(t).Kill()
//	}
//
// Every test gets the lab as a reset leaves it: ready, with the topology's settings, and without keys or faults. It
// answers for its own faults only, and gets the checks and the report that [Lab.Bind] describes. When the test ends,
// the lab is [Lab.Reset], and stays open.
//
// What the test has added ends with it: clients from [Lab.Adopt] and the lab's other methods, listeners, commands in
// the background and those of [Lab.Handle]. The clock gets its speed back, and the lab its nodes, though one that
// [Lab.RemoveNode] has removed may get another address.
//
// Lend fails the test if another test has the lab, if the lab is closed, or if it has a folder from [Dir].
func (l *Lab) Lend(t testing.TB) {
	t.Helper()
	switch {
	case l.ctx.Err() != nil:
		t.Fatalf("can't lend the lab: %v. Close a shared lab after its last test, and don't pass these tests to Bind",
			ErrClosed)
	case l.KeepsDir():
		t.Fatalf("can't lend the lab: a reset would delete the data that is kept in %s. Start the lab without lab.Dir", l.dir)
	}
	borrower := newBoundTest(t)
	if other := l.faults.tests.claim(borrower); other != nil {
		if other.TB != t {
			t.Fatalf("can't lend the lab: %s has it. Tests that share a lab must not be parallel, nor nested", other.Name())
		}
		return
	}
	t.Cleanup(l.faults.tests.release)
	l.life.SetTest(t)
	if err := l.prepareLoan(t); err != nil {
		t.Fatalf("can't lend the lab: %v", err)
	}
	borrower.firstSeq = l.events.LastSeq() + 1
	borrower.captureClientLog(l)
	before := l.stateBeforeLoan()
	l.Ledger().History().Bind(t)
	t.Cleanup(func() { l.endLoan(borrower, before) })
	l.faults.tests.borrower.Store(borrower)
}

// prepareLoan leaves what has happened so far to the lab's owner, and undoes it.
func (l *Lab) prepareLoan(t testing.TB) error {
	ctx, cancel := l.loanContext(t)
	defer cancel()
	isUsed := !l.isAsResetLeftIt(ctx)
	if l.test != nil {
		l.crashes.failTest(l.test)
		l.reportSlips(l.test)
		l.logSoftenings(l.test)
	} else if l.faults.isStrict {
		l.faults.tests.keepSlips(l.slips(l.FaultRecordSinceReset()))
	}
	l.forgetTypedLines()
	var err error
	if isUsed {
		err = l.resetForLoan(ctx, nil)
	} else {
		err = l.WaitReady(ctx)
	}
	l.faults.tests.takeUnjudged(l.faults.log.End())
	l.life.Overload.Restart()
	warnOnce(l.backend.Capabilities().Warning().En)
	return err
}

func (l *Lab) loanContext(t testing.TB) (context.Context, context.CancelFunc) {
	limit := startTimeout
	if !l.backend.Capabilities().SimulatedTime {
		limit = lifetime.LimitToDeadline(t, startTimeout)
	}
	return context.WithTimeout(l.ctx, limit)
}

// lenderState is what a reset keeps, but the end of a loan puts back.
type lenderState struct {
	added    lifetime.Mark
	nodes    []NodeSpec
	handlers map[any]any
	speed    float64
	hasProxy bool
}

func (l *Lab) stateBeforeLoan() lenderState {
	s := lenderState{added: l.life.Mark(), nodes: l.InitialTopology().Nodes, handlers: map[any]any{}, speed: l.Speed()}
	for name, run := range l.commandHandlers.Range {
		s.handlers[name] = run
	}
	l.proxyMu.Lock()
	defer l.proxyMu.Unlock()
	s.hasProxy = l.proxy != nil
	return s
}

// endLoan gives a test the lab's verdict, and prepares the lab for the next one.
func (l *Lab) endLoan(t *boundTest, before lenderState) {
	l.giveVerdict(t)
	if t.Failed() {
		l.faults.tests.hasFailedLoan.Store(true)
	}
	if l.ctx.Err() != nil {
		return
	}
	if clock, ok := l.ControlClock(); ok {
		clock.SetSpeed(before.speed)
		clock.Resume()
	}
	if !before.hasProxy {
		l.StopProxy()
	}
	l.life.EndSince(before.added, l.isOwnConnection)
	l.commandHandlers.Clear()
	for name, run := range before.handlers {
		l.commandHandlers.Store(name, run)
	}
	ctx, cancel := l.loanContext(t.TB)
	defer cancel()
	if err := l.resetForLoan(ctx, before.nodes); err != nil {
		t.Errorf("resetting the lab for the next test: %v", err)
	}
	l.faults.tests.takeUnjudged(l.faults.log.End())
	l.crashes.failTest(t)
}

// isOwnConnection reports whether a node keeps c for later calls. The node closes it when it ends.
func (l *Lab) isOwnConnection(c io.Closer) bool {
	if _, ok := c.(*prober); ok {
		return true
	}
	return slices.ContainsFunc(l.Nodes(), func(n *Node) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return c == io.Closer(n.client)
	})
}

// resetForLoan is like Reset, but judges nothing. It also gives the lab the given nodes, unless they are nil.
func (l *Lab) resetForLoan(ctx context.Context, nodes []NodeSpec) error {
	err := l.resetUnjudged(ctx)
	if err == nil && nodes != nil {
		err = l.restoreMembers(ctx, nodes)
	}
	l.faults.tests.afterReset = nil
	if err == nil {
		l.faults.tests.afterReset = l.usageMarks(ctx)
	}
	l.forgetTypedLines()
	l.adopted.Softenings.Clear()
	l.clientNames.forget()
	return err
}

func (l *Lab) resetUnjudged(ctx context.Context) error {
	if err := checkResettable(l); err != nil {
		return err
	}
	defer l.faults.log.NoteReset()
	return l.reset(ctx)
}

// restoreMembers undoes AddNode and RemoveNode in a lab that has just been reset.
func (l *Lab) restoreMembers(ctx context.Context, nodes []NodeSpec) error {
	ids := lists.Map(nodes, func(s NodeSpec) string { return s.ID })
	added := lists.Filter(l.nodeIDs(), func(id string) bool { return !slices.Contains(ids, id) })
	removed := lists.Filter(nodes, func(s NodeSpec) bool { return l.Node(s.ID) == nil })
	if len(added) == 0 && len(removed) == 0 {
		return nil
	}
	var errs []error
	for _, id := range slices.Backward(added) { // replicas before their masters
		errs = append(errs, l.RemoveNode(ctx, id))
	}
	for _, s := range removed {
		_, err := l.AddNode(ctx, s)
		errs = append(errs, err)
	}
	return errors.Join(append(errs, l.resetUnjudged(ctx))...) // so that no node remembers the others
}

// forgetTypedLines keeps a test's lines out of the next one's verdict, and starts the scenarios' time again.
func (l *Lab) forgetTypedLines() {
	l.RestartTimeline()
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	l.typedLines.refusals, l.typedLines.idle = nil, nil
}

// forget lets a fault on a client of an earlier test count as one on a client that never connected.
func (c *clientNames) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connected = nil
}
