package inproc

import (
	"context"
	"errors"
	"net"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab"
)

// Run starts a topology for a test on loopback TCP, and closes it when the test ends. It returns when every node accepts
// connections and every replica is in sync.
func Run(t testing.TB, topology lab.Topology, opts ...lab.Option) *lab.Lab {
	t.Helper()
	return lab.Run(t, topology, New(), opts...)
}

// bubbleDrainTime is how long a bubble continues after the lab has closed: long enough for the timers of clients.
const bubbleDrainTime = 5 * time.Minute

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
	defer flushTimerPool()
	runWatched(t, defaultCheckInterval, wallLimits{}, body)
}

// Repeat is like Bubble, and gives body a backend on which a scenario goes the same way whenever it has the same seed, which must not be
// 0. For the rest of the test, the process uses one core, so the test can't be parallel.
func Repeat(t *testing.T, seed uint64, body func(t *testing.T, b *Backend)) {
	t.Helper()
	makeDeterministic(t, t.Setenv)
	seedGlobalRand(int64(seed))
	Bubble(t, func(t *testing.T) {
		b := Sim(Seed(seed))
		b.isStaggered = true
		b.fabric.Stagger()
		body(t, b)
	})
}

// runInBubble is Bubble for a schedule, whose wall time is limited. Callers call flushTimerPool themselves, after their last bubble.
func runInBubble(t *testing.T, interval checkInterval, body func(t *testing.T)) {
	t.Helper()
	runWatched(t, interval, scheduleLimits(), body)
}

func runWatched(t *testing.T, interval checkInterval, limits wallLimits, body func(t *testing.T)) {
	t.Helper()
	initProcessGlobals()
	watchdog, stop := startWatchdog(t, interval, limits)
	defer stop()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(bubbleDrainTime) }) // registered first, so done last
		t.Cleanup(watchdog.countSimulatedSeconds())
		body(t)
	})
}

// initProcessGlobals creates, outside of the bubble, what the process has only once. If it came from one bubble, it would be fatal in the next.
func initProcessGlobals() {
	flushTimerPool()
	disableSimulatedDNS()
	_, _ = net.LookupHost("localhost") // go-redis looks up the "host" of each failover client; Go's resolver keeps a channel
}

// flushTimerPool empties the pool in which go-redis keeps timers for all clients of the process. A timer that was made inside a bubble is
// fatal outside of it and in the next bubble. A timer from outside keeps time from passing inside. A sync.Pool is empty after two garbage
// collections.
func flushTimerPool() {
	runtime.GC()
	runtime.GC()
}

// disableSimulatedDNS makes lookups of host names fail at once in simulated time, and changes nothing elsewhere. There, nobody can wait for a name
// server: time would stand still, and a lost packet would be waited for forever. go-redis asks for a name that doesn't exist whenever it makes a
// failover client.
var disableSimulatedDNS = sync.OnceFunc(func() {
	if net.DefaultResolver.Dial != nil {
		return
	}
	net.DefaultResolver.Dial = func(ctx context.Context, network, server string) (net.Conn, error) {
		if time.Now().Year() < 2020 { // in a synctest bubble, time begins on 1 January 2000
			return nil, errors.New("there is no name server in simulated time")
		}
		return new(net.Dialer).DialContext(ctx, network, server)
	}
})
