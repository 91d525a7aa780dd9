package process

import (
	"testing"
	"time"
)

// Without the machine's memory, Lua scripts would have no memory limit.
func TestTotalMemoryIsKnown(t *testing.T) {
	if got := TotalMemory(); got < 64<<20 {
		t.Errorf("TotalMemory() = %d, want at least 64 MB", got)
	}
}

func TestTimesGrowWithWork(t *testing.T) {
	_, before := Times()
	deadline := time.Now().Add(10 * time.Second)
	for time.Now().Before(deadline) {
		_, user := Times()
		if user > before {
			return
		}
	}
	t.Errorf("user time is still %v after a busy loop, want more", before)
}
