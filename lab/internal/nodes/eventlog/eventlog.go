// Package eventlog keeps a lab's latest events and delivers them to subscribers.
package eventlog

import (
	"maps"
	"slices"
	"sync"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

const (
	maxEvents        = 10_000 // how many events Events returns at most
	subscriberBuffer = 1024
)

// Stream keeps the latest events and passes them to subscribers. It never waits for a subscriber.
type Stream struct {
	mu          sync.Mutex
	lastSeq     uint64
	history     []view.Event
	subscribers map[chan view.Event]struct{}
	closed      bool
}

// Publish numbers an event, keeps it and sends it to all subscribers.
func (s *Stream) Publish(e view.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.lastSeq++
	e.Seq = s.lastSeq
	e.Fields = maps.Clone(e.Fields)
	if len(s.history) >= 2*maxEvents {
		s.history = append([]view.Event(nil), s.history[maxEvents:]...)
	}
	s.history = append(s.history, e)
	for ch := range s.subscribers {
		sendToSubscriber(ch, e)
	}
}

// Restore replaces all events by those of another lab, later by the given time.
func (s *Stream) Restore(events []view.Event, later time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history = nil
	for _, e := range events {
		e.At = e.At.Add(later)
		s.history = append(s.history, e)
		s.lastSeq = max(s.lastSeq, e.Seq)
	}
}

// sendToSubscriber sends an event to a subscriber. If the subscriber is too slow, it loses its oldest event, and Seq shows the gap.
func sendToSubscriber(ch chan view.Event, e view.Event) {
	for {
		select {
		case ch <- e:
			return
		default:
		}
		select {
		case <-ch:
		default:
		}
	}
}

// LastSeq returns the number of the latest event.
func (s *Stream) LastSeq() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastSeq
}

// Events returns the latest events, oldest first. Callers must not change them.
func (s *Stream) Events() []view.Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clip(lists.Tail(s.history, maxEvents)) // later events are appended behind this part, or to another array, so callers need no copy
}

// Subscribe returns a channel for all later events, and a function that closes it.
func (s *Stream) Subscribe() (<-chan view.Event, func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := make(chan view.Event, subscriberBuffer)
	if s.closed {
		close(ch)
		return ch, func() {}
	}
	if s.subscribers == nil {
		s.subscribers = map[chan view.Event]struct{}{}
	}
	s.subscribers[ch] = struct{}{}
	return ch, func() { s.unsubscribe(ch) }
}

func (s *Stream) unsubscribe(ch chan view.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.subscribers[ch]; ok {
		delete(s.subscribers, ch)
		close(ch)
	}
}

// Close closes all subscriptions. Later events are dropped.
func (s *Stream) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for ch := range s.subscribers {
		delete(s.subscribers, ch)
		close(ch)
	}
}

// HasAfter reports whether a kept event after seq has a kind that matches.
func (s *Stream) HasAfter(seq uint64, matches func(kind string) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := len(s.history) - 1; i >= 0 && s.history[i].Seq > seq; i-- {
		if matches(s.history[i].Kind) {
			return true
		}
	}
	return false
}

// PublishFunc adds an event that happens now to a lab's stream. node may be "".
type PublishFunc func(node, kind string, text say.Text, fields map[string]string)
