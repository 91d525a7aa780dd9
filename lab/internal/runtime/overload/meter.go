// Package overload measures how far the machine falls behind a lab that runs in real time. It is the only such measure: the lab's
// own timeouts, the search and the reports of scenarios, lessons and tests all read it.
package overload

import (
	"context"
	"sync"
	"time"

	"redislab/lab/base/clock"
)

const (
	samplePeriod    = 100 * time.Millisecond // in real time
	maxSamplePeriod = 500 * time.Millisecond // on the lab's clock
	pingPeriod      = 500 * time.Millisecond
	recentPeriod    = 10 * time.Second // for how long a delay counts as recent, at least
)

// Meter records delays. Its zero value has seen none.
type Meter struct {
	mu       sync.Mutex
	longest  time.Duration
	recent   time.Duration
	recentAt time.Time
	pending  map[source]func() time.Duration // how late the samples are that have not ended yet
}

type source int

const (
	timers source = iota
	network
)

// WatchClock measures how late the clock's timers are, until ctx ends. speed returns the clock's speed.
func (m *Meter) WatchClock(ctx context.Context, c clock.Clock, speed func() float64) {
	for ctx.Err() == nil {
		period := min(time.Duration(float64(samplePeriod)*speed()), maxSamplePeriod)
		m.sample(timers, c, period, func() { _ = c.Sleep(ctx, period) }) // it fails only with ctx
	}
}

// WatchNetwork measures how long ping takes, until ctx ends. It is for nodes whose traffic passes other programs, which may be late
// while this process is not.
func (m *Meter) WatchNetwork(ctx context.Context, ping func(context.Context)) {
	for (clock.Wall{}).Sleep(ctx, pingPeriod) == nil {
		m.sample(network, clock.Wall{}, 0, func() { ping(ctx) })
	}
}

// sample records how late wait returns, which should take d on c.
func (m *Meter) sample(s source, c clock.Clock, d time.Duration, wait func()) {
	began := time.Now()
	m.mu.Lock()
	if m.pending == nil {
		m.pending = map[source]func() time.Duration{}
	}
	m.pending[s] = func() time.Duration { return clock.Lateness(c, began, d) }
	m.mu.Unlock()

	wait()

	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordPending()
	delete(m.pending, s)
}

// recordPending counts the samples that are under way. After a stall, whoever reads the meter may run before they end.
func (m *Meter) recordPending() {
	for _, lateness := range m.pending {
		delay := lateness()
		m.longest = max(m.longest, delay)
		if delay >= m.recent || time.Since(m.recentAt) > recentPeriod {
			m.recent, m.recentAt = delay, time.Now()
		}
	}
}

// Longest returns the longest delay since the last Restart.
func (m *Meter) Longest() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordPending()
	return m.longest
}

// Restart makes Longest forget the delays so far.
func (m *Meter) Restart() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.longest = 0
}

const (
	delaysPerRequest = 8 // a request and its reply pass several processes, and each may be late
	maxExtraTime     = 5 * time.Second
)

// Extend returns a timeout for a request to a node, with extra time if the machine has been late recently.
func (m *Meter) Extend(timeout time.Duration) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordPending()
	return timeout + min(delaysPerRequest*m.recent, maxExtraTime)
}
