package miniredis

import (
	"sync"
	"time"
)

// clocks are the two times of a server: the one that it shows, and the one by which keys expire.
type clocks struct {
	mu          sync.Mutex
	fixed       time.Time // see SetTime; zero for the machine's time
	keysFollow  bool      // see ClockTTL
	shown, keys time.Time

	// For commands, under the node's lock.
	batchShown time.Time // shown at the last tick
	sweptAt    int64     // when expired keys were last deleted, in the time of the keys
}

// start sets the time of the keys, which clients never see. The node needs it to be ahead of the time that is shown.
func (c *clocks) start() { c.keys = time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC) }

// change calls f, and brings the clocks up to date before and after that.
func (c *clocks) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	f()
	c.update()
}

func (c *clocks) update() {
	now := c.fixed
	if now.IsZero() {
		now = time.Now()
	}
	if c.keysFollow && now.After(c.shown) {
		c.keys = c.keys.Add(now.Sub(c.shown))
	}
	c.shown = now
}

// tick returns the time for the node's keyspace. That is a millisecond more than commands see: Redis keeps a key while its TTL is 0, and
// miniredis does not.
func (c *clocks) tick() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	c.batchShown = c.shown
	return c.keys.UnixMilli() + 1
}

// FastForward takes duration off all TTLs, and deletes the keys and fields that have none left. It does not change TIME.
func (m *Miniredis) FastForward(duration time.Duration) {
	m.changeClocks(func() { m.clocks.keys = m.clocks.keys.Add(duration) })
}

// SetTime stops the clock at t, which may be in the past. TIME, EXPIREAT and streams use this clock. TTLs stay as they are, except with ClockTTL.
func (m *Miniredis) SetTime(t time.Time) { m.changeClocks(func() { m.clocks.fixed = t }) }

// ClockTTL sets whether TTLs run down as the clock advances. The clock is that of package time, or of SetTime.
func (m *Miniredis) ClockTTL(enabled bool) { m.changeClocks(func() { m.clocks.keysFollow = enabled }) }

func (m *Miniredis) changeClocks(f func()) {
	m.clocks.change(f)
	m.must("DBSIZE") // any command deletes what has expired
}
