package trouble

import (
	"context"
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// loseAWriteChallenge turns the roles around: nothing is broken, and the learner looks for the fault that loses a write.
func loseAWriteChallenge() kit.Exercise {
	guarded := sentinelTopology(3, 2).With(lab.Set("appendonly", "yes"), lab.Set("min-replicas-to-write", "1"), lab.Set("min-replicas-max-lag", "3"))
	startWriting := func(_ context.Context, r *kit.Run) error { return r.Lab.Load(view.LoadWrites, 20) }
	ex := newChallenge("lose-a-write", guarded, expect.Sequence(startWriting, awaitChecks(expectWritesAcknowledged())), kit.Step{
		Commands: []kit.Cmd{kit.AtLab("isolate master")},
		Checks:   []kit.Check{expectLostByAFault()},
		Pitfalls: []kit.Pitfall{{Name: "delete", Fatal: true, Commands: []kit.Cmd{kit.At(node1, "FLUSHALL")}}},
	})
	ex.Needs, ex.Searchable = []backend.Capability{backend.CanFault}, true
	return ex
}

func expectWritesAcknowledged() kit.Check {
	return expect.That("the program writes", "程序正在写入", func(_ context.Context, r *kit.Run) (string, error) {
		return "", expect.ErrorIf(r, r.Lab.Ledger().Report().Acknowledged == 0, "not yet", "还没有")
	})
}

// expectLostByAFault expects that acknowledged writes are gone after a failover or a restart. The program looks for its writes by itself,
// and the check confirms a loss on the master.
func expectLostByAFault() kit.Check {
	c := expect.That("a fault has lost an acknowledged write", "故障导致已确认的写入丢失", func(ctx context.Context, r *kit.Run) (string, error) {
		chosen, err := r.View(ctx).MasterOf("")
		if err == nil && !r.Lab.Parts().Fleet.IsSilent(lab.ClientEnd, r.Lab.MustNode(chosen.Node).Addr()) {
			err = r.Lab.Ledger().Verify(ctx, r.Lab.MustNode(chosen.Node).Client())
		}
		if err != nil {
			return "", err
		}
		writes := r.Lab.Ledger().Report()
		seen := r.Say("%d acknowledged, %d lost", "已确认 %d 次，丢失 %d 次", writes.Acknowledged, writes.Lost)
		if writes.Lost == 0 {
			return seen, r.Errorf("all writes are there", "所有写入都还在")
		}
		broken := slices.ContainsFunc(r.Events(), func(e view.Event) bool {
			return e.Kind == view.EventKilled || e.Kind == view.EventStopped || e.Kind == event.Sentinel && e.Fields["name"] == "+promoted-slave"
		})
		return seen, expect.ErrorIf(r, !broken, "they were deleted: no master has ended or been replaced", "它们是被删除的：没有主节点退出或被取代")
	}).In(recoveryTimeout)
	c.Lost = func(r *kit.Run) bool { // the writes were deleted, and any fault would now get the credit
		return r.Lab.Ledger().Report().Lost > 0 && !slices.ContainsFunc(r.Events(), isFaultOrFailover)
	}
	return c
}

// isFaultOrFailover reports whether an event is a fault or the beginning of a failover.
func isFaultOrFailover(e view.Event) bool {
	faults := []string{view.EventKilled, view.EventStopped, view.EventPaused, lab.EventFault}
	return slices.Contains(faults, e.Kind) || e.Kind == event.Sentinel && e.Fields["name"] == "+try-failover"
}
