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
		killAndReplaceMaster(t, l) // so that only the sentinels know the master
		master := l.Master(t)

		for _, survivor := range slices.Backward(l.Sentinels()) {
			noError(t, "storing a setting", master.Client().HSet(ctx, "settings", "motto", survivor.ID()).Err())
			for _, sentinel := range l.Sentinels() {
				if sentinel == survivor {
					noError(t, "starting "+sentinel.ID(), sentinel.Repair(ctx))
				} else if sentinel.State() == lab.StateUp {
					sentinel.Kill()
				}
			}

			settings := OpenSettings(labEnv(t, l, "client-shop")) // a new instance of the shop starts
			worksWithin(t, 10*time.Second, "starting while only "+survivor.ID()+" is up", func() error {
				got, err := settings.Get(ctx, "motto")
				if err == nil && got != survivor.ID() {
					return fmt.Errorf("got %q, want %q", got, survivor.ID())
				}
				return err
			})
		}
	})
}
