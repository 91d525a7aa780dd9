package shop

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestSentinelDown(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx := t.Context()
		expect := func(what string, open func() *Settings) {
			t.Helper()
			var settings *Settings
			worksWithin(t, 10*time.Second, what, func() error {
				if settings == nil {
					settings = open()
				}
				got, err := settings.Get(ctx, "motto")
				if err == nil && got != "new" {
					return fmt.Errorf("got %q, but the master has \"new\"", got)
				}
				return err
			})
		}
		start := func() *Settings { return OpenSettings(labEnv(t, l, "client-shop")) }
		mustDo(t, l.Master(t), "HSET", "settings", "motto", "old")
		running := start()
		_, err := running.Get(ctx, "motto")
		noError(t, "Get", err)

		killAndReplaceMaster(t, l)  // so that only the sentinels know the master
		time.Sleep(3 * time.Second) // all of them have heard of it
		master := l.Master(t)
		l.Cut(master.ID(), "*", lab.ReplicationLink)
		note(l, "the test sets the motto to new, on %s", master.ID())
		mustDo(t, master, "HSET", "settings", "motto", "new")
		expect("Get after a failover", func() *Settings { return running })

		var idle []*Settings // started while all sentinels were up
		for range 2 * len(l.Sentinels()) {
			idle = append(idle, start())
		}
		previous := start()
		for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Kill, (*lab.Node).Pause} {
			for _, survivor := range slices.Backward(l.Sentinels()) {
				for _, sentinel := range l.Sentinels() {
					noError(t, "repairing "+sentinel.ID(), sentinel.Repair(ctx))
					if sentinel != survivor {
						noError(t, "taking down "+sentinel.ID(), takeDown(sentinel))
					}
				}
				expect("starting while only "+survivor.ID()+" is up", start)
				expect("the first Get while only "+survivor.ID()+" is up", func() *Settings { return idle[0] })
				expect("the first Get since another sentinel was the only one", func() *Settings { return previous })
				idle, previous = idle[1:], start()
			}
		}
	})

	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, settings, old := t.Context(), OpenSettings(labEnv(t, l, "client-shop")), l.Master(t)
		_, _ = settings.Get(ctx, "motto")
		if !isOnRealRedis() {
			time.Sleep(31 * time.Minute)
			note(l, "the shop's connections have been idle for so long that go-redis replaces them")
		}
		noError(t, "powering off a host", errors.Join(sentinelInUse(t, l).PowerOff(), old.PowerOff()))
		master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
		noError(t, "waiting for the failover", err)
		mustDo(t, master, "HSET", "settings", "motto", "new")
		get := func() error {
			_, err := settings.Get(ctx, "motto")
			return err
		}
		worksWithin(t, 10*time.Second, "Get after a failover, with a sentinel out of reach,", get)

		for _, sentinel := range l.Sentinels() {
			if sentinel.State() == lab.StateUp {
				sentinel.Kill()
			}
		}
		time.Sleep(10 * time.Second)
		worksWithin(t, time.Second, "Get on a healthy master without sentinels", get)
	})
}
