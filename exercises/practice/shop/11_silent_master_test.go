package shop

import (
	"context"
	"fmt"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestSilentMaster(t *testing.T) {
	next := func(ctx context.Context, exports *Exports, want string) func() error {
		return func() error {
			got, err := exports.Next(ctx)
			if err == nil && got != want {
				return fmt.Errorf("got %q, want %q", got, want)
			}
			return err
		}
	}
	for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Pause, (*lab.Node).PowerOff} {
		withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
			ctx, exports, old := t.Context(), OpenExports(labEnv(t, l, "client-shop")), l.Master(t)
			time.AfterFunc(time.Second, func() {
				_ = takeDown(sentinelInUse(t, l)) // it is on the same host
				_ = takeDown(old)                 // its connections stay open
				if master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr()); err == nil {
					note(l, "the request april arrives at %s", master.ID())
					master.Client().RPush(ctx, "exports", "april")
				}
			})
			worksWithin(t, 61*time.Second, "Next after a failover", next(ctx, exports, "april"))
		})
	}

	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		exports, master := OpenExports(labEnv(t, l, "client-shop")), l.Master(t)
		for _, idle := range []time.Duration{longestWait(), 2100 * time.Millisecond} {
			time.AfterFunc(idle, func() {
				note(l, "the request may arrives")
				master.Client().RPush(ctx, "exports", "may")
			})
			what := fmt.Sprint("Next on a list that is empty for ", idle)
			noError(t, what, returnsWithin(t, idle+time.Second, what, next(ctx, exports, "may")))
		}

		cancelAfter(l, 100*time.Millisecond, cancel)
		err := returnsWithin(t, 31*time.Second, "with a cancelled context, Next", next(ctx, exports, ""))
		if err == nil {
			t.Fatal("ctx has ended, and Next returned neither a request nor an error")
		}
		mustDo(t, master, "RPUSH", "exports", "june")
		time.Sleep(time.Second)
		if !master.Exists("exports") {
			t.Fatal("a request is gone that came after Next had returned: does a connection still wait for one?")
		}

		master.Pause()
		for _, sentinel := range l.Sentinels() { // so that no failover ends the wait
			sentinel.Pause()
		}
		frozen, stop := context.WithCancel(t.Context())
		cancelAfter(l, 100*time.Millisecond, stop)
		_ = returnsWithin(t, 31*time.Second, "cancelled on a frozen master, Next", next(frozen, exports, ""))
	})

	sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		exports := OpenExports(sweptEnv(t, l, c))
		mustDo(t, l.Master(t), "RPUSH", "exports", "april", "may", "june")
		var got string
		err := c.Run(func(ctx context.Context) (err error) {
			got, err = exports.Next(ctx)
			return err
		})
		left := l.Master(t).Client().LRange(t.Context(), "exports", 0, -1).Val()
		isRight := got == "april" && len(left) == 2
		if len(left) < 2 || err == nil && !isRight {
			t.Fatalf("of april, may and june, Next = %q, %v, and %q are left", got, err, left)
		}
	})
}
