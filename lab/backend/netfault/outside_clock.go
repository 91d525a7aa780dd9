package netfault

import (
	"syscall"
	"time"
)

// onOwnClock returns a deadline on the caller's clock, which is decades behind in simulated time.
//
// A client may take its deadlines from a clock that a goroutine outside of simulated time keeps, as go-redis 9.17.0
// does. They would never pass. Such a clock lags a little, so the timeout is rounded up, and runs repeat.
func onOwnClock(deadline time.Time) time.Time {
	const (
		day  = 24 * time.Hour
		tick = 100 * time.Millisecond
	)
	if deadline.IsZero() || time.Until(deadline) < 365*day {
		return deadline
	}
	timeout := deadline.Sub(machineTime())
	if timeout.Abs() > day {
		return deadline
	}
	return time.Now().Add(max(0, timeout).Truncate(tick) + tick)
}

// machineTime is time.Now, but ignores simulated time.
func machineTime() time.Time {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now)                              // it fails only for a bad pointer
	return time.UnixMicro(int64(now.Sec)*1e6 + int64(now.Usec)) // the fields have other types on other systems
}
