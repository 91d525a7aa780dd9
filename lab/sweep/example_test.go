package sweep_test

import (
	"context"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/sweep"
)

// A sweep runs inside a test. This one passes, because a retry of SET does no harm. With DECRBY it would fail: after a
// lost reply, go-redis sends the command again.
func Example() {
	_ = func(t *testing.T) { // func TestRedeem(t *testing.T)
		inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
			rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
			l.Adopt(rdb)
			if err := rdb.Set(t.Context(), "points", 100, 0).Err(); err != nil {
				t.Fatal(err)
			}

			err := c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "points", 70, 0).Err() })

			if points := l.Master(t).Get("points"); err == nil && points != "70" {
				t.Errorf("points = %q after a success, want 70", points)
			}
		}, sweep.WithExpiryAndCancel())
	}
}
