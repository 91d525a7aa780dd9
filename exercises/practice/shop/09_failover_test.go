package shop

import (
	"fmt"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestFailover(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, env, count := t.Context(), labEnv(t, l, "client-shop"), 0
		conns := spyOnConnections(&env)
		visits, err := OpenVisits(ctx, env)
		noError(t, "OpenVisits", err)
		add := func(what string, master *lab.Node) {
			t.Helper()
			worksWithin(t, time.Second, what, func() error { return visits.Add(ctx) })
			count++
			got := master.Get("visits")
			if got != fmt.Sprint(count) {
				t.Fatalf("%s: the master %s has counted %s of %d visits", what, master.ID(), got, count)
			}
		}
		add("Add", l.Master(t))

		killAndReplaceMaster(t, l)
		time.Sleep(5 * time.Second)
		add("Add after a failover", l.Master(t))

		old := l.Master(t) // this one stays alive, and takes writes for some seconds more
		note(l, "an operator runs SENTINEL FAILOVER")
		worksWithin(t, time.Minute, "SENTINEL FAILOVER", func() error {
			return l.Sentinels()[0].Do(ctx, "SENTINEL", "FAILOVER", lab.MyMaster).Err()
		})
		master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
		noError(t, "waiting for the failover", err)
		time.Sleep(5 * time.Second)
		add("Add after a planned failover", master)

		conns.dials.Store(0)
		for range 20 {
			add("Add", master)
		}
		if conns.dials.Load() > 10 {
			t.Fatalf("20 calls of Add have opened %d connections", conns.dials.Load())
		}

		for _, sentinel := range l.Sentinels() {
			noError(t, "powering off "+sentinel.ID(), sentinel.PowerOff())
		}
		time.Sleep(10 * time.Second)
		add("Add on a healthy master without sentinels", master)
	})

	sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		visits, err := OpenVisits(t.Context(), sweptEnv(t, l, c))
		noError(t, "OpenVisits", err)
		mustDo(t, l.Master(t), "SET", "visits", 0)
		err = c.Run(visits.Add)
		got := l.Master(t).Get("visits")
		if got != "1" && (err == nil || got != "0") {
			t.Fatalf("one call of Add has counted %s visits, and returned %v", got, err)
		}
	})
}
