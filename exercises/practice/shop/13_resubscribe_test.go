package shop

import (
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
)

func TestResubscribe(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, shown := t.Context(), new(atomic.Value)
		change := func(text string, limit time.Duration, when string, before ...any) {
			t.Helper()
			tx := l.Master(t).Client().TxPipeline()
			if before != nil {
				tx.Do(ctx, before...)
			}
			tx.Set(ctx, "banner", text, 0)
			tx.Publish(ctx, "banner", text)
			_, err := tx.Exec(ctx)
			noError(t, "changing the banner", err)
			time.Sleep(limit)
			if got := shown.Load(); got != text {
				t.Fatalf("%s after a change %s, the banner shows %q, want %q", limit, when, got, text)
			}
		}
		shown.Store("")
		banner := OpenBanner(labEnv(t, l, "client-shop"))
		time.AfterFunc(time.Second, func() { banner.Follow(ctx, func(text string) { shown.Store(text) }) })
		change("Welcome", 2*time.Second, "before Follow began")
		change("Sale", 500*time.Millisecond, "on a healthy master")

		killAndReplaceMaster(t, l)
		change("New teas", 10*time.Second, "on the new master")
		change("Closed", 10*time.Second, "while its connection was down", "CLIENT", "KILL", "TYPE", "pubsub")
		change("Open", 500*time.Millisecond, "on a healthy master")
		if reads, _ := l.Master(t).Calls(ctx, "get"); reads > 10 {
			t.Fatalf("Follow has sent GET %d times to the new master, want at most 10", reads)
		}
	})
}
