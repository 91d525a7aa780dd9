package lab

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Reset returns the lab to its start, for the next test: all nodes start again with their first addresses, roles and settings
// and without data. Faults and loads end, and [Lab.Ledger] returns a new ledger. Events, logs and the clock's speed stay. Reset returns when
// the lab is ready. It refuses to delete data in a folder that was given by [Dir].
// After [Lab.Close], it returns [ErrClosed].
//
// It undoes the commands new-node and remove-node, but keeps the nodes of [Lab.AddNode]. If those don't fit the
// nodes' first roles, it refuses before it deletes anything.
//
// While a scenario with expectations plays, loads go on after a reset, and what happened before it still counts.
//
// In a [Strict] lab without a test, Reset also returns the failures since the last reset.
func (l *Lab) Reset(ctx context.Context) error {
	if l.ctx.Err() != nil {
		return ErrClosed
	}
	if l.KeepsDir() {
		err := say.Errorf("reset would delete the data that is kept in %s: start the lab without a folder of its own",
			"reset 会删除保存在 %s 中的数据：请在启动时不指定目录", l.dir)
		return l.record(change("reset"), failsIfUnknown, err)
	}
	if err := checkResettable(l); err != nil {
		return l.record(change("reset"), failsIfUnknown, err)
	}
	slips := l.slipsSinceReset()
	l.faults.log.NoteReset()
	err := l.record(change("reset"), failsIfUnknown, l.reset(ctx))
	if slips != nil {
		return errors.Join(slips, err)
	}
	return err
}

// checkResettable returns an error if a reset would erase the data, and then fail.
func checkResettable(l *Lab) error {
	if err := l.roster.CheckResettable(); err != nil {
		return say.Errorf("can't reset, so nothing was erased: %w", "无法重置，没有清除任何数据：%w", err)
	}
	return nil
}

// Resets returns how many resets have begun, and whether the last one is still under way.
func (l *Lab) Resets() (count int, isUnderWay bool) {
	ended, begun := l.beforeResets.ended.Load(), l.beforeResets.begun.Load()
	return int(begun), begun > ended
}

func (l *Lab) reset(ctx context.Context) error {
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	l.beforeResets.begun.Add(1)
	defer l.beforeResets.ended.Add(1)
	l.orchestrator.Stop() // no node may restart while the evidence is collected
	earlier := l.evidenceToKeep(ctx)
	stoppedAt := l.Clock().Now()
	defer func() { l.resumeLoads(earlier.loads, l.Clock().Now().Sub(stoppedAt)) }()
	surplus := l.roster.Recall()
	err := l.clearParts()
	for _, n := range surplus {
		err = errors.Join(err, n.discard())
	}
	l.beforeResets.evidence.Store(&earlier)
	if err != nil {
		return err
	}
	defer func() {
		l.starting.awaitsReady.Store(false)
		if l.starting.hold.IsHeld() { // the reset has failed, but the lab may still be used
			l.life.Go(func() { _ = detectFailures(l.ctx, l) })
		}
	}()
	if err := l.restartParts(ctx); err != nil {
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

	begun, ended atomic.Int32 // how many resets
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

// forgetLoads ends the loads, and begins a new ledger.
func (l *Lab) forgetLoads() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.observers.endLoads()
	ledger := new(Ledger)
	ledger.history = *l.Ledger().history.Successor() // a search goes on watching
	ledger.history.AckedInLedger()                   // the earlier ledger's writes are void
	l.ledger.Store(ledger)
}

func (l *Lab) eraseNodes() (err error) {
	for _, n := range slices.Backward(l.Nodes()) { // sentinels first, so that no failover begins
		err = errors.Join(err, n.erase())
	}
	l.syncNodeFiles()
	return err
}

func (l *Lab) launchErasedNodes(ctx context.Context) error {
	order, err := l.Topology().plan().StartOrder()
	if err := errors.Join(err, l.writeNodesConfs()); err != nil {
		return err
	}
	l.seedSentinelKnownNodes()
	// A node that is refused by a later one dials again only after a second.
	if ports, ok := l.backend.Faults().(interface{ ReserveAgain(string) }); ok {
		for _, n := range l.Nodes() {
			ports.ReserveAgain(n.Addr())
			ports.ReserveAgain(n.lease.Place().Bus)
		}
	}
	return l.launchAll(ctx, order)
}

// erase kills the node and deletes all its files but the log, so that its next start is like its first.
func (n *Node) erase() error {
	if err := n.Kill(); err != nil && n.PID() != 0 {
		return err
	}
	n.process.Reset()
	n.logFiles.Mark(n.defaultLogFile())
	n.setSelfMember(view.Member{})
	n.isSpare.Store(false)
	if n.spec.Cluster {
		n.setClusterID(n.lab.clusterOrSentinelID(n.spec.ID))
	}
	return n.deleteFiles()
}

// restarts returns how often the node was started again, with or without success, other than by a reset.
func (n *Node) restarts() int {
	return n.lab.beforeResets.get().restarts[n.ID()] + n.process.Restarts()
}
