// Package thread tells the operating system how to schedule the calling thread relative to others.
//
// A node has one thread that clients wait on, and background threads that run for seconds, such as the one that writes a snapshot:
//
//	runtime.LockOSThread()
//	defer runtime.UnlockOSThread()
//	turns := thread.NewYielder()
//	defer turns.End()
//	for more() {
//		work() // a few microseconds
//		turns.MaybeYield()
//	}
//
// On systems other than Linux, these scheduling hints have no effect.
//
// The manual doesn't show this package's names, so it promises nothing.
package thread

import "time"

// Yielder keeps a thread that works for long from holding up others.
type Yielder struct {
	hasShortSlices bool // the thread has short time slices, so it need not yield
	lastYieldAt    time.Time
}

// yieldInterval is how long a thread works before it yields, on systems without short time slices. On a busy machine, each yield may take
// milliseconds.
const yieldInterval = 500 * time.Microsecond

// NewYielder begins long work. The goroutine must stay locked to its thread until End.
func NewYielder() *Yielder {
	return &Yielder{hasShortSlices: RequestShortSlices(), lastYieldAt: time.Now()}
}

// MaybeYield lets other threads run if it is their turn.
func (t *Yielder) MaybeYield() {
	if !t.hasShortSlices && time.Since(t.lastYieldAt) > yieldInterval {
		Yield()
		t.lastYieldAt = time.Now()
	}
}

// End restores the thread's usual time slices.
func (t *Yielder) End() {
	if t.hasShortSlices {
		resetTimeSlice()
	}
}
