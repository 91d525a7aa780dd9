package netfault

import (
	"net"
	"sync"
	"time"

	"redislab/lab/clock"
)

// deadline is a read or write deadline on a lab's clock.
type deadline struct {
	clock clock.Clock

	mu         sync.Mutex
	timer      clock.Timer
	expiredCh  chan struct{} // closed when the deadline has passed
	generation int           // tells a timer that it was replaced
	onExpire   func()        // called when the deadline passes
	onExtend   func()        // called when a deadline that had passed is moved
}

func newDeadline(c clock.Clock) *deadline {
	return &deadline{clock: c, expiredCh: make(chan struct{})}
}

// expiredChan returns a channel that is closed once the deadline has passed.
func (d *deadline) expiredChan() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.expiredCh
}

func (d *deadline) isExpired() bool { return isClosed(d.expiredChan()) }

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
		d.set(t)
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
	if isClosed(d.expiredCh) {
		d.expiredCh = make(chan struct{})
		if d.onExtend != nil {
			d.onExtend()
		}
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
	close(d.expiredCh)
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
