package netfault

import (
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

func TestMessagesHoldAFastClock(t *testing.T) {
	const work = 4 * time.Millisecond
	for _, x := range []struct {
		name, rule string
		class      rule.Class
		isPaused   bool
		want       time.Duration // on the lab's clock, during work
	}{
		{name: "sentinel", class: rule.Sentinel, want: work},
		{name: "bus", class: rule.Bus, want: work},
		{name: "replication", class: rule.Replication, want: 20 * work},
		{name: "cut link", class: rule.Sentinel, rule: "cut s m", want: 20 * work},
		{name: "paused reader", class: rule.Sentinel, isPaused: true, want: 20 * work},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := clock.NewControlled()
				c.SetSpeed(20)
				f := NewMemory(c, 1)
				f.RegisterDialer("s", x.class)
				p := connect(t, f, "s", "m")
				if x.rule != "" {
					applyRules(t, f, x.rule)
				}
				if !x.isPaused {
					go readSlowly(p, work+time.Microsecond)
				}
				synctest.Wait()
				began := c.Now()
				send(t, p.dialed, "vote")
				time.Sleep(work)
				if got := c.Now().Sub(began); got != x.want {
					t.Errorf("%s passed while the message was handled, want %s", got, x.want)
				}
				time.Sleep(work)
				if got := c.Now().Sub(began); got != 40*work {
					t.Errorf("%s passed until after it was handled, want %s", got, 40*work)
				}
			})
		})
	}
}

func readSlowly(p connPair, work time.Duration) {
	for buf := make([]byte, 16); ; time.Sleep(work) {
		if _, err := p.accepted.Read(buf); err != nil {
			return
		}
	}
}

func TestEndsOfATCPConnectionShareTheirInboxes(t *testing.T) {
	f := New(clock.NewControlled(), 1)
	f.RegisterDialer("s", rule.Sentinel)
	p := connect(t, f, "s", "m")
	near, far := p.dialed.(*conn), p.accepted.(*conn)
	send(t, near, "vote")
	send(t, far, "yes")
	if far.inbox.unread != 4 || near.inbox.unread != 3 || len(f.unpaired) != 0 {
		t.Errorf("%d and %d bytes unread, %d ends unpaired; want 4, 3, 0", far.inbox.unread, near.inbox.unread, len(f.unpaired))
	}
	wantReceived(t, far, "vote")
	if far.inbox.unread != 0 {
		t.Errorf("%d bytes unread after reading, want 0", far.inbox.unread)
	}
}
