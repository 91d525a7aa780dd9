package script

import "time"

// A simulated clock stands still while a script runs, so an endless script would never become busy. Its steps count as
// time instead: at first about as in Redis, then more and more, so that it costs little to simulate for minutes.
const (
	freeSteps       = 10_000_000 // far more than any machine does between two ticks of a real clock
	workSlice       = 10 * time.Millisecond
	firstSliceSteps = 1_000_000
	minSliceSteps   = 1_000
	sliceShrinkage  = 50 // each slice has a fiftieth fewer steps than the one before
)

// workMeter turns the steps of one script into time while the clock stands still.
type workMeter struct {
	dueAt      uint // the count of steps at which the next slice is over
	sliceSteps uint
	spent      time.Duration // in all slices
}

// restart records that the script has begun, or that the clock has moved by itself.
func (m *workMeter) restart(steps uint) {
	*m = workMeter{dueAt: steps + freeSteps, sliceSteps: firstSliceSteps}
}

func (m *workMeter) isDue(steps uint) bool { return int(steps-m.dueAt) >= 0 }

func (m *workMeter) endSlice(steps uint) {
	m.spent += workSlice
	m.dueAt = steps + m.sliceSteps
	m.sliceSteps = max(minSliceSteps, m.sliceSteps-m.sliceSteps/sliceShrinkage)
}

// SimulatedWork returns how much time the running script's work stands for, on a clock that stands still meanwhile.
// [Host.Busy] should let that time pass. On a real clock, it is 0.
func (e *Engine) SimulatedWork() time.Duration { return e.guard.work.spent }
