package fleet

import (
	"sync"
	"time"

	"redislab/lab/backend"
)

// KeyClock is the time by which keys expire. It differs from the lab's clock only on a backend that is an Advancer.
type KeyClock struct {
	backend backend.Backend

	mu     sync.Mutex
	offset time.Duration // how far it is ahead of the lab's clock
}

// SavedKeyTime is the keys' time at a moment. With the zero value, a new lab keeps its own.
type SavedKeyTime struct {
	Keys time.Time `json:"keys"`
	Wall time.Time `json:"wall"` // the keys age from this time until they are restored; zero if they don't
}

// advanceRounding is what a backend adds to each Advance.
const advanceRounding = time.Millisecond

// Advance makes the keys older by d.
func (c *KeyClock) Advance(b backend.Advancer, d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b.Advance(d)
	c.offset += d + advanceRounding
}

// set moves the keys' time to t, also backward.
func (c *KeyClock) set(t time.Time) {
	b, ok := c.backend.(backend.Advancer)
	if !ok {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	offset := t.Sub(b.Clock().Now())
	b.Advance(offset - c.offset - advanceRounding)
	c.offset = offset
}

// Now returns the keys' time.
func (c *KeyClock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.backend.Clock().Now().Add(c.offset)
}

// Save returns the keys' time for a moment. Only in a checkpoint does it go on running.
func (c *KeyClock) Save(purpose Purpose) SavedKeyTime {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.backend.Clock().Now().Round(0) // expiry times know no monotonic clock
	saved := SavedKeyTime{Keys: now.Add(c.offset)}
	if purpose == ForCheckpoint {
		saved.Wall = time.Now()
	}
	return saved
}

// Restore is the reverse of Save.
func (c *KeyClock) Restore(s SavedKeyTime) {
	if !s.Wall.IsZero() {
		s.Keys = s.Keys.Add(max(0, time.Since(s.Wall))) // no TTL grows if the wall clock was set back
	}
	if !s.Keys.IsZero() {
		c.set(s.Keys)
	}
}

// Reset gives the keys the clients' time again, after a fast clock or Advance has put them ahead.
func (c *KeyClock) Reset() { c.set(time.Now()) }
