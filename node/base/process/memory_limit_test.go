package process

import (
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const mb = 1 << 20

func TestFindLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	const none = math.MaxInt64
	for _, c := range []struct {
		name                     string
		chosen                   bool // GOMEMLIMIT is set
		runtime, container, want int64
	}{
		{"no limit", false, none, 0, 0},
		{"a tiny container", false, none, 16 * mb, 8 * mb},
		{"64 MB", false, none, 64 * mb, 52 * mb},
		{"128 MB", false, none, 128 * mb, 112 * mb},
		{"16 GB", false, none, 16384 * mb, 16128 * mb},
		{"GOMEMLIMIT wins", true, 900 * mb, 128 * mb, 900 * mb},
		{"GOMEMLIMIT=off", true, none, 128 * mb, 0},
		{"the program has set a limit", false, 900 * mb, 0, 900 * mb},
	} {
		debug.SetMemoryLimit(c.runtime)
		if got := findLimit(c.chosen, func() int64 { return c.container }).Bytes(); got != c.want {
			t.Errorf("%s: %d bytes, want %d", c.name, got, c.want)
		}
	}
}

func TestLimitSuitsTheHeap(t *testing.T) {
	container := func() int64 { return 0 }
	for _, c := range []struct {
		name       string
		limit      Limit
		live, want int64 // in MB, with 4 MB of overhead
	}{
		{"garbage gets half of what is free", Limit{container, 112 * mb}, 40, 78},
		{"all of GOMEMLIMIT is used", Limit{nil, 112 * mb}, 40, 112},
		{"a small heap over the limit", Limit{nil, 8 * mb}, 10, 17},
		{"a heap near the limit", Limit{container, 520 * mb}, 512, 565},
		{"a heap over the limit", Limit{nil, 112 * mb}, 512, 565},
	} {
		if got := c.limit.forLiveHeap(c.live*mb, 4*mb); got != c.want*mb {
			t.Errorf("%s: %.2f MB, want %d", c.name, float64(got)/mb, c.want)
		}
	}
}

// TestLimitIsEnforced changes the container's limit under a running process, and then holds more than the limit allows.
func TestLimitIsEnforced(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	var container atomic.Int64
	limit, ticks := findLimit(false, container.Load), make(chan time.Time)
	ctx, stop := context.WithCancel(t.Context())
	var keeper sync.WaitGroup
	keeper.Go(func() { limit.enforce(ctx, ticks) })
	defer keeper.Wait()
	defer stop()

	runtime.GC()
	container.Store(32 * mb)
	ticks <- time.Time{}
	ticks <- time.Time{} // the first one has been acted on
	if got := debug.SetMemoryLimit(-1); got > 20*mb {
		t.Fatalf("in a container of 32 MB the limit is %d MB, want at most 20", got/mb)
	}

	data := make([]byte, 64*mb)
	for deadline := time.Now().Add(time.Minute); debug.SetMemoryLimit(-1) < 68*mb; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("the limit stays below the live heap")
		}
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	garbage := make(chan []byte, 1)
	for range 1024 {
		garbage <- make([]byte, 64<<10)
		<-garbage
	}
	runtime.ReadMemStats(&after)
	if n := after.NumGC - before.NumGC; n == 0 || n > 64 {
		t.Errorf("%d collections for 64 MB of garbage, want about one for every 4 MB", n)
	}
	runtime.KeepAlive(data)
}
