package host

import (
	"slices"
	"sync"
	"time"
)

// Event is one thing that happened in a node. Package event has the kinds and their fields.
type Event struct {
	At     time.Time
	Kind   string
	Fields map[string]string
}

// recentEvents keeps the last events for the crash report.
type recentEvents struct {
	mu     sync.Mutex
	events []Event
}

const maxRecentEvents = 20

func (l *recentEvents) add(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.events) == maxRecentEvents {
		l.events = slices.Delete(l.events, 0, 1)
	}
	l.events = append(l.events, e)
}

// RecentEvents returns the last events, the oldest first.
func (h *Host) RecentEvents() []Event {
	h.recentEvents.mu.Lock()
	defer h.recentEvents.mu.Unlock()
	return slices.Clone(h.recentEvents.events)
}

// Emit reports an event to the observer. pairs alternates field names and values.
func (h *Host) Emit(kind string, pairs ...string) {
	fields := make(map[string]string, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		fields[pairs[i]] = pairs[i+1]
	}
	e := Event{At: h.clock.Now(), Kind: kind, Fields: fields}
	h.recentEvents.add(e)
	if h.observe != nil {
		h.observe(e)
	}
}
