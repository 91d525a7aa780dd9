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
	topology := sentinelLab().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
	report := inproc.Search(t, topology, func(t *testing.T, l *lab.Lab) { // runs once for each schedule of faults
		ctx, checkout, history := t.Context(), OpenCheckout(labEnv(l, "client-shop")), check.New(t)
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
		t.Fatalf("after these faults:\n%s%s\n%s", f.Scenario, f.Output, explore.Story{Causes: f.Story.Causes}.In(say.En))
	}
	if result, reason := report.Verdict(); result != verdict.Passed {
		t.Fatal(reason)
	}
}
