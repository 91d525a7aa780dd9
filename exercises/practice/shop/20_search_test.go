package shop

import (
	"context"
	"fmt"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/sweep"
	"redislab/lab/verdict"
)

func TestSearch(t *testing.T) {
	if !isOnRealRedis() && !t.Run("faults", searchForFaults) {
		return
	}

	// The search has one instance of the shop, so it can't find what follows.
	for _, replica := range []string{"node-2", "node-3"} {
		withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
			awaitBothReplicas(t, l)
			a, b := OpenCheckout(labEnv(t, l, "client-a")), OpenCheckout(labEnv(t, l, "client-b"))
			noError(t, "Buy", b.Buy(t.Context(), "6"))
			l.Cut("node-1", replica, lab.ReplicationLink)
			for _, checkout := range []*Checkout{a, b, a} {
				err := returnsWithin(t, time.Minute, "Buy", func() error { return checkout.Buy(t.Context(), "7") })
				if err == nil {
					t.Fatalf("Buy has confirmed sale 7, but a failover to %s would lose acknowledged writes", replica)
				}
			}
			if atOnce(t, l, 5, func(env Env, _ int) error { return OpenCheckout(env).Buy(t.Context(), "8") }) > 0 {
				t.Fatalf("one of five simultaneous calls has confirmed sale 8, which %s doesn't have", replica)
			}
		})
	}

	sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		checkout, other := OpenCheckout(sweptEnv(t, l, c)), OpenCheckout(labEnv(t, l, "client-b"))
		mustDo(t, l.Master(t), "SET", "teapots", 5)
		c.Rival(func(ctx context.Context) { _ = other.Buy(ctx, "7") })
		_ = c.Run(func(ctx context.Context) error { return checkout.Buy(ctx, "7") })
		worksWithin(t, 30*time.Second, "Buy after the repair", func() error { return other.Buy(t.Context(), "7") })
		left := l.Master(t).Get("teapots")
		if left != "4" {
			t.Fatalf("one sale has left %s of 5 teapots", left)
		}
	})
}

func searchForFaults(t *testing.T) {
	topology := sentinelLab().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
	report := inproc.Search(t, topology, func(t *testing.T, l *lab.Lab) { // runs once for each schedule of faults
		ctx, checkout, history := t.Context(), OpenCheckout(labEnv(t, l, "client-shop")), check.New(t)
		for id, end := 0, time.Now().Add(8*time.Second); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
			if checkout.Buy(ctx, fmt.Sprint(id)) == nil {
				history.Acked(fmt.Sprint(id))
				id++
			}
		}
		l.Settle(t) // repairs everything
		history.RecoversWithin(30*time.Second, func() error { return checkout.Buy(ctx, "last") })

		master := l.Master(t)
		history.NoneLost(func(id string) (bool, error) { return master.Exists("sale:" + id), nil })
		sales := len(master.Client().Keys(ctx, "sale:*").Val())
		if taken := master.Get("teapots"); taken != fmt.Sprint(-sales) {
			t.Errorf("Redis has %d sales, but the teapots have changed by %s", sales, taken)
		}
	}, explore.Schedules(40), explore.Seed(1))

	if f := report.Failure; f != nil {
		causes := explore.Story{Causes: f.Story.Causes}.In(say.En)
		t.Fatalf("%s\nafter these faults:\n%s%s", f.Output, f.Scenario, causes)
	}
	if result, reason := report.Verdict(); result != verdict.Passed {
		t.Fatal(reason)
	}
}
