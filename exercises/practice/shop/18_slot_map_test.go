package shop

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
)

func TestSlotMap(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, env, dials := t.Context(), labEnv(t, l, "client-shop"), new(atomic.Int64)
		dial := env.Dialer
		env.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
			dials.Add(1)
			return dial(ctx, network, addr)
		}
		ratings := OpenRatings(env)
		for range 100 {
			noError(t, "Rate", ratings.Rate(ctx, "tea", 3))
		}
		if dials.Load() > 50 {
			t.Fatalf("100 calls of Rate opened %d connections", dials.Load())
		}

		old := l.MasterOf(t, "stars:tea")
		old.Kill()
		master, err := l.WaitMasterOf(ctx, "stars:tea", old)
		noError(t, "waiting for the election", err)

		worksWithin(t, 5*time.Second, "Rate after the election", func() error { return ratings.Rate(ctx, "tea", 5) })
		master.Check(t, "stars:tea", "5")
	})
}
