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
	MayNotPause        // while the master is unreachable, it asks one sentinel after the other
)

// CallingDialer recognizes the library that dials by the caller's stack.
func CallingDialer() Dialer {
	for function := range callers {
		// The first are the goroutines of PubSub.Channel.
		switch {
		case strings.Contains(function, "/go-redis/") && strings.Contains(function, ".(*channel).init"),
			strings.HasSuffix(function, "/rueidis.(*sentinelClient)._switchTarget"):
			return HoldsMutex
		case strings.HasSuffix(function, "/rueidis.(*sentinelClient).refreshRetry"):
			return MayNotPause
		}
	}
	return Harmless
}

// AsksAllSentinels reports whether the caller is one of the goroutines with which go-redis asks all sentinels at once.
func AsksAllSentinels() bool {
	for function := range callers {
		if strings.Contains(function, ".(*sentinelFailover).MasterAddr.func") {
			return true
		}
	}
	return false
}

// ConnectsSubscriber reports whether the caller sets up the connection of a go-redis PubSub.
func ConnectsSubscriber() bool {
	for function := range callers {
		if strings.HasSuffix(function, ".(*PubSub).conn") {
			return true
		}
	}
	return false
}

// IsInGoRedis reports whether go-redis has called the caller.
func IsInGoRedis() bool {
	for function := range callers {
		if strings.Contains(function, "/go-redis/") {
			return true
		}
	}
	return false
}

// callers yields the functions on the caller's stack, the innermost first.
func callers(yield func(function string) bool) {
	var counters [64]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters[:])])
	for {
		frame, more := frames.Next()
		if !yield(frame.Function) || !more {
			return
		}
	}
}
