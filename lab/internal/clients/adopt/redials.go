package adopt

import (
	"sync"
	"time"
)

// A storm is a series of dials with less than minPause between them. In memory it would take no time, and never end.
// So its first dials take as long as on a fast network. The rest are slowed down, since each costs real CPU time.
const (
	minPause   = 10 * time.Millisecond
	redialTime = 100 * time.Microsecond
	stormDelay = 50 * time.Millisecond
)

// How many dials of a storm run at full speed: enough for a test to see the storm, and few in the many runs of a
// search or sweep.
const (
	maxFastRedials      = 2000
	maxFastRedialsOfRun = 50
)

// storm follows the redials of a lab's clients.
type storm struct {
	mu       sync.Mutex
	dials    int
	lastEnds time.Time // when the latest delay is over
}

// RedialDelay returns how long a dial must wait that comes from a loop which may have no pause.
func (cs *Clients) RedialDelay(isOneOfManyRuns bool) time.Duration {
	s, now, limit := &cs.storm, time.Now(), maxFastRedials
	if isOneOfManyRuns {
		limit = maxFastRedialsOfRun
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Sub(s.lastEnds) >= minPause {
		s.dials = 0
	}
	delay := redialTime
	if s.dials++; s.dials > limit {
		delay = stormDelay
		cs.Softenings.Note(SlowedRedials)
	}
	s.lastEnds = now.Add(delay)
	return delay
}
