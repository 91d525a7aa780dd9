package lab

import (
	"context"
	"slices"
	"testing"
	"time"

	"redislab/lab/internal/runtime/lifetime"
)

// startTimeout is how long Run waits for a topology. It is far more than any backend needs.
const startTimeout = 2 * time.Minute

// Run starts a topology for a test, and ties the lab to that test as [Lab.Bind] describes. It returns when every node
// accepts connections and every replica is in sync:
//
//	l := lab.Run(t, lab.OneToMany(2), inproc.New())
//
// Package inproc has the same function with its backend already chosen: inproc.Run(t, lab.OneToMany(2)).
//
// Run closes the lab in a test cleanup. To check for leaked goroutines, call t.Cleanup(func() { goleak.VerifyNone(t) })
// before Run, or use goleak.VerifyTestMain.
func Run(t testing.TB, topology Topology, b Backend, opts ...Option) *Lab {
	t.Helper()
	isRealTime := b != nil && !b.Capabilities().SimulatedTime
	limit, started := startTimeout, func() {}
	if isRealTime {
		limit, started = lifetime.LimitToDeadline(t, startTimeout), lifetime.LogIfSlow(t, "the nodes are still starting")
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	l, err := Start(ctx, topology, b, append(slices.Clip(opts), HoldFailoversUntilReady())...)
	started()
	if err != nil {
		t.Fatal(err)
	}
	l.bind(t, func() {
		t.Helper()
		if isRealTime {
			l.life.LogSlowWait(t)
		}
		err := l.WaitReady(ctx)
		l.life.LogSlowWait(nil)
		if err != nil {
			t.Fatal(err)
		}
	})
	return l
}
