package clock

import (
	"container/heap"
	"runtime"
	"time"
)

// A faster clock doesn't make the machine faster. At speed 20, the millisecond by which a wall timer may be late is 20 ms in the lab, and
// so is a millisecond that a message takes. That is enough for three sentinels to vote for themselves before they hear of each other.
// This file keeps such delays out of the lab's time. Both limits are in wall time.
const (
	maxHold = 25 * time.Millisecond // how long the clock waits for work, which may belong to a paused node
	maxLag  = 10 * time.Millisecond // how much of a delay the clock makes up for; the rest is lost
)

// work is a period in which there are holds without a break.
type work struct {
	id        uint64
	holds     int
	began     time.Time
	beganWall time.Time
}

// Hold is work under way, such as a timer's callback or a message that has not been handled yet. While there is some, a clock that is faster
// than 1 runs at speed 1 and stops at its next timer. It ignores work that has taken 25 ms of wall time. The zero Hold holds nothing.
type Hold struct {
	clock  *Controlled
	workID uint64
}

// Hold tells the clock of work under way. It has no effect at speed 1 or less, nor on Step.
func (c *Controlled) Hold() Hold {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isFast() {
		return Hold{}
	}
	return c.hold(c.wallTime())
}

func (c *Controlled) hold(wall time.Time) Hold {
	if !c.isHeld(wall) {
		c.work = work{id: c.work.id + 1, began: c.fastNow(wall), beganWall: wall}
	}
	c.work.holds++
	return Hold{c, c.work.id}
}

// Release says that the work is done. Call it once.
func (h Hold) Release() {
	if h.clock == nil {
		return
	}
	h.clock.mu.Lock()
	defer h.clock.mu.Unlock()
	if h.release() {
		h.clock.armWakeTimer()
	}
}

// release reports whether h was the last hold.
func (h Hold) release() bool {
	w := &h.clock.work
	if w.id != h.workID {
		return false
	}
	w.holds--
	return w.holds == 0
}

func (c *Controlled) isFast() bool { return c.speed > 1 && !c.paused }

func (c *Controlled) isHeld(wall time.Time) bool {
	return c.isFast() && c.work.holds > 0 && wall.Sub(c.work.beganWall) < maxHold
}

// fastNow returns the time above speed 1: the nominal time, as far as timers and work allow.
func (c *Controlled) fastNow(wall time.Time) time.Time {
	nominal := c.nominalTime(wall)
	now := nominal
	if len(c.timers) > 0 {
		now = earlier(now, c.timers[0].dueAt)
	}
	if c.isHeld(wall) {
		now = earlier(now, c.work.began.Add(wall.Sub(c.work.beganWall)))
	}
	if now.After(c.latest) {
		c.latest = now
	}
	if limit := c.latest.Add(time.Duration(float64(maxLag) * c.speed)); nominal.After(limit) {
		c.baseTime, c.baseWallTime = limit, wall
	}
	return c.latest
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// fireInTurn runs the earliest timer's callback if it is due and no work is under way, and reports whether it did. It unlocks the clock
// meanwhile. If the callback blocks, the wake timer continues on another goroutine.
func (c *Controlled) fireInTurn() bool {
	wall := c.wallTime()
	if len(c.timers) == 0 || c.isHeld(wall) || c.timers[0].dueAt.After(c.fastNow(wall)) {
		return false
	}
	defer c.hold(wall).release()
	t := heap.Pop(&c.timers).(*timer)
	c.armWakeTimer()
	c.mu.Unlock()
	defer c.mu.Lock()
	t.callback()
	runtime.Gosched() // goroutines that the callback has woken come first: they send its messages, which take holds of their own
	return true
}
