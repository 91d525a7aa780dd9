package shop

import (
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
		mustDo(t, master, "HSET", "settings", "motto", "new")
		expect("Get after a failover", func() *Settings { return running })

		for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Kill, (*lab.Node).Pause} {
			for _, survivor := range slices.Backward(l.Sentinels()) {
				for _, sentinel := range l.Sentinels() {
					noError(t, "repairing "+sentinel.ID(), sentinel.Repair(ctx))
					if sentinel != survivor {
						noError(t, "taking down "+sentinel.ID(), takeDown(sentinel))
					}
				}
				expect("starting while only "+survivor.ID()+" is up", start)
			}
		}
	})
}
