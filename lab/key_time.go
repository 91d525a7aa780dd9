package lab

import (
	"sync"
	"time"

	"redislab/lab/backend"
)

// keyClock is the time by which keys expire. It differs from the lab's clock only on a backend that is an Advancer.
type keyClock struct {
	backend Backend

	mu     sync.Mutex
	offset time.Duration // how far it is ahead of the lab's clock
}

// savedKeyTime is the keys' time at a moment. With the zero value, a new lab keeps its own.
type savedKeyTime struct {
	Keys time.Time `json:"keys"`
	Wall time.Time `json:"wall"` // the keys age from this time until they are restored; zero if they don't
}

// advanceRounding is what a backend adds to each Advance.
const advanceRounding = time.Millisecond

func (c *keyClock) advance(b backend.Advancer, d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b.Advance(d)
	c.offset += d + advanceRounding
}

// set moves the keys' time to t, also backward.
func (c *keyClock) set(t time.Time) {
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

func (c *keyClock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.backend.Clock().Now().Add(c.offset)
}

func (c *keyClock) save(purpose momentPurpose) savedKeyTime {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.backend.Clock().Now().Round(0) // expiry times know no monotonic clock
	saved := savedKeyTime{Keys: now.Add(c.offset)}
	if purpose == forCheckpoint {
		saved.Wall = time.Now()
	}
	return saved
}

func (c *keyClock) restore(s savedKeyTime) {
	if !s.Wall.IsZero() {
		s.Keys = s.Keys.Add(max(0, time.Since(s.Wall))) // no TTL grows if the wall clock was set back
	}
	if !s.Keys.IsZero() {
		c.set(s.Keys)
	}
}

// reset gives the keys the clients' time again, after a fast clock or Advance has put them ahead.
func (c *keyClock) reset() { c.set(time.Now()) }
