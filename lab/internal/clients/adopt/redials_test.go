package adopt

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStormIsSlowedDownAndReported(t *testing.T) {
	for pause, wantSlowed := range map[time.Duration]int{0: 10, minPause: 0} {
		synctest.Test(t, func(t *testing.T) {
			var clients Clients
			slowed := 0
			for range maxFastRedials + 10 {
				delay := clients.RedialDelay(false)
				if delay == stormDelay {
					slowed++
				}
				time.Sleep(delay + pause)
			}
			if reported := clients.Softenings.Count(SlowedRedials); slowed != wantSlowed || reported != wantSlowed {
				t.Errorf("with a pause of %s: %d dials slowed, %d reported; want %d", pause, slowed, reported, wantSlowed)
			}
		})
	}
}
