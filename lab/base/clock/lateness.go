package clock

import "time"

// Lateness returns by how much a wait of d on c, begun at the given wall time, has outlasted the wall time that it should take. That includes
// the time that a fast clock loses when the machine can't keep up. It leaves out all time before c was last paused, resumed, stepped or given
// a speed, and returns 0 while c is paused.
func Lateness(c Clock, began time.Time, d time.Duration) time.Duration {
	waited := time.Since(began)
	if c, ok := c.(*Controlled); ok {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.paused {
			return 0
		}
		waited, d = min(waited, time.Since(c.controlledAt)), time.Duration(float64(d)/c.speed)
	}
	return max(0, waited-d)
}
