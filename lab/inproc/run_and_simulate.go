package inproc

import (
	"testing"

	"redislab/lab"
	"redislab/lab/internal/runtime/simtime"
)

// Run starts a topology for a test on loopback TCP, and closes it when the test ends. It returns when every node accepts
// connections and every replica is in sync.
func Run(t testing.TB, topology lab.Topology, opts ...lab.Option) *lab.Lab {
	t.Helper()
	return lab.Run(t, topology, New(), opts...)
}

// Simulate runs body in a testing/synctest bubble with a lab in memory. There, time passes when every goroutine is
// waiting for a timer, a channel or the lab's network. The clock starts at midnight of 1 January 2000, UTC.
//
// # Connections
//
//   - Build each go-redis client as in production, and pass it to [lab.Lab.Adopt] before its first command. That
//     comment says which clients also need [lab.Lab.Dialer], as other libraries do. It has the limits of adopted
//     clients, of the client-side cache and of older versions of go-redis.
//   - The test holds the real ports behind the nodes' addresses, and fails if a client sends a command there. It
//     doesn't hold ports that the topology names.
//   - Servers must listen through the lab. An HTTP or gRPC server takes its listener from [lab.Lab.Listen]:
//     httptest.NewServer opens a real socket, which stops the clock.
//
// # Locks and loops
//
//   - Don't hold a lock while you wait for the network or for time: a goroutine that blocks on a sync.Mutex stops the
//     clock. A test that hangs is aborted after a few seconds, with the goroutine's name, its line and the rule that it
//     breaks.
//   - A loop that only polls the time never ends, because no time passes while it runs. Make it sleep. After 20
//     seconds, the test's output names the loop. [Explore] and [Replay] end such a run after 10 seconds.
//   - A loop that retries a failing command must sleep too. Otherwise the test is aborted after five seconds. If the
//     loop is in a library, make its tries take time with the fault "delay client * 1ms".
//   - If a test only waits for replies without a deadline, it is aborted after a simulated hour and five real seconds.
//   - A loop that writes nonstop never blocks, because the in-memory network takes no time. Sleep briefly between
//     writes.
//
// [Explore] and [Replay] also run code that breaks the rules on dialers, servers and locks: see
// [explore.InProcessTime].
//
// # Goroutines, subtests and the race detector
//
//   - Every goroutine that the test starts must end with the test: loop while t.Context().Err() == nil. Otherwise the
//     test fails, and names the goroutine or the client that is still open.
//   - t.Run inside body fails the test: put it around Simulate. So does t.Parallel, wherever it is.
//
// # Lua scripts
//
// A Lua script takes no time for its first ten million steps. Then it slows down more and more, so an endless script
// soon makes its node answer BUSY. Beyond about 50 million steps, a script takes far longer than in Redis.
func Simulate(t *testing.T, topology lab.Topology, body func(t *testing.T, l *lab.Lab), opts ...lab.Option) {
	t.Helper()
	defer watchRealPorts(t, len(topology.Nodes))()
	simtime.Run(t, simtime.Bubble, 0, func(t *testing.T) { body(t, lab.Run(t, topology, Sim(), opts...)) })
}

// Bubble runs body in a testing/synctest bubble. After body's clean-up the bubble continues for five simulated minutes, in which all
// goroutines must end. Use it for tests that make their own lab, or several, with a [Sim] backend.
func Bubble(t *testing.T, body func(t *testing.T)) {
	t.Helper()
	defer watchRealPorts(t, 0)()
	simtime.Run(t, simtime.Bubble, 0, body)
}

// Repeat is like Bubble, and gives body a backend on which a scenario goes the same way whenever it has the same seed, which must not be
// 0. For the rest of the test, the process uses one core, so the test can't be parallel.
func Repeat(t *testing.T, seed uint64, body func(t *testing.T, b *Backend)) {
	t.Helper()
	defer watchRealPorts(t, 0)()
	simtime.Run(t, simtime.Repeat, int64(seed), func(t *testing.T) { body(t, Repeatable(seed)) })
}

// Repeatable returns the kind of backend that [Repeat] gives its body. Use it for further labs in that body: on [Sim],
// the order of simultaneous events can vary.
func Repeatable(seed uint64) *Backend {
	b := Sim(Seed(seed))
	b.isStaggered = true
	b.fabric.Stagger()
	return b
}
