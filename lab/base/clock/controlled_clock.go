package clock

import (
	"container/heap"
	"context"
	"sync"
	"time"
)

// The limits of SetSpeed. It replaces any other speed by the nearer limit.
const (
	MinSpeed = 0.01
	MaxSpeed = 100
)

// A step lets time pass in slices, with a rest after each. So whatever the callbacks start (messages between nodes, further callbacks)
// happens at about the same lab time as it would without a step.
const (
	maxStepSlice       = 100 * time.Millisecond
	pauseBetweenSlices = time.Millisecond
)

// Controlled is a clock over wall time that can be paused, stepped and sped up. It starts with the time and the speed of the wall clock.
// It needs no goroutine of its own, and nothing is left of it when its timers have been stopped or have fired.
//
// Above speed 1 it shortens only the waits, so that things happen in the same order as at speed 1. It never passes a timer that has not
// fired, and fires a timer only when the work of the one before is done: see [Hold]. If the machine can't keep up, the clock runs slower.
type Controlled struct {
	stepMu sync.Mutex // one step at a time

	mu           sync.Mutex
	baseTime     time.Time // the lab's time at baseWallTime
	baseWallTime time.Time
	speed        float64
	paused       bool
	timers       timerHeap
	wakeTimer    *time.Timer // fires when the earliest timer may fire; nil until the first one is set
	timerSeq     uint64
	latest       time.Time // the latest time that the clock has told above speed 1
	work         work
	controlledAt time.Time // the wall time at which it was last paused, resumed, stepped or given a speed
}

// NewControlled returns a clock that runs like the wall clock until it is controlled.
func NewControlled() *Controlled {
	now := time.Now()
	return &Controlled{baseTime: now, baseWallTime: now, controlledAt: now, speed: 1}
}

// Now implements Clock.
func (c *Controlled) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now()
}

func (c *Controlled) now() time.Time {
	if c.paused {
		return c.baseTime
	}
	if c.speed > 1 {
		return c.fastNow(c.wallTime())
	}
	return c.nominalTime(c.wallTime())
}

// wallTime is time.Now at half the cost: it reads only the monotonic clock.
func (c *Controlled) wallTime() time.Time { return c.baseWallTime.Add(time.Since(c.baseWallTime)) }

// nominalTime returns the time that follows from the speed alone.
func (c *Controlled) nominalTime(wall time.Time) time.Time {
	return c.baseTime.Add(time.Duration(float64(wall.Sub(c.baseWallTime)) * c.speed))
}

// rebase makes the present moment the one from which time is counted. It must be called before speed or paused changes.
func (c *Controlled) rebase() {
	c.controlledAt = time.Now()
	c.baseTime = c.now()
	c.baseWallTime, c.latest = time.Now(), c.baseTime
}

// AfterFunc implements Clock.
func (c *Controlled) AfterFunc(d time.Duration, f func()) Timer {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timerSeq++
	t := &timer{clock: c, dueAt: c.now().Add(d), seq: c.timerSeq, callback: f}
	heap.Push(&c.timers, t)
	if t.heapIndex == 0 {
		c.armWakeTimer()
	}
	return t
}

// Sleep implements Clock.
func (c *Controlled) Sleep(ctx context.Context, d time.Duration) error { return sleep(ctx, c, d) }

// Pause implements Control.
func (c *Controlled) Pause() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	c.paused = true
	c.armWakeTimer()
}

// Resume implements Control.
func (c *Controlled) Resume() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	c.paused = false
	c.armWakeTimer()
}

// Paused implements Control.
func (c *Controlled) Paused() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.paused
}

// SetSpeed implements Control.
func (c *Controlled) SetSpeed(x float64) {
	if !(x >= MinSpeed) { // NaN too
		x = MinSpeed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	c.speed = min(x, MaxSpeed)
	c.armWakeTimer()
}

// Speed implements Control.
func (c *Controlled) Speed() float64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.speed
}

// Step implements Control. It takes about a hundredth of d.
func (c *Controlled) Step(d time.Duration) {
	c.stepMu.Lock()
	defer c.stepMu.Unlock()
	for d > 0 {
		d -= c.advanceSlice(min(d, maxStepSlice))
		<-time.After(pauseBetweenSlices)
	}
}

// advanceSlice moves the clock ahead to the next timer, but by no more than limit, and fires the timers that are due. It returns how far the
// clock has moved.
func (c *Controlled) advanceSlice(limit time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	if len(c.timers) > 0 {
		limit = min(limit, max(c.timers[0].dueAt.Sub(c.baseTime), 1))
	}
	c.baseTime = c.baseTime.Add(limit)
	c.latest = c.baseTime
	c.fireDueTimers()
	c.armWakeTimer()
	return limit
}

// fireDueTimers calls back the timers that are due, earliest first, each in a goroutine of its own.
func (c *Controlled) fireDueTimers() {
	now := c.now()
	for len(c.timers) > 0 && !c.timers[0].dueAt.After(now) {
		t := heap.Pop(&c.timers).(*timer)
		go t.callback()
	}
}

// armWakeTimer sets the wall timer that wakes the clock when its earliest timer is due, or when it has waited long enough for work.
func (c *Controlled) armWakeTimer() {
	if c.paused || len(c.timers) == 0 {
		if c.wakeTimer != nil {
			c.wakeTimer.Stop()
		}
		return
	}
	wall := c.wallTime()
	left := c.timers[0].dueAt.Sub(c.nominalTime(wall))
	wait := time.Duration(min(float64(left)/c.speed, 1<<62)) + 1 // on a slow clock, a long wait can exceed the largest Duration
	if c.isHeld(wall) {
		wait = maxHold - wall.Sub(c.work.beganWall)
	}
	if c.wakeTimer == nil {
		c.wakeTimer = time.AfterFunc(wait, c.onWake)
		return
	}
	c.wakeTimer.Reset(wait)
}

func (c *Controlled) onWake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.isFast() && c.fireInTurn() {
	}
	if !c.paused && !c.isFast() {
		c.fireDueTimers()
	}
	c.armWakeTimer()
}

// timer is a pending callback of a Controlled clock.
type timer struct {
	clock     *Controlled
	dueAt     time.Time
	seq       uint64
	callback  func()
	heapIndex int // index in the heap; -1 when it is not in the heap
}

// Stop implements Timer.
func (t *timer) Stop() bool {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	if t.heapIndex < 0 {
		return false
	}
	first := t.heapIndex == 0
	heap.Remove(&t.clock.timers, t.heapIndex)
	if first {
		t.clock.armWakeTimer()
	}
	return true
}

// timerHeap orders timers by due time, then by age.
type timerHeap []*timer

func (h timerHeap) Len() int { return len(h) }

func (h timerHeap) Less(i, j int) bool {
	if h[i].dueAt.Equal(h[j].dueAt) {
		return h[i].seq < h[j].seq
	}
	return h[i].dueAt.Before(h[j].dueAt)
}

func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

func (h *timerHeap) Push(x any) {
	t := x.(*timer)
	t.heapIndex = len(*h)
	*h = append(*h, t)
}

func (h *timerHeap) Pop() any {
	old := *h
	last := len(old) - 1
	t := old[last]
	old[last] = nil
	t.heapIndex = -1
	*h = old[:last]
	return t
}
