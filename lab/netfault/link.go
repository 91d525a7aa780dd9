package netfault

import (
	"sync"
	"sync/atomic"

	"redislab/lab/netfault/rule"
)

// linkKey names a link's direction.
type linkKey struct {
	from, to string
	class    Class
}

// link is one direction between two ends, for one class. All connections there share it.
type link struct {
	linkKey
	isHealthy atomic.Bool // so that a healthy link costs nothing

	mu      sync.Mutex
	effect  rule.Effect
	changed chan struct{} // closed when effect changes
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

func (l *link) setEffect(c rule.Effect) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.effect == c {
		return
	}
	l.effect = c
	l.isHealthy.Store(c.IsZero())
	close(l.changed)
	l.changed = make(chan struct{})
}
