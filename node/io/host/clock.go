package host

import (
	"context"
	"time"
)

// Clock gives a node the time. AfterFunc calls f on its own goroutine.
type Clock interface {
	Now() time.Time
	AfterFunc(d time.Duration, f func()) ClockTimer
}

// ClockTimer is a call that AfterFunc has scheduled. Stop cancels it and reports whether f will not run any more.
type ClockTimer interface{ Stop() bool }

// SystemClock is the wall clock.
type SystemClock struct{}

// Now implements Clock.
func (SystemClock) Now() time.Time { return time.Now() }

// AfterFunc implements Clock.
func (SystemClock) AfterFunc(d time.Duration, f func()) ClockTimer { return time.AfterFunc(d, f) }

// Now returns the time on the node's clock.
func (h *Host) Now() time.Time { return h.clock.Now() }

// Since returns the time since t, which must come from Now. With the system's clock it is cheaper than another Now.
func (h *Host) Since(t time.Time) time.Duration {
	if h.usesSystemClock {
		return time.Since(t)
	}
	return h.clock.Now().Sub(t)
}

// Timer runs a function inside at a later time. All of its methods must be called inside too.
type Timer struct {
	h     *Host
	clock ClockTimer
}

// AfterFunc runs fn inside after d, unless the timer is stopped before or the node ends. It is called inside.
func (h *Host) AfterFunc(d time.Duration, fn func()) *Timer { return h.armTimer(d, h.Enter, fn) }

func (h *Host) armTimer(d time.Duration, enter func() bool, fn func()) *Timer {
	t := &Timer{h: h}
	if h.ended {
		return t
	}
	h.timers[t] = true
	t.clock = h.clock.AfterFunc(d, func() {
		defer h.RecoverPanic()
		if !enter() {
			return
		}
		if h.timers[t] { // not stopped while it waited
			delete(h.timers, t)
			fn()
		}
		h.Leave()
	})
	return t
}

// Stop keeps the function from running. It does nothing if t is nil or the function has already run.
func (t *Timer) Stop() {
	if t != nil && t.h.timers[t] {
		delete(t.h.timers, t)
		t.clock.Stop()
	}
}

// Every runs fn inside again and again until the node ends. It calls period before each round, so the interval may change.
func (h *Host) Every(period func() time.Duration, fn func()) {
	sleeper, ok := h.clock.(Sleeper)
	if !ok {
		h.AfterFunc(period(), func() {
			fn()
			h.Every(period, fn)
		})
		return
	}
	go func(d time.Duration) {
		defer h.RecoverPanic()
		for sleeper.Sleep(d); h.Enter(); sleeper.Sleep(d) {
			fn()
			d = period()
			h.Leave()
		}
	}(period())
}

// Sleeper is a Clock of simulated time, in which a sleep costs much less than a timer. The sleeps of Every may outlast the node by one period.
type Sleeper interface{ Sleep(d time.Duration) }

// WithTimeout returns a context that ends after d on the node's clock, or with the node.
func (h *Host) WithTimeout(d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(h.ctx)
	timer := h.clock.AfterFunc(d, cancel)
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}

// Wait blocks for d on the node's clock, or until stop is closed or the node ends. It must be called outside.
func (h *Host) Wait(d time.Duration, stop <-chan struct{}) {
	ctx, cancel := h.WithTimeout(d)
	defer cancel()
	select {
	case <-ctx.Done():
	case <-stop:
	}
}
