package netfault

import (
	"slices"
	"sync"
	"time"

	"redislab/lab/view/rule"
)

// Heard is bytes that have arrived over a link.
type Heard struct {
	At       time.Time // on the lab's clock
	From, To string
	Stream   Stream // the direction of a connection to which they belong
	Data     []byte // valid during the call only
}

// Stream names one direction of one connection.
type Stream struct {
	conn    *tapped
	isReply bool
}

// tapped is what both ends of a connection share for the taps.
type tapped struct {
	class  rule.Class
	states sync.Map // see StateOf
}

// newStream returns the direction of a new connection that leads from its dialling end.
func newStream(class rule.Class) Stream { return Stream{conn: &tapped{class: class}} }

func (s Stream) opposite() Stream { return Stream{s.conn, !s.isReply} }

// Class returns the class of the stream's link.
func (s Stream) Class() rule.Class { return s.conn.class }

// IsReply reports whether the stream leads to the end that has opened the connection.
func (s Stream) IsReply() bool { return s.isReply }

// StateOf returns the T that an owner keeps for a stream's connection. Both directions share it. It begins as the zero
// value, and is freed with the connection.
func StateOf[T, Owner any](s Stream, owner *Owner) *T {
	state, ok := s.conn.states.Load(owner)
	if !ok {
		state, _ = s.conn.states.LoadOrStore(owner, new(T))
	}
	return state.(*T)
}

type tap struct {
	class   rule.Class
	receive func(Heard)
}

// Tap calls hear with everything that arrives over links of a class, until stop is called. The bytes of one stream come in order. Whoever
// reads or writes them waits until hear returns.
func (f *Fabric) Tap(class rule.Class, hear func(Heard)) (stop func()) {
	t := &tap{class, hear}
	f.updateTaps(func(taps []*tap) []*tap { return append(taps, t) })
	return func() {
		f.updateTaps(func(taps []*tap) []*tap { return slices.DeleteFunc(taps, func(o *tap) bool { return o == t }) })
	}
}

func (f *Fabric) updateTaps(change func([]*tap) []*tap) {
	f.mu.Lock()
	defer f.mu.Unlock()
	taps := change(slices.Clone(f.currentTaps()))
	f.taps.Store(&taps)
}

func (f *Fabric) currentTaps() []*tap {
	if taps := f.taps.Load(); taps != nil {
		return *taps
	}
	return nil
}

// notifyTaps shows the taps what has arrived over a link. l is nil for bytes that the other end of the connection shows them.
func (f *Fabric) notifyTaps(l *link, s Stream, data []byte) {
	taps := f.currentTaps()
	if len(taps) == 0 || l == nil || len(data) == 0 {
		return
	}
	for _, t := range taps {
		if t.class == rule.AnyClass || t.class == l.class {
			t.receive(Heard{At: f.clock.Now(), From: l.from, To: l.to, Stream: s, Data: data})
		}
	}
}
