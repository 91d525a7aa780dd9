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
	stepSlice = 100 * time.Millisecond
	stepPause = time.Millisecond
)

// Controlled is a clock over wall time that can be paused, stepped and sped up. It starts with the time and the speed of the wall clock.
// It needs no goroutine of its own, and nothing is left of it when its timers have been stopped or have fired.
type Controlled struct {
	stepping sync.Mutex // one step at a time

	mu       sync.Mutex
	base     time.Time // the lab's time at the wall time since
	baseWall time.Time
	speed    float64
	paused   bool
	timers   timerHeap
	wake     *time.Timer // fires when the earliest timer is due, or nil if there is none, or the clock is paused
	seq      uint64
}

// NewControlled returns a clock that runs like the wall clock until it is controlled.
func NewControlled() *Controlled {
	now := time.Now()
	return &Controlled{base: now, baseWall: now, speed: 1}
}

// Now implements Clock.
func (c *Controlled) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now()
}

func (c *Controlled) now() time.Time {
	if c.paused {
		return c.base
	}
	return c.base.Add(time.Duration(float64(time.Since(c.baseWall)) * c.speed))
}

// rebase makes the present moment the one from which time is counted. It must be called before speed or paused changes.
func (c *Controlled) rebase() {
	c.base = c.now()
	c.baseWall = time.Now()
}

// AfterFunc implements Clock.
func (c *Controlled) AfterFunc(d time.Duration, f func()) Timer {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	t := &timer{clock: c, due: c.now().Add(d), seq: c.seq, call: f}
	heap.Push(&c.timers, t)
	c.arm()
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
	c.arm()
}

// Resume implements Control.
func (c *Controlled) Resume() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	c.paused = false
	c.arm()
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
	c.arm()
}

// Speed implements Control.
func (c *Controlled) Speed() float64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.speed
}

// Step implements Control. It takes about a hundredth of d.
func (c *Controlled) Step(d time.Duration) {
	c.stepping.Lock()
	defer c.stepping.Unlock()
	for d > 0 {
		d -= c.advanceSlice(min(d, stepSlice))
		<-time.After(stepPause)
	}
}

// advanceSlice moves the clock ahead to the next timer, but by no more than limit, and fires the timers that are due. It returns how far the
// clock has moved.
func (c *Controlled) advanceSlice(limit time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rebase()
	if len(c.timers) > 0 {
		limit = min(limit, max(c.timers[0].due.Sub(c.base), 1))
	}
	c.base = c.base.Add(limit)
	c.fire()
	c.arm()
	return limit
}

// fire calls back the timers that are due, earliest first, each in a goroutine of its own.
func (c *Controlled) fire() {
	now := c.now()
	for len(c.timers) > 0 && !c.timers[0].due.After(now) {
		t := heap.Pop(&c.timers).(*timer)
		go t.call()
	}
}

// arm sets the wall timer that wakes the clock when its earliest timer is due.
func (c *Controlled) arm() {
	if c.wake != nil {
		c.wake.Stop()
		c.wake = nil
	}
	if c.paused || len(c.timers) == 0 {
		return
	}
	left := c.timers[0].due.Sub(c.now())
	c.wake = time.AfterFunc(time.Duration(min(float64(left)/c.speed, 1<<62))+1, c.tick) // on a slow clock, a long wait can exceed the largest Duration
}

func (c *Controlled) tick() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.paused {
		c.fire()
	}
	c.arm()
}

// timer is a pending callback of a Controlled clock.
type timer struct {
	clock *Controlled
	due   time.Time
	seq   uint64
	call  func()
	index int // index in the heap; -1 when it is not in the heap
}

// Stop implements Timer.
func (t *timer) Stop() bool {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	if t.index < 0 {
		return false
	}
	first := t.index == 0
	heap.Remove(&t.clock.timers, t.index)
	if first {
		t.clock.arm()
	}
	return true
}

// timerHeap orders timers by due time, then by age.
type timerHeap []*timer

func (h timerHeap) Len() int { return len(h) }

func (h timerHeap) Less(i, j int) bool {
	if h[i].due.Equal(h[j].due) {
		return h[i].seq < h[j].seq
	}
	return h[i].due.Before(h[j].due)
}

func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *timerHeap) Push(x any) {
	t := x.(*timer)
	t.index = len(*h)
	*h = append(*h, t)
}

func (h *timerHeap) Pop() any {
	old := *h
	last := len(old) - 1
	t := old[last]
	old[last] = nil
	t.index = -1
	*h = old[:last]
	return t
}
