// Package clock provides the time in a lab, and timers that follow it.
//
// Everything in a lab that waits takes a Clock, so that the same code runs on
// wall time, inside a testing/synctest bubble (where package time itself is
// simulated and [Wall] follows it), or on a [Controlled] clock that a learner
// pauses, steps and speeds up:
//
//	c := clock.NewControlled()
//	c.Pause()
//	c.AfterFunc(10*time.Second, func() { fmt.Println("ten lab seconds later") })
//	c.Step(10 * time.Second)
//
// The manual doesn't show this package's names, so it promises nothing.
package clock

import (
	"context"
	"time"
)

// Timer is a pending callback.
type Timer interface {
	// Stop cancels the callback. It returns false if the callback has already been started or cancelled.
	Stop() bool
}

// Clock is the time a lab runs on.
type Clock interface {
	Now() time.Time
	// AfterFunc calls f in another goroutine once d has passed on this clock. f may block.
	AfterFunc(d time.Duration, f func()) Timer
	// Sleep waits until d has passed on this clock. If ctx ends first, Sleep returns its error.
	Sleep(ctx context.Context, d time.Duration) error
}

// Control is a clock that can be paused, stepped and sped up.
type Control interface {
	Clock
	Pause()
	Resume()
	// Step lets d pass, quickly, whether the clock is paused or not.
	Step(d time.Duration)
	// SetSpeed sets how many lab seconds pass in a wall second. It keeps x between MinSpeed and MaxSpeed.
	SetSpeed(x float64)
	Speed() float64
	Paused() bool
}

// Wall is the time of package time: the machine's, or the bubble's inside testing/synctest.
type Wall struct{}

// Now implements Clock.
func (Wall) Now() time.Time { return time.Now() }

// AfterFunc implements Clock.
func (Wall) AfterFunc(d time.Duration, f func()) Timer { return time.AfterFunc(d, f) }

// Sleep implements Clock.
func (w Wall) Sleep(ctx context.Context, d time.Duration) error { return sleep(ctx, w, d) }

// ContextErr is ctx.Err, but it also knows of a deadline that has only just passed. A connection that has the same deadline may time out a
// moment before ctx ends.
func ContextErr(ctx context.Context) error {
	if end, ok := ctx.Deadline(); ok && !time.Now().Before(end) {
		<-ctx.Done()
	}
	return ctx.Err()
}

func sleep(ctx context.Context, c Clock, d time.Duration) error {
	if err := ctx.Err(); err != nil || d <= 0 {
		return err
	}
	done := make(chan struct{})
	t := c.AfterFunc(d, func() { close(done) })
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		t.Stop()
		return ctx.Err()
	}
}
