package host

import (
	"fmt"
	"runtime/debug"
)

// A panic anywhere in a node ends that node, not the process. Every goroutine and timer of the node, and every call from outside, defers
// Guard. If the panicking goroutine held the lock, the node ends before the lock is released, so nobody sees half-finished work.
//
// Go's runtime cannot recover from fatal errors, so these still end the process: concurrent map writes without the lock, stack overflow,
// and running out of memory.

// handledPanic is the panic value of a goroutine whose panic has already ended the node.
type handledPanic struct{ cause any }

// RecoverPanic must be deferred by every goroutine that enters the node. It ends the node if that goroutine panics.
func (h *Host) RecoverPanic() {
	panicValue := recover()
	if _, ended := panicValue.(handledPanic); ended || panicValue == nil {
		return
	}
	if !h.holdsLock() {
		h.lock()
	}
	h.Crash(panicValue)
	h.unlock()
}

// Crash ends the node because of a panic. It must be called inside, by a deferred function, so that the stack can still be reported.
func (h *Host) Crash(panicValue any) {
	if h.ended {
		h.Warnf("A panic after the node's end: %v\n%s", panicValue, debug.Stack())
		return
	}
	if h.hooks.Crashed != nil {
		h.callIgnoringPanic(func() { h.hooks.Crashed(panicValue) })
	}
	h.End(fmt.Errorf("crashed: %v", panicValue))
}

// Unwind ends the node after a panic and releases the lock, for callers that recovered the panic themselves. It then panics again, so that
// the goroutine unwinds up to its RecoverPanic.
func (h *Host) Unwind(panicValue any) {
	h.Crash(panicValue)
	h.unlock()
	panic(handledPanic{panicValue})
}

// callIgnoringPanic calls a hook of a node that is ending. A panic in the hook is only logged: there is nothing left to end.
func (h *Host) callIgnoringPanic(f func()) {
	defer func() {
		if panicValue := recover(); panicValue != nil {
			h.Warnf("A panic at the node's end: %v\n%s", panicValue, debug.Stack())
		}
	}()
	f()
}

// lock, tryLock and unlock are the only functions that may use mu: they also record its owner, for holdsLock.
func (h *Host) lock() {
	h.mu.Lock()
	h.lockOwner.Store(goroutineID())
}

func (h *Host) tryLock() bool {
	if !h.mu.TryLock() {
		return false
	}
	h.lockOwner.Store(goroutineID())
	return true
}

func (h *Host) unlock() {
	h.lockOwner.Store(0)
	h.mu.Unlock()
}

// holdsLock reports whether the calling goroutine has the lock.
func (h *Host) holdsLock() bool { return h.lockOwner.Load() == goroutineID() }
