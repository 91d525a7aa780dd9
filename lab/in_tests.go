package lab

import (
	"context"
	"slices"
	"testing"

	"redislab/lab/internal/part/binding"
	"redislab/lab/internal/runtime/lifetime"
)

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
	limit, started := binding.StartTimeout, func() {}
	if isRealTime {
		limit = lifetime.LimitToDeadline(t, binding.StartTimeout)
		started = lifetime.LogIfSlow(t, "the nodes are still starting")
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	l, err := Start(ctx, topology, b, append(slices.Clip(opts), HoldFailoversUntilReady())...)
	started()
	if err != nil {
		t.Fatal(err)
	}
	l.parts.Binding.BindWhenReady(t, func() {
		t.Helper()
		if isRealTime {
			l.parts.Fleet.Life.LogSlowWait(t)
		}
		err := l.WaitReady(ctx)
		l.parts.Fleet.Life.LogSlowWait(nil)
		if err != nil {
			t.Fatal(err)
		}
	})
	return l
}

// Bind ties a lab from [Start] to a test, and closes the lab when that test ends. Call it before you use the lab.
// [Run], packages inproc and sweep, miniredis.RunT and docker.CleanupContainer all do that for you.
// A lab answers only to the first test that it is bound to. To share a lab between tests, use [Lab.Lend].
//
// The test fails for these mistakes, to which [Strict] adds the faults that have met nothing:
//
//   - a fault on a link that doesn't exist, or on a client that never connected
//   - a delay that lacks its unit
//   - a discarded error about an unknown command or node, or an ignored error of a fault's method
//   - a node that can't save its data in the folder from [Dir]
//
// If the test fails, its log shows the lab's last events, and the end of each node's log.
// In simulated time, it shows a short story instead: the faults, and the clients' commands with their results.
// After a mistake in calling the lab, it leaves out the healthy nodes. REDISLAB_LOGS=1 adds the rest.
// In real time, the lab leaves go-redis's logger alone. The first simulated test of a process replaces it.
//
// If a node panics, only that node ends, as if it were killed, and the test fails with the node's report.
// After DEBUG SEGFAULT and the like, which ask for a crash, the test continues.
//
// The lab warns on standard error if a real server is newer than any that it knows, and if [Lab.CheckEvents] fails at
// the end. If the test's result may be due to an [Overload], the lab says so: in the log of a test that failed, and
// otherwise on standard error.
func (l *Lab) Bind(t testing.TB) {
	t.Helper()
	l.parts.Binding.Bind(t)
}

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
	l.parts.Binding.Lend(t)
}
