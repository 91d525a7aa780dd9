package simtime

import (
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

// Activity is what the clients in a bubble have done. With it, the watchdog can tell a stuck client from a long test.
// It is safe for concurrent use, and a nil Activity records nothing.
type Activity struct {
	isSweep   atomic.Bool
	successes atomic.Int64
	failure   atomic.Pointer[string] // of the latest command; nil if that has worked

	mu        sync.Mutex
	openConns map[string]int // by the line that made their dialer
}

// activities is global because a lab gets nothing of the bubble but its test.
var activities sync.Map

// ActivityOf returns the activity of a test's bubble, or nil if no watchdog looks at it.
func ActivityOf(t testing.TB) *Activity {
	found, _ := activities.Load(t.Name())
	a, _ := found.(*Activity)
	return a
}

// IsSweep reports whether the bubble is a case of a sweep.
func (a *Activity) IsSweep() bool { return a != nil && a.isSweep.Load() }

// NoteSuccess records that a command has worked.
func (a *Activity) NoteSuccess() {
	if a != nil {
		a.successes.Add(1)
		a.failure.Store(nil)
	}
}

// NoteFailure records that a command or a dial has failed.
func (a *Activity) NoteFailure(description string) {
	if a != nil {
		a.failure.Store(&description)
	}
}

// NoteOpened records a connection of the client whose dialer was made at origin, unless that is "". Call the result
// when the client closes the connection.
func (a *Activity) NoteOpened(origin string) (noteClosed func()) {
	if a == nil || origin == "" {
		return func() {}
	}
	a.countConns(origin, 1)
	return sync.OnceFunc(func() { a.countConns(origin, -1) })
}

// NoteLateDial records that a client has dialled after its lab was closed, and so was never closed itself.
func (a *Activity) NoteLateDial(origin string) { a.NoteOpened(origin) }

func (a *Activity) countConns(origin string, change int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.openConns == nil {
		a.openConns = map[string]int{}
	}
	a.openConns[origin] += change
	if a.openConns[origin] == 0 {
		delete(a.openConns, origin)
	}
}

// unclosedClients returns where the dialers of the clients that are still open were made.
func (a *Activity) unclosedClients() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Sorted(maps.Keys(a.openConns))
}

// ReadWithoutDeadline calls r.Read. The watchdog finds reads that may block forever by this function's name.
func ReadWithoutDeadline(r io.Reader, p []byte) (int, error) { return r.Read(p) }
