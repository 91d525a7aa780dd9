package overload_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/runtime/overload"
	"redislab/lab/internal/tests/testkit"
)

type lateClock struct{ clock.Wall }

func (c lateClock) Sleep(ctx context.Context, d time.Duration) error {
	return c.Wall.Sleep(ctx, d+30*time.Millisecond)
}

func TestLateTimersExtendTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m overload.Meter
		go m.WatchClock(t.Context(), lateClock{}, func() float64 { return 1 })
		time.Sleep(time.Second)
		testkit.Match(t, "Longest", m.Longest(), "30ms")
		testkit.Match(t, "Extend", m.Extend(time.Second), "1.24s")
	})
}

func TestStallCountsAtOnceAndExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m overload.Meter
		answered := make(chan struct{})
		go m.WatchNetwork(t.Context(), func(context.Context) { <-answered })
		time.Sleep(2500 * time.Millisecond) // the first ping leaves after 500 ms
		testkit.Match(t, "Longest during the stall", m.Longest(), "2s")
		close(answered)
		time.Sleep(9 * time.Second)
		testkit.Match(t, "Extend after 9 s", m.Extend(0), "5s")
		time.Sleep(2 * time.Second)
		testkit.Match(t, "Extend after 11 s", m.Extend(0), "0s")
		m.Restart()
		testkit.Match(t, "Longest after Restart", m.Longest(), "0s")
	})
}
