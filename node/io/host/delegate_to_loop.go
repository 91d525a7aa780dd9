package host

import (
	"runtime"
	"sync/atomic"
	"time"
)

// delegation lets a background thread ask the event loop to run a piece of work inside.
type delegation struct {
	work          atomic.Pointer[delegatedWork] // nil when no work is pending
	pollCount     atomic.Uint32                 // how often the loop has looked for work
	lastPollCount atomic.Uint32                 // rounds at the last Delegate
}

type delegatedWork struct {
	fn   func()
	done atomic.Bool
}

// delegateTimeout is how long a background thread waits for the event loop before it takes the lock itself.
const delegateTimeout = 200 * time.Microsecond

// Delegate runs fn inside. It returns false, without running fn, when the node has ended. It must be called outside, by a background
// thread.
//
// While clients keep the event loop busy, the loop runs fn between two rounds of commands. The system may take the processor from a
// background thread at any moment. If that thread were inside, all clients would wait until it runs again, often for milliseconds.
//
// yield lets other threads run while the caller waits.
func (h *Host) Delegate(fn, yield func()) bool {
	if h.awaitDelegated(fn, yield) {
		return true
	}
	if !h.Enter() {
		return false
	}
	defer h.Leave()
	fn()
	return true
}

// awaitDelegated reports whether the event loop has run fn.
func (h *Host) awaitDelegated(fn, yield func()) bool {
	d := &h.delegation
	if rounds := d.pollCount.Load(); d.lastPollCount.Swap(rounds) == rounds || runtime.GOMAXPROCS(0) == 1 {
		return false // the loop sleeps, or can't run before this goroutine stops
	}
	w := &delegatedWork{fn: fn}
	if !d.work.CompareAndSwap(nil, w) {
		return false
	}
	for began := time.Now(); ; {
		yield()
		if w.done.Load() {
			return true
		}
		if time.Since(began) > delegateTimeout && d.work.CompareAndSwap(w, nil) {
			return false
		}
	}
}

// DoDelegated runs the work that a background thread has delegated, if any. The event loop calls it outside, after each round.
func (h *Host) DoDelegated() {
	d := &h.delegation
	d.pollCount.Add(1)
	if d.work.Load() == nil || !h.tryLock() {
		return
	}
	if h.ended || h.gate != nil { // the loop must not wait here: a long command may let clients in before others
		h.unlock()
		return
	}
	w := d.work.Swap(nil)
	if w == nil {
		h.unlock()
		return
	}
	h.onEnter()
	defer w.done.Store(true) // also when fn panics and the node ends
	defer h.Leave()
	w.fn()
}
