package shop

import (
	"fmt"
	"os"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

func TestSearch(t *testing.T) {
	if os.Getenv("REDISLAB_BACKEND") == "redis" {
		t.Skip("the fault search runs only on the lab's own server")
	}
	if t.Run("faults", searchForFaults) {
		t.Run("retry", retryOnAnotherInstance)
	}
}

// The search has one instance of the shop, so it can't find this.
func retryOnAnotherInstance(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		l.Cut("node-1", "*", lab.ReplicationLink)
		for _, instance := range []string{"client-a", "client-b"} {
			buy := func() error { return OpenCheckout(labEnv(t, l, instance)).Buy(t.Context(), "7") }
			if returnsWithin(t, time.Minute, "Buy", buy) == nil {
				t.Fatalf("%s has confirmed sale 7, but no replica has it: a failover would lose it", instance)
			}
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
