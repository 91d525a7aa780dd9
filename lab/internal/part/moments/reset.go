package moments

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
)

// Reset returns the lab to its start, for the next test.
func (p *Part) Reset(ctx context.Context) error {
	if p.fleet.Ctx.Err() != nil {
		return lifetime.ErrClosed
	}
	if p.fleet.KeepsDir() {
		err := say.Errorf("reset would delete the data that is kept in %s: start the lab without a folder of its own",
			"reset 会删除保存在 %s 中的数据：请在启动时不指定目录", p.fleet.Root())
		return p.audit.Record(ctx, audit.Change("reset"), audit.FailsIfUnknown, err)
	}
	if err := p.checkResettable(); err != nil {
		return p.audit.Record(ctx, audit.Change("reset"), audit.FailsIfUnknown, err)
	}
	slips := p.audit.SlipsSinceReset()
	p.audit.Log.NoteReset()
	err := p.audit.Record(ctx, audit.Change("reset"), audit.FailsIfUnknown, p.restart(caller.Nested(ctx)))
	if slips != nil {
		return errors.Join(slips, err)
	}
	return err
}

// checkResettable returns an error if a reset would erase the data, and then fail.
func (p *Part) checkResettable() error {
	if err := p.fleet.Roster.CheckResettable(); err != nil {
		return say.Errorf("can't reset, so nothing was erased: %w", "无法重置，没有清除任何数据：%w", err)
	}
	return nil
}

// Resets returns how many resets have begun, and whether the last one is still under way.
func (p *Part) Resets() (count int, isUnderWay bool) {
	ended, begun := p.beforeResets.ended.Load(), p.beforeResets.begun.Load()
	return int(begun), begun > ended
}

func (p *Part) restart(ctx context.Context) error {
	p.fleet.MembersLock.Lock()
	defer p.fleet.MembersLock.Unlock()
	p.beforeResets.begun.Add(1)
	defer p.beforeResets.ended.Add(1)
	p.fleet.Orchestrator.Stop() // no node may restart while the evidence is collected
	earlier := p.evidenceToKeep(ctx)
	stoppedAt := p.fleet.Clock().Now()
	defer func() { p.clients.ResumeLoads(earlier.loads, p.fleet.Clock().Now().Sub(stoppedAt)) }()
	surplus := p.fleet.Roster.Recall()
	err := p.clearShares(ctx)
	for _, n := range surplus {
		err = errors.Join(err, n.Discard())
	}
	p.beforeResets.evidence.Store(&earlier)
	if err != nil {
		return err
	}
	return p.launch.StartAgain(ctx, p.restartShares)
}

// resetHistory keeps resets from hiding what a scenario's expectations are about.
type resetHistory struct {
	scenarios atomic.Int32 // with expectations, that play now
	evidence  atomic.Pointer[resetEvidence]

	begun, ended atomic.Int32 // how many resets
}

// resetEvidence is what had happened up to a reset.
type resetEvidence struct {
	writes   expect.Writes
	restarts map[string]int
	loads    []load.State
}

// keep makes resets keep their evidence until the returned function is called.
func (h *resetHistory) keep() (done func()) {
	h.scenarios.Add(1)
	return func() { h.scenarios.Add(-1) }
}

func (h *resetHistory) get() resetEvidence { return *cmp.Or(h.evidence.Load(), &resetEvidence{}) }

func (p *Part) evidenceToKeep(ctx context.Context) (e resetEvidence) {
	if p.beforeResets.scenarios.Load() == 0 {
		return e
	}
	e.writes, e.restarts = p.CountWrites(ctx), map[string]int{}
	for _, n := range p.fleet.Nodes() {
		e.restarts[n.ID()] = p.Restarts(n)
	}
	e.loads = p.clients.LoadStates()
	return e
}

func (p *Part) eraseNodes(ctx context.Context) (err error) {
	for _, n := range slices.Backward(p.fleet.Nodes()) { // sentinels first, so that no failover begins
		err = errors.Join(err, p.erase(ctx, n))
	}
	p.fleet.SyncFiles()
	return err
}

// erase kills a node and deletes all its files but the log.
func (p *Part) erase(ctx context.Context, n *fleet.Node) error {
	if err := p.faults.Kill(ctx, n); err != nil && n.PID() != 0 {
		return err
	}
	return n.Erase()
}

// Restarts returns how often the node was started again, with or without success, other than by a reset.
func (p *Part) Restarts(n *fleet.Node) int {
	return p.beforeResets.get().restarts[n.ID()] + n.Restarts()
}

// KeepEvidence makes resets keep the loads, the count of writes and that of restarts, until done is called.
func (p *Part) KeepEvidence() (done func()) { return p.beforeResets.keep() }

// CountWrites reads back the acknowledged writes of the ledger, and adds those that resets have kept.
func (p *Part) CountWrites(ctx context.Context) expect.Writes {
	return p.clients.CountWrites(ctx, p.beforeResets.get().writes)
}

// ResetUnjudged is like Reset, but is no entry in the record of faults, and reports no slips.
func (p *Part) ResetUnjudged(ctx context.Context) error {
	if err := p.checkResettable(); err != nil {
		return err
	}
	defer p.audit.Log.NoteReset()
	return p.restart(caller.Nested(ctx))
}
