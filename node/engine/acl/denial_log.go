package acl

import "redislab/node/redis/version"

// Event is something that was refused.
type Event struct {
	Reason  Reason
	Context string // "toplevel", "multi" or "lua"
	Object  string // the command, key or channel
	User    string
	Client  string // its line in CLIENT LIST
	At      int64  // milliseconds
	Count   int    // how often it has happened recently
	ID      int64  // the number of entries that the log had got before
	Created int64  // when it first happened, in milliseconds
}

// Log keeps the latest events. Similar ones count as one.
type Log struct {
	Max    int64 // acllog-max-len
	Speaks version.Version

	events []Event // the newest last
	nextID int64
}

const (
	maxComparedEvents = 10     // number of the newest events that a new one is compared with
	groupingWindowMs  = 60_000 // largest time between two similar events, in milliseconds
)

func (e *Event) similarTo(other *Event) bool {
	return e.Reason == other.Reason && e.Context == other.Context && e.Object == other.Object && e.User == other.User &&
		max(e.At-other.At, other.At-e.At) <= groupingWindowMs
}

// Add records an event.
func (l *Log) Add(e Event) {
	if l.Max == 0 && l.Speaks.Behaves(emptyLogSkipsIDsSince) {
		l.Reset()
		return
	}
	e.Count, e.ID, e.Created = 1, l.nextID, e.At
	for i := len(l.events) - 1; i >= max(0, len(l.events)-maxComparedEvents); i-- {
		if old := l.events[i]; e.similarTo(&old) {
			e.Count, e.ID, e.Created = old.Count+1, old.ID, old.Created
			l.events = append(append(l.events[:i], l.events[i+1:]...), e)
			return
		}
	}
	l.events = append(l.events, e)
	l.nextID++
	if over := int64(len(l.events)) - l.Max; over > 0 {
		clear(l.events[:over])
		l.events = l.events[over:]
	}
}

// Last returns up to count events, the newest first.
func (l *Log) Last(count int64) []Event {
	var list []Event
	for i := len(l.events) - 1; i >= 0 && int64(len(list)) < count; i-- {
		list = append(list, l.events[i])
	}
	return list
}

// Reset forgets all events.
func (l *Log) Reset() { l.events = nil }
