package shop

import (
	"testing"
	"time"

	"redislab/lab"
)

func TestFailover(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx := t.Context()
		visits, err := OpenVisits(ctx, labEnv(t, l, "client-shop"))
		noError(t, "OpenVisits", err)
		add := func() error { return visits.Add(ctx) }
		noError(t, "Add", add())

		old := killAndReplaceMaster(t, l)
		worksWithin(t, 10*time.Second, "Add after a failover", add)
		noError(t, "restarting the old master", old.Restart(ctx))

		old = killAndReplaceMaster(t, l)
		noError(t, "restarting the old master", old.Restart(ctx))
		noError(t, "waiting for it to become a replica", l.WaitReady(ctx))
		worksWithin(t, 10*time.Second, "Add after the old master has returned as a replica", add)

		if master := l.Master(t); master.Get("visits") != "3" {
			t.Fatalf("Add has worked 3 times, but the master %s has counted %s", master.ID(), master.Get("visits"))
		}
	})
}
