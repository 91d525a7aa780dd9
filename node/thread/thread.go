// Package thread tells the operating system how to schedule the calling thread relative to others.
//
// A node has one thread that clients wait on, and background threads that run for seconds, such as the one that writes a snapshot:
//
//	runtime.LockOSThread()
//	defer runtime.UnlockOSThread()
//	turns := thread.TakeTurns()
//	defer turns.End()
//	for more() {
//		work() // a few microseconds
//		turns.Next()
//	}
//
// On systems other than Linux, these scheduling hints have no effect.
package thread

import "time"

// Turns keeps a thread that works for long from holding up others.
type Turns struct {
	shortSlices bool // the thread has short time slices, so it need not yield
	lastYield   time.Time
}

// yieldEvery is how long a thread works before it yields, on systems without short time slices. On a busy machine, each yield may take
// milliseconds.
const yieldEvery = 500 * time.Microsecond

// TakeTurns begins long work. The goroutine must stay locked to its thread until End.
func TakeTurns() *Turns { return &Turns{shortSlices: ShortSlices(), lastYield: time.Now()} }

// Next lets other threads run if it is their turn.
func (t *Turns) Next() {
	if !t.shortSlices && time.Since(t.lastYield) > yieldEvery {
		Yield()
		t.lastYield = time.Now()
	}
}

// End restores the thread's usual time slices.
func (t *Turns) End() {
	if t.shortSlices {
		resetSlice()
	}
}
