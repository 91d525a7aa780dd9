package shop

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestWaitConnection(t *testing.T) {
	place := func(ctx context.Context, t *testing.T, l *lab.Lab, orders *Orders, id string) error {
		t.Helper()
		err := returnsWithin(t, 2*time.Second, "Place", func() error { return orders.Place(ctx, id) })
		for _, replica := range l.Nodes()[1:] {
			if err == nil && !replica.Exists("order:"+id) {
				t.Fatalf("Place confirmed order %s, but the replica %s doesn't have it", id, replica.ID())
			}
		}
		return err
	}
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		awaitBothReplicas(t, l)
		ctx, shared := t.Context(), busySharedClient(t, labEnv(t, l, "client-shop"))
		orders := NewOrders(shared)
		noError(t, "Place with healthy replicas", orders.Place(ctx, "1"))

		time.Sleep(2 * time.Second) // the replicas acknowledge everything so far
		l.Cut("node-1", "node-3")
		for range 5 {
			_ = place(ctx, t, l, orders, "9")
			time.Sleep(100 * time.Millisecond)
			pool := shared.PoolStats()
			isBlocked := strings.Contains(l.Master(t).Client().ClientList(ctx).Val(), "flags=b")
			if isBlocked || pool.IdleConns < pool.TotalConns {
				t.Fatal("Place has returned, but a connection is still in use")
			}
		}
		l.Heal()
		noError(t, "waiting for the replicas", l.WaitReady(ctx))

		l.Delay("node-1", "node-2", 350*time.Millisecond)
		noError(t, "Place with a replica that takes 700ms", place(ctx, t, l, orders, "10"))
		noError(t, "Place for the second time", place(ctx, t, l, orders, "9"))

		refuseWrites(t, l, l.Master(t))
		_ = place(ctx, t, l, orders, "11")
		time.Sleep(3 * time.Second)
		pool := shared.PoolStats()
		if pool.IdleConns < pool.TotalConns {
			t.Fatal("Redis has refused an order, and its connection is still in use")
		}
	})

	sweepLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		orders := NewOrders(busySharedClient(t, sweptEnv(t, l, c)))
		l.Delay("node-1", "node-2", 200*time.Millisecond)
		_ = c.Run(func(ctx context.Context) error { return place(ctx, t, l, orders, "1") })
	})
}

// busySharedClient returns a client whose pool has several connections, and uses them in turn.
func busySharedClient(t *testing.T, env Env) *redis.Client {
	shared := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, PoolSize: 4, PoolFIFO: true})
	env.CloseAtExit(shared)
	for range 3 {
		conn := shared.Conn()
		defer func() { _ = conn.Close() }()
		noError(t, "connecting", conn.Ping(t.Context()).Err())
	}
	return shared
}
