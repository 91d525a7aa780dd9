package binding

import (
	"context"
	"errors"
	"slices"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
)

// Lend lets one test or subtest use a lab that many share, such as one from TestMain.
func (p *Part) Lend(t testing.TB) {
	t.Helper()
	switch {
	case p.fleet.Ctx.Err() != nil:
		t.Fatalf("can't lend the lab: %v. Close a shared lab after its last test, and don't pass these tests to Bind",
			lifetime.ErrClosed)
	case p.fleet.KeepsDir():
		t.Fatalf("can't lend the lab: a reset would delete the data that is kept in %s. Start the lab without lab.Dir", p.fleet.Root())
	}
	borrower := newBoundTest(t)
	if other := p.claim(borrower); other != nil {
		if other.TB != t {
			t.Fatalf("can't lend the lab: %s has it. Tests that share a lab must not be parallel, nor nested", other.Name())
		}
		return
	}
	t.Cleanup(p.release)
	p.fleet.Life.SetTest(t)
	if err := p.prepareLoan(t); err != nil {
		t.Fatalf("can't lend the lab: %v", err)
	}
	borrower.firstSeq = p.fleet.Stream.LastSeq() + 1
	borrower.captureClientLog(p)
	before := p.stateBeforeLoan()
	p.clients.History().Bind(t)
	t.Cleanup(func() { p.endLoan(borrower, before) })
	p.setBorrower(borrower)
}

// prepareLoan leaves what has happened so far to the lab's owner, and undoes it.
func (p *Part) prepareLoan(t testing.TB) error {
	ctx, cancel := p.loanContext(t)
	defer cancel()
	isUsed := !p.isAsResetLeftIt(ctx)
	if p.owner != nil {
		p.fleet.Crashes.FailTest(p.owner)
		p.reportSlips(p.owner)
		p.clients.LogSoftenings(p.owner)
	} else if p.audit.IsStrict() {
		p.audit.KeepSlips()
	}
	p.commands.ForgetLines()
	var err error
	if isUsed {
		err = p.resetForLoan(ctx, nil)
	} else {
		err = p.launch.WaitReady(ctx)
	}
	p.audit.SkipUnjudged()
	p.fleet.Life.Overload.Restart()
	audit.WarnOnce(p.fleet.Capabilities().Warning().En)
	return err
}

func (p *Part) loanContext(t testing.TB) (context.Context, context.CancelFunc) {
	limit := StartTimeout
	if !p.fleet.Capabilities().SimulatedTime {
		limit = lifetime.LimitToDeadline(t, StartTimeout)
	}
	return context.WithTimeout(caller.Nested(p.fleet.Ctx), limit)
}

// lenderState is what a reset keeps, but the end of a loan puts back.
type lenderState struct {
	added    lifetime.Mark
	nodes    []backend.NodeSpec
	speed    float64
	hasProxy bool

	restoreHandlers func()
}

func (p *Part) stateBeforeLoan() lenderState {
	return lenderState{
		added: p.fleet.Life.Mark(), nodes: p.fleet.InitialPlan().Nodes, speed: p.fleet.Life.Speed(),
		restoreHandlers: p.faults.KeepHandlers(), hasProxy: p.clients.HasProxy(),
	}
}

// endLoan gives a test the lab's verdict, and prepares the lab for the next one.
func (p *Part) endLoan(t *boundTest, before lenderState) {
	p.giveVerdict(t)
	if t.Failed() {
		p.hasFailedLoan.Store(true)
	}
	if p.fleet.Ctx.Err() != nil {
		return
	}
	if clock, ok := p.fleet.ControlClock(); ok {
		clock.SetSpeed(before.speed)
		clock.Resume()
	}
	if !before.hasProxy {
		p.clients.StopProxy()
	}
	p.fleet.Life.EndSince(before.added, p.clients.IsOwnConnection)
	before.restoreHandlers()
	ctx, cancel := p.loanContext(t.TB)
	defer cancel()
	if err := p.resetForLoan(ctx, before.nodes); err != nil {
		t.Errorf("resetting the lab for the next test: %v", err)
	}
	p.audit.SkipUnjudged()
	p.fleet.Crashes.FailTest(t)
}

// resetForLoan is like Reset, but judges nothing. It also gives the lab the given nodes, unless they are nil.
func (p *Part) resetForLoan(ctx context.Context, nodes []backend.NodeSpec) error {
	err := p.moments.ResetUnjudged(ctx)
	if err == nil && nodes != nil {
		err = p.restoreMembers(ctx, nodes)
	}
	p.afterReset = nil
	if err == nil {
		p.afterReset = p.usageMarks(ctx)
	}
	p.commands.ForgetLines()
	p.clients.ForgetSoftenings()
	p.fleet.ClientNames.Forget()
	return err
}

// restoreMembers undoes AddNode and RemoveNode in a lab that has just been reset.
func (p *Part) restoreMembers(ctx context.Context, nodes []backend.NodeSpec) error {
	ids := lists.Map(nodes, func(s backend.NodeSpec) string { return s.ID })
	added := lists.Filter(p.fleet.IDs(), func(id string) bool { return !slices.Contains(ids, id) })
	removed := lists.Filter(nodes, func(s backend.NodeSpec) bool { return p.fleet.Node(s.ID) == nil })
	if len(added) == 0 && len(removed) == 0 {
		return nil
	}
	var errs []error
	for _, id := range slices.Backward(added) { // replicas before their masters
		errs = append(errs, p.reshape.RemoveNode(ctx, id))
	}
	for _, s := range removed {
		_, err := p.reshape.AddNode(ctx, s)
		errs = append(errs, err)
	}
	return errors.Join(append(errs, p.moments.ResetUnjudged(ctx))...) // so that no node remembers the others
}
