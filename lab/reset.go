package lab

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"redislab/lab/internal/load"
	"redislab/lab/internal/orchestrate"
	"redislab/lab/internal/simtime"
	"redislab/lab/say"
)

// Reset returns the lab to its start, for the next test: all nodes start again with their first addresses, roles and settings
// and without data. Faults and loads end, and [Lab.Ledger] returns a new ledger. Events, logs and the clock's speed stay. Reset returns when
// the lab is ready. It refuses to delete data in a folder that was given by [Dir].
//
// While a scenario with expectations plays, loads go on after a reset, and what happened before it still counts.
func (l *Lab) Reset(ctx context.Context) error {
	if !l.isTempDir {
		return say.Errorf("reset would delete the data that is kept in %s: start the lab without a folder of its own",
			"reset 会删除保存在 %s 中的数据：请在启动时不指定目录", l.dir)
	}
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	l.orchestrator.Stop()
	earlier := l.evidenceToKeep(ctx)
	l.forgetLoadsAndMasters()
	l.beforeResets.evidence.Store(&earlier)
	stoppedAt := l.Clock().Now()
	defer func() { l.resumeLoads(earlier.loads, l.Clock().Now().Sub(stoppedAt)) }()
	var errs []error
	for _, n := range slices.Backward(l.Nodes()) { // sentinels first, so that no failover begins
		errs = append(errs, n.erase())
	}
	if l.cannedAnswers.Clear(); len(l.Faults()) > 0 {
		errs = append(errs, l.Heal())
	}
	l.names.Repair(l.Nodes()...)
	l.syncNodeFiles()
	if b, ok := l.backend.(Advancer); ok { // a fast clock and Advance have put the keys' time ahead of the clients'
		offset := time.Since(l.Clock().Now())
		b.Advance(offset - time.Duration(l.keyTimeOffset.Swap(int64(offset))) - time.Millisecond)
	}
	order, err := l.Topology().plan().StartOrder()
	if err = errors.Join(append(errs, err, l.addresses.Reset(), l.writeNodesConfs())...); err != nil {
		return err
	}
	if ports, ok := l.backend.Faults().(interface{ ReserveAgain(string) }); ok { // a node that is refused by a later one dials again only after a second
		for _, n := range l.Nodes() {
			ports.ReserveAgain(n.Addr())
			ports.ReserveAgain(n.lease.Place().Bus)
		}
	}
	defer func() {
		l.starting.awaitsReady.Store(false)
		if l.starting.hold.IsHeld() { // the reset has failed, but the lab may still be used
			l.life.Go(func() { _ = detectFailures(l.ctx, l) })
		}
	}()
	if err := l.launchAll(ctx, order); err != nil {
		return err
	}
	if err := l.startDeployment(ctx, orchestrate.Rollout{}); err != nil {
		return err
	}
	l.starting.awaitsReady.Store(true)
	return l.WaitReady(ctx)
}

// resetHistory keeps resets from hiding what a scenario's expectations are about.
type resetHistory struct {
	resetting simtime.Mutex // held during Reset
	scenarios atomic.Int32  // with expectations, that play now
	evidence  atomic.Pointer[resetEvidence]
}

// resetEvidence is what had happened up to a reset.
type resetEvidence struct {
	writes   WriteCount
	restarts map[string]int
	loads    []load.State
}

// keep makes resets keep their evidence until the returned function is called.
func (h *resetHistory) keep() (done func()) {
	h.scenarios.Add(1)
	return func() { h.scenarios.Add(-1) }
}

func (h *resetHistory) get() resetEvidence { return *cmp.Or(h.evidence.Load(), &resetEvidence{}) }

func (l *Lab) evidenceToKeep(ctx context.Context) (e resetEvidence) {
	if l.beforeResets.scenarios.Load() == 0 {
		return e
	}
	e.writes, e.restarts = l.CountWrites(ctx), map[string]int{}
	for _, n := range l.Nodes() {
		e.restarts[n.ID()] = n.restarts()
	}
	e.loads = l.observers.loadStates()
	return e
}

func (l *Lab) forgetLoadsAndMasters() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.observers.endLoads()
	l.knownMasters = nil
	ledger := new(Ledger)
	ledger.history = *l.Ledger().history.Branch() // a search goes on watching
	ledger.history.AckedInLedger()                // the earlier ledger's writes are void
	l.ledger.Store(ledger)
}

// erase kills the node and deletes all its files but the log, so that its next start is like its first.
func (n *Node) erase() error {
	if err := n.Kill(); err != nil && n.PID() != 0 {
		return err
	}
	n.process.Reset()
	n.mu.Lock()
	n.activeDiskFault, n.savedMaxMemory, n.lastSelfMember = DiskFault{}, "", Member{}
	n.isSpare.Store(false)
	n.mu.Unlock()
	if n.spec.Cluster {
		n.setClusterID(n.lab.clusterOrSentinelID(n.spec.ID))
	}
	return n.deleteFiles()
}

// restarts returns how often the node was started again, with or without success, other than by a reset.
func (n *Node) restarts() int {
	return n.lab.beforeResets.get().restarts[n.ID()] + n.process.Restarts()
}
