package message

import (
	"maps"
	"sync"
	"time"
)

// Log is a Listener that lists messages, and only counts heartbeats. The zero value is ready to use.
type Log struct {
	mu            sync.Mutex
	batch         Batch
	load          loadDetector
	hellos        map[string]string // the last one of each sentinel
	sawUnreadable bool
}

// Batch is what a Log has heard between two calls of Take.
type Batch struct {
	Lines      Lines // at most 200
	Heartbeats int
	Unlisted   int // receipts, data under load, and messages for which there was no room
}

const maxBatchLines = 200

// Wants implements Listener.
func (l *Log) Wants(h Header) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case h.Kind == Unreadable:
		isNews := !l.sawUnreadable
		l.sawUnreadable = true
		return isNews
	case isHeartbeat(h):
		l.batch.Heartbeats++
	case h.Kind == Receipt || l.load.isLoad(h) || len(l.batch.Lines) >= maxBatchLines:
		l.batch.Unlisted++
	default:
		return true
	}
	return false
}

func isHeartbeat(h Header) bool {
	switch h.Kind {
	case Ack, KeepAlive, HelloDelivery:
		return true
	case Probe, Info:
		return h.IsRepeat || !h.IsReply
	}
	return h.IsRepeat
}

// Hear implements Listener.
func (l *Log) Hear(m Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.batch.Lines.Merge(m):
	case m.Kind == Hello && l.isKnownHello(m):
		l.batch.Heartbeats++
	default:
		l.batch.Lines = l.batch.Lines.Append(m)
	}
}

// isKnownHello reports whether the sentinel has just told another node the same.
func (l *Log) isKnownHello(m Message) bool {
	if l.hellos == nil {
		l.hellos = map[string]string{}
	}
	last := l.hellos[m.From]
	l.hellos[m.From] = m.Text
	return m.Text == last
}

// Take returns what the log has heard since the last call.
func (l *Log) Take() Batch {
	l.mu.Lock()
	defer l.mu.Unlock()
	batch := l.batch
	l.batch = Batch{}
	return batch
}

// loadDetector tells a program's writes, which would drown everything else, from a person's without reading them. A
// program sends many of the same size without a pause.
type loadDetector struct {
	bursts   map[shape]*burst
	prunedAt time.Time
}

type shape struct {
	to   string
	size int
}

type burst struct {
	count  int
	lastAt time.Time
}

const (
	maxListedOfBurst = 2
	burstPause       = time.Second
	maxBursts        = 64 // within pruneInterval
	pruneInterval    = 10 * time.Second
)

func (d *loadDetector) isLoad(h Header) bool {
	if h.Kind != Write && h.Kind != Migrate && h.Kind != Publish {
		return false
	}
	b := d.burstOf(h)
	if b == nil {
		return true
	}
	if h.At.Sub(b.lastAt) >= burstPause {
		b.count = 0
	}
	b.count++
	b.lastAt = h.At
	return b.count > maxListedOfBurst
}

// burstOf returns nil if there are too many.
func (d *loadDetector) burstOf(h Header) *burst {
	key := shape{h.To, h.Size}
	if b, ok := d.bursts[key]; ok {
		return b
	}
	if d.bursts == nil {
		d.bursts = map[shape]*burst{}
	}
	if h.At.Sub(d.prunedAt) >= pruneInterval {
		maps.DeleteFunc(d.bursts, func(_ shape, b *burst) bool { return h.At.Sub(b.lastAt) >= burstPause })
		d.prunedAt = h.At
	}
	if len(d.bursts) < maxBursts {
		d.bursts[key] = new(burst)
	}
	return d.bursts[key]
}
