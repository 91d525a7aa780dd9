package transport

import (
	"testing"
	"time"
)

func TestBusyPoller(t *testing.T) {
	var e busyPoller
	looks := func(rounds int, found bool) (times int) {
		for range rounds {
			looked := false
			e.poll(func() bool { looked = true; return found })
			if looked {
				times++
			}
			e.recordSleep(0)
		}
		return times
	}
	if e.poll(func() bool { return true }) {
		t.Error("looks before any sleep was short")
	}
	e.recordSleep(0)
	if got := looks(100, true); got != 100 {
		t.Errorf("looks %d times in 100 rounds that are worth it, want 100", got)
	}
	if got := looks(1000, false); got > 1000/maxSkippedRounds+10 {
		t.Errorf("looks %d times in 1000 rounds in vain, want at most %v", got, 1000/maxSkippedRounds+10)
	}
	if got := looks(maxSkippedRounds+100, true); got < 100 {
		t.Errorf("looks %d times once it is worth it again, want at least 100", got)
	}
	e.recordRequests(1, 7)
	e.recordRequests(1, 7)
	if got := looks(100, true); got != 0 {
		t.Errorf("looks %d times for a client that is alone, want 0", got)
	}
	e.recordRequests(1, 8)
	if got := looks(100, true); got != 100 {
		t.Errorf("looks %d times in 100 rounds when clients take turns, want 100", got)
	}
	e.recordSleep(time.Second)
	if e.poll(func() bool { return true }) {
		t.Error("looks after a long sleep")
	}
}
