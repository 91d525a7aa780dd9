package netfault

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/view/rule"
)

// linkKey names a link's direction.
type linkKey struct {
	from, to string
	class    rule.Class
}

// link is one direction between two ends, for one class. All connections there share it.
type link struct {
	linkKey
	isHealthy atomic.Bool  // so that a healthy link costs nothing
	open      atomic.Int32 // ends of connections that read from it

	mu       sync.Mutex
	effect   rule.Effect
	changed  chan struct{} // closed when effect changes
	watchers []*flow       // woken when effect changes

	busyUntil time.Time // when the bandwidth has carried all that was sent
}

func newLink(e linkKey, c rule.Effect) *link {
	l := &link{linkKey: e, effect: c, changed: make(chan struct{})}
	l.isHealthy.Store(c.IsZero())
	return l
}

// state returns the link's condition, and a channel that is closed when the condition changes.
func (l *link) state() (rule.Effect, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.effect, l.changed
}

// isSilent reports whether nothing gets through.
func (l *link) isSilent() bool {
	if l.isHealthy.Load() {
		return false
	}
	effect, _ := l.state()
	return effect.Cut || effect.Drop >= 1
}

// watch returns the link's condition, and has a flow woken when the condition next changes.
func (l *link) watch(q *flow) rule.Effect {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !q.isWatching {
		q.isWatching, l.watchers = true, append(l.watchers, q)
	}
	return l.effect
}

func (l *link) unwatch(q *flow) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q.isWatching {
		q.isWatching, l.watchers = false, slices.DeleteFunc(l.watchers, func(w *flow) bool { return w == q })
	}
}

func (l *link) setEffect(c rule.Effect) {
	var watchers []*flow
	l.mu.Lock()
	if l.effect != c {
		l.effect, l.busyUntil = c, time.Time{}
		l.isHealthy.Store(c.IsZero())
		close(l.changed)
		l.changed = make(chan struct{})
		watchers = slices.Clone(l.watchers)
		if !c.Cut { // otherwise PowerOn must still find the flows
			l.watchers = nil
			for _, q := range watchers {
				q.isWatching = false
			}
		}
	}
	l.mu.Unlock()
	for _, q := range watchers {
		q.wake() // without the lock, since a flow takes it while it holds its own
	}
}
