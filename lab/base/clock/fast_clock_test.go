package clock

import (
	"testing"
	"testing/synctest"
	"time"
)

func wantAbout(t *testing.T, what string, got, want time.Duration) {
	t.Helper()
	if (got - want).Abs() > time.Microsecond {
		t.Errorf("%s: got %s, want %s", what, got, want)
	}
}

func TestFastClockFiresInTurn(t *testing.T) {
	withControlledClock(t, func(t *testing.T, c *Controlled, began time.Time) {
		c.SetSpeed(20)
		seen := make(chan time.Duration, 3)
		c.AfterFunc(time.Second, func() {
			time.Sleep(5 * time.Millisecond)
			seen <- c.Now().Sub(began)
			message := c.Hold()
			time.AfterFunc(15*time.Millisecond, func() {
				seen <- c.Now().Sub(began)
				message.Release()
			})
		})
		c.AfterFunc(1010*time.Millisecond, func() { seen <- -c.Now().Sub(began) })
		wantAbout(t, "after 5 ms of a callback's work", <-seen, 1005*time.Millisecond)
		wantAbout(t, "when its message arrives, 15 ms later", <-seen, 1010*time.Millisecond)
		wantAbout(t, "the next callback, negated", <-seen, -1010*time.Millisecond)
	})
}

func TestFastClockMakesUpForShortDelaysOnly(t *testing.T) {
	for _, x := range []struct{ delay, lost time.Duration }{{maxLag / 2, 0}, {20 * time.Millisecond, 180 * time.Millisecond}} {
		withControlledClock(t, func(t *testing.T, c *Controlled, began time.Time) {
			c.SetSpeed(20)
			c.AfterFunc(0, func() {
				time.Sleep(x.delay)
				c.Now()
			})
			time.Sleep(time.Second)
			wantAbout(t, "time lost by a delay of "+x.delay.String(), 20*time.Second-c.Now().Sub(began), x.lost)
		})
	}
}

func TestFastClockDoesNotJumpAfterAStall(t *testing.T) {
	withControlledClock(t, func(t *testing.T, c *Controlled, began time.Time) {
		c.SetSpeed(20)
		fired := make(chan time.Duration)
		c.AfterFunc(100*time.Millisecond, func() { fired <- c.Now().Sub(began) })
		c.wakeTimer.Reset(200 * time.Millisecond) // as if the process did not run
		time.Sleep(199 * time.Millisecond)
		wantAbout(t, "before the late timer fires", c.Now().Sub(began), 100*time.Millisecond)
		wantAbout(t, "in its callback", <-fired, 100*time.Millisecond)
		synctest.Wait()
		wantAbout(t, "after it", c.Now().Sub(began), 100*time.Millisecond+20*maxLag)
	})
}

func TestFastClockGivesUpOnStuckWork(t *testing.T) {
	withControlledClock(t, func(t *testing.T, c *Controlled, began time.Time) {
		c.SetSpeed(20)
		wall, stuck := time.Now(), c.Hold()
		c.AfterFunc(0, func() { <-t.Context().Done() })
		done := make(chan struct{})
		c.AfterFunc(time.Millisecond, func() { close(done) })
		<-done
		wantAbout(t, "the wait for a lost hold and a blocked callback", time.Since(wall), 2*maxHold)

		synctest.Wait()
		defer c.Hold().Release()
		stuck.Release() // too late to count
		before := c.Now()
		time.Sleep(time.Millisecond)
		wantAbout(t, "a millisecond of new work", c.Now().Sub(before), time.Millisecond)
	})
}

func TestHoldsDelayNeitherSpeedOneNorSteps(t *testing.T) {
	withControlledClock(t, func(t *testing.T, c *Controlled, began time.Time) {
		c.SetSpeed(20)
		defer c.Hold().Release()
		c.Step(50 * time.Millisecond)
		wantAbout(t, "a step and its rest", c.Now().Sub(began), 50*time.Millisecond)
		c.SetSpeed(1)
		wall := time.Now()
		if err := c.Sleep(t.Context(), time.Millisecond); err != nil {
			t.Fatal(err)
		}
		wantAbout(t, "a millisecond at speed 1", time.Since(wall), time.Millisecond)
	})
}
