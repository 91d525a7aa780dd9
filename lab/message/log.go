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
	sawUnreadable bool
}

// Batch is what a Log has heard between two calls of Take.
type Batch struct {
	Lines      Lines // at most 200
	Heartbeats int
	Unlisted   int // data under load, and messages for which there was no room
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
	case h.IsRepeat || h.Kind == Ack || h.Kind == KeepAlive:
		l.batch.Heartbeats++
	case l.load.isLoad(h) || len(l.batch.Lines) >= maxBatchLines:
		l.batch.Unlisted++
	default:
		return true
	}
	return false
}

// Hear implements Listener.
func (l *Log) Hear(m Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.batch.Lines.Merge(m) {
		l.batch.Lines = l.batch.Lines.Append(m)
	}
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
	bySize   map[int]*burst
	prunedAt time.Time
}

type burst struct {
	count  int
	lastAt time.Time
}

const (
	maxListedOfBurst = 5
	burstPause       = time.Second
	maxSizes         = 32 // within pruneInterval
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
	if b, ok := d.bySize[h.Size]; ok {
		return b
	}
	if d.bySize == nil {
		d.bySize = map[int]*burst{}
	}
	if h.At.Sub(d.prunedAt) >= pruneInterval {
		maps.DeleteFunc(d.bySize, func(_ int, b *burst) bool { return h.At.Sub(b.lastAt) >= burstPause })
		d.prunedAt = h.At
	}
	if len(d.bySize) < maxSizes {
		d.bySize[h.Size] = new(burst)
	}
	return d.bySize[h.Size]
}
