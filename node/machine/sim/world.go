package sim

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// World is a clock, a network and the processes on it. Only one goroutine may use it.
type World struct {
	rand         *rand.Rand
	start        time.Time
	now          time.Time
	queue        eventQueue
	seq          uint64
	hosts        map[string]*Host
	hostsInOrder []*Host
	net          network
	log          []LogEntry
}

// LogEntry is a line of the log.
type LogEntry struct {
	At       time.Duration // since the world began
	HostName string        // name of a host, "" for the world itself
	Text     string
}

// String returns the line.
func (e LogEntry) String() string {
	return fmt.Sprintf("%9.3f %-5s %s", e.At.Seconds(), e.HostName, e.Text)
}

// New returns an empty world. Its time begins on 1 January 2026.
func New(seed uint64) *World {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	return &World{rand: rand.New(rand.NewPCG(seed, 0)), start: start, now: start, hosts: map[string]*Host{}, net: newNetwork()}
}

// Now returns the time.
func (w *World) Now() time.Time { return w.now }

// Elapsed returns the time since the world began.
func (w *World) Elapsed() time.Duration { return w.now.Sub(w.start) }

// Rand returns the world's source of random numbers.
func (w *World) Rand() *rand.Rand { return w.rand }

// Logf adds a line to the log.
func (w *World) Logf(who, format string, args ...any) {
	e := LogEntry{At: w.Elapsed(), HostName: who, Text: fmt.Sprintf(format, args...)}
	w.log = append(w.log, e)
}

// LogEntries returns the log so far.
func (w *World) LogEntries() []LogEntry { return w.log }

// LogText returns the log as text.
func (w *World) LogText() string {
	var b strings.Builder
	for _, e := range w.log {
		b.WriteString(e.String() + "\n")
	}
	return b.String()
}

// event is something that will happen.
type event struct {
	at  time.Time
	seq uint64 // of two events at the same time, the one that was planned first happens first
	do  func()
}

type eventQueue []*event

func (q eventQueue) Len() int      { return len(q) }
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(x any)   { *q = append(*q, x.(*event)) }
func (q eventQueue) Less(i, j int) bool {
	return q[i].at.Before(q[j].at) || q[i].at.Equal(q[j].at) && q[i].seq < q[j].seq
}
func (q *eventQueue) Pop() any {
	old := *q
	last := old[len(old)-1]
	old[len(old)-1] = nil
	*q = old[:len(old)-1]
	return last
}

// After runs f after d.
func (w *World) After(d time.Duration, f func()) { w.schedule(w.now.Add(d), f) }

func (w *World) schedule(t time.Time, f func()) {
	w.seq++
	heap.Push(&w.queue, &event{t, w.seq, f})
}

// Run lets time pass.
func (w *World) Run(d time.Duration) { w.RunUntil(func() bool { return false }, d) }

// RunUntil lets time pass until done returns true, or until limit has passed. It calls done after every event, and returns the last result.
func (w *World) RunUntil(done func() bool, limit time.Duration) bool {
	end := w.now.Add(limit)
	for !done() {
		if len(w.queue) == 0 || w.queue[0].at.After(end) {
			w.now = end
			return done()
		}
		e := heap.Pop(&w.queue).(*event)
		w.now = e.at
		e.do()
	}
	return true
}
