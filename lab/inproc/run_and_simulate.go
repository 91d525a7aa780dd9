package inproc

import (
	"testing"

	"redislab/lab"
	"redislab/lab/internal/simtime"
)

// Run starts a topology for a test on loopback TCP, and closes it when the test ends. It returns when every node accepts
// connections and every replica is in sync.
func Run(t testing.TB, topology lab.Topology, opts ...lab.Option) *lab.Lab {
	t.Helper()
	return lab.Run(t, topology, New(), opts...)
}

// Simulate runs body in a testing/synctest bubble with a lab in memory. There, time passes as soon as everybody waits for it. The package
// comment has the rules for code in body, under In simulated time.
func Simulate(t *testing.T, topology lab.Topology, body func(t *testing.T, l *lab.Lab), opts ...lab.Option) {
	t.Helper()
	Bubble(t, func(t *testing.T) { body(t, lab.Run(t, topology, Sim(), opts...)) })
}

// Bubble runs body in a testing/synctest bubble. After body's clean-up the bubble continues for five simulated minutes, in which all
// goroutines must end. Use it for tests that make their own lab, or several, with a [Sim] backend.
func Bubble(t *testing.T, body func(t *testing.T)) {
	t.Helper()
	simtime.Run(t, simtime.Bubble, 0, body)
}

// Repeat is like Bubble, and gives body a backend on which a scenario goes the same way whenever it has the same seed, which must not be
// 0. For the rest of the test, the process uses one core, so the test can't be parallel.
func Repeat(t *testing.T, seed uint64, body func(t *testing.T, b *Backend)) {
	t.Helper()
	simtime.Run(t, simtime.Repeat, int64(seed), func(t *testing.T) {
		b := Sim(Seed(seed))
		b.isStaggered = true
		b.fabric.Stagger()
		body(t, b)
	})
}
