package lab

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/say"
	"redislab/node/event"
)

// Event is something that happened in a lab. Events of one lab form one stream in causal order.
type Event struct {
	Seq    uint64            `json:"seq"`
	At     time.Time         `json:"at"` // on the lab's clock
	Node   string            `json:"node,omitempty"`
	Kind   string            `json:"kind"`
	Fields map[string]string `json:"fields,omitempty"`
	Text   string            `json:"text,omitempty"`

	zh string // Text in Chinese; "" if there is only one
}

// In returns Text in a language. What nodes and lessons report exists in one language only.
func (e Event) In(l say.Lang) string { return say.Text{En: e.Text, Zh: e.zh}.In(l) }

// The kinds of the lab's own events. Those of nodes are in package redislab/node/event. For real Redis, the lab reports what lab/proc
// finds in its log. When a node considers a master down or up again, the lab adds the field condition: see [Condition].
const (
	EventStarted = "lab.started" // a node was launched; fields addr
	EventKilled  = "lab.killed"
	EventStopped = "lab.stopped"
	EventExited  = "lab.exited" // a node ended, but not because of the lab
	EventPaused  = "lab.paused"
	EventResumed = "lab.resumed"
	EventFault   = "lab.fault"  // Text is the rule; fields kind and, except for a partition, from and to
	EventHealed  = "lab.healed" // one link, with fields from and to, or all links

	EventAdvanced = "lab.advanced" // all keys became older; fields by

	EventDamaged  = "lab.damaged"  // something is wrong with a node's disk or memory; fields kind: the command that does it
	EventRepaired = "lab.repaired" // a node's disk and memory are in order again
	EventSettling = "lab.settling" // a test has called Lab.Settle

	EventRefused = "lab.refused" // a node refused a line of a scenario; fields line (its number) and reply

	EventMoved = "lab.moved" // slots of a cluster were given to another master; fields slots, keys, to
	EventPlan  = "lab.plan"  // somebody asked for the plan of a cluster; fields masters, beside (replicas on their master's host), refused
	EventJoin  = "lab.join"  // a node was taken into the cluster
	EventLeave = "lab.leave" // a node was taken out of the cluster

	// Events of the clients of Lab.Observe.
	EventOutage  = "client.outage" // a write failed because there was no master; fields error, shard, waited (how long it had had no answer)
	EventWriting = "client.writes" // a write worked again; fields after (how long writes had failed) and shard

	EventMeasure = "lesson.measure" // a lesson measured something: Text says what

	EventSentinel = event.Sentinel
)

const (
	keptEvents       = 10_000 // how many events Events returns at most
	subscriberBuffer = 1024
)

// stream keeps the latest events and passes them to subscribers. It never waits for a subscriber.
type stream struct {
	mu     sync.Mutex
	seq    uint64
	kept   []Event
	subs   map[chan Event]struct{}
	closed bool
}

func (s *stream) publish(e Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.seq++
	e.Seq = s.seq
	e.Fields = maps.Clone(e.Fields)
	if len(s.kept) >= 2*keptEvents {
		s.kept = append([]Event(nil), s.kept[keptEvents:]...)
	}
	s.kept = append(s.kept, e)
	for ch := range s.subs {
		offer(ch, e)
	}
}

// restore replaces all events by those of another lab, later by the given time.
func (s *stream) restore(events []Event, later time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept = nil
	for _, e := range events {
		e.At = e.At.Add(later)
		s.kept = append(s.kept, e)
		s.seq = max(s.seq, e.Seq)
	}
}

// offer sends an event to a subscriber. If the subscriber is too slow, it loses its oldest event, and Seq shows the gap.
func offer(ch chan Event, e Event) {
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

// last returns the number of the latest event.
func (s *stream) last() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seq
}

func (s *stream) events() []Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := s.kept
	if len(kept) > keptEvents {
		kept = kept[len(kept)-keptEvents:]
	}
	return kept[:len(kept):len(kept)] // later events are appended behind this part, or to another array, so callers need no copy
}

func (s *stream) subscribe() (<-chan Event, func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ch := make(chan Event, subscriberBuffer)
	if s.closed {
		close(ch)
		return ch, func() {}
	}
	if s.subs == nil {
		s.subs = map[chan Event]struct{}{}
	}
	s.subs[ch] = struct{}{}
	return ch, func() { s.cancel(ch) }
}

func (s *stream) cancel(ch chan Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.subs[ch]; ok {
		delete(s.subs, ch)
		close(ch)
	}
}

func (s *stream) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for ch := range s.subs {
		delete(s.subs, ch)
		close(ch)
	}
}

// Events returns the latest ten thousand events, oldest first. They are for reading only.
func (l *Lab) Events() []Event { return l.events.events() }

// Subscribe returns a channel that delivers the events from now on. The channel is closed when cancel is called or the lab closes. A
// reader that falls far behind misses the oldest events: then Seq has a gap.
func (l *Lab) Subscribe() (events <-chan Event, cancel func()) { return l.events.subscribe() }

// Note adds an event to the stream, such as what a lesson did or saw. node may be "".
func (l *Lab) Note(node, kind, text string, fields map[string]string) {
	l.note(node, kind, say.Text{En: text}, fields)
}

func (l *Lab) note(node, kind string, text say.Text, fields map[string]string) {
	l.events.publish(Event{At: l.Clock().Now(), Node: node, Kind: kind, Text: text.En, Fields: fields, zh: text.Zh})
}

// inWords describes an event of a node by its kind and fields. For a sentinel's event it uses Redis's own words.
func (o Observation) inWords(id string) string {
	if o.Kind == EventSentinel {
		return o.Fields["name"] + " " + o.Fields["payload"]
	}
	if o.Kind == event.Crashed { // the report has many lines
		return id + " crashed: " + o.Fields["reason"]
	}
	var b strings.Builder
	b.WriteString(id + " " + o.Kind)
	for _, name := range slices.Sorted(maps.Keys(o.Fields)) {
		b.WriteString(" " + name + "=" + o.Fields[name])
	}
	return b.String()
}
