package simtime

import (
	"runtime"
	"strings"
	"sync"
)

// Mutex is like sync.Mutex, but may be held while simulated time passes. The zero value is unlocked.
type Mutex struct {
	once sync.Once
	held chan struct{}
}

// Lock waits until the mutex is free, and takes it.
func (m *Mutex) Lock() {
	m.once.Do(func() { m.held = make(chan struct{}, 1) })
	m.held <- struct{}{}
}

// Unlock frees the mutex.
func (m *Mutex) Unlock() { <-m.held }

// Dialer is the way in which a library's reconnects would stop a bubble's time.
type Dialer int

// The kinds of dialers.
const (
	Harmless    Dialer = iota
	HoldsMutex         // its other goroutines need the mutex, so the dial must not wait; it tries again soon
	NeverPauses        // while the master is unreachable, it asks one sentinel after the other
)

// CallingDialer recognizes the library that dials by the caller's stack.
func CallingDialer() Dialer {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers[:])])
	for more := true; more; {
		var f runtime.Frame
		switch f, more = frames.Next(); {
		case strings.Contains(f.Function, "/go-redis/") && strings.Contains(f.Function, ".(*channel).init"), // the goroutines of PubSub.Channel
			strings.HasSuffix(f.Function, "/rueidis.(*sentinelClient)._switchTarget"):
			return HoldsMutex
		case strings.HasSuffix(f.Function, "/rueidis.(*sentinelClient).refreshRetry"):
			return NeverPauses
		}
	}
	return Harmless
}
