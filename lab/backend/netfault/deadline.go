package netfault

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
)

// deadline is a read or write deadline on a lab's clock.
type deadline struct {
	clock     clock.Clock
	hasPassed atomic.Bool
	flow      atomic.Pointer[flow] // woken when the deadline passes

	mu         sync.Mutex
	timer      clock.Timer
	generation int    // tells a timer that it was replaced
	onExpire   func() // called when the deadline passes
	onExtend   func() // called when a deadline that had passed is moved
}

func newDeadline(c clock.Clock) *deadline { return &deadline{clock: c} }

// isExpired reports whether the deadline has passed. A nil deadline never does.
func (d *deadline) isExpired() bool { return d != nil && d.hasPassed.Load() }

func isClosed(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	default:
		return false
	}
}

// setDeadlines sets deadlines of a connection, unless it is closed.
func setDeadlines(c net.Conn, closed <-chan struct{}, t time.Time, deadlines ...*deadline) error {
	if isClosed(closed) {
		return ioError("set", c, net.ErrClosed)
	}
	for _, d := range deadlines {
		d.set(onOwnClock(t))
	}
	return nil
}

func (d *deadline) set(t time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.generation++
	if d.timer != nil {
		d.timer.Stop()
		d.timer = nil
	}
	if d.hasPassed.Swap(false) && d.onExtend != nil {
		d.onExtend()
	}
	if t.IsZero() {
		return
	}
	left := t.Sub(d.clock.Now())
	if left <= 0 {
		d.expire()
		return
	}
	round := d.generation
	d.timer = d.clock.AfterFunc(left, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.generation == round {
			d.expire()
		}
	})
}

func (d *deadline) expire() {
	d.hasPassed.Store(true)
	if q := d.flow.Load(); q != nil {
		q.wake()
	}
	if d.onExpire != nil {
		d.onExpire()
	}
}

// removeCallbacks stops the calls of onExpire and onExtend, because the socket that they act on no longer follows this deadline.
func (d *deadline) removeCallbacks() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.onExpire, d.onExtend = nil, nil
}

// stop ends the timer for good.
func (d *deadline) stop() { d.set(time.Time{}) }
