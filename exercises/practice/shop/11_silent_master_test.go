package shop

import (
	"fmt"
	"testing"
	"time"

	"redislab/lab"
)

func TestSilentMaster(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, exports, old := t.Context(), OpenExports(labEnv(t, l, "client-shop")), l.Master(t)
		next := func(want string) error {
			got, err := exports.Next(ctx)
			if err == nil && got != want {
				return fmt.Errorf("got %q, want %q", got, want)
			}
			return err
		}
		time.AfterFunc(70*time.Second, func() { old.Client().RPush(ctx, "exports", "march") })
		first := func() error { return next("march") }
		noError(t, "Next on a list that is empty for 70s", returnsWithin(t, 75*time.Second, "Next", first))

		time.AfterFunc(time.Second, func() {
			for _, sentinel := range l.Sentinels() { // the sentinel that would tell the shop of the failover crashes
				if listeners, _ := sentinel.Do(ctx, "CLIENT", "LIST", "TYPE", "pubsub").Text(); listeners != "" {
					sentinel.Kill()
					break
				}
			}
			old.Pause() // the master freezes, and its connections stay open
			if master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr()); err == nil {
				master.Client().RPush(ctx, "exports", "april")
			}
		})
		worksWithin(t, time.Minute, "Next after a failover", func() error { return next("april") })
	})
}
