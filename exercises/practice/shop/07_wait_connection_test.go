package shop

import (
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

func TestWaitConnection(t *testing.T) {
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		ctx, env := t.Context(), labEnv(t, l, "client-shop")
		shared := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, PoolSize: 4, PoolFIFO: true})
		env.CloseAtExit(shared)
		conns := []*redis.Conn{shared.Conn(), shared.Conn(), shared.Conn()} // fill the pool, as a busy shop does
		for _, conn := range conns {
			noError(t, "connecting", conn.Ping(ctx).Err())
		}
		for _, conn := range conns {
			noError(t, "returning a connection", conn.Close())
		}
		orders := NewOrders(shared)

		for i := range 5 {
			noError(t, "Place with healthy replicas", orders.Place(ctx, fmt.Sprint(i)))
		}

		time.Sleep(2 * time.Second) // the replicas acknowledge everything so far
		l.Cut("node-1", "node-3")
		if returnsWithin(t, 3*time.Second, "Place", func() error { return orders.Place(ctx, "9") }) == nil {
			t.Fatal("Place confirmed order 9, but the replica node-3 is cut off and doesn't have it")
		}
		if !l.MustNode("node-3").Exists("order:4") {
			t.Fatal("Place confirmed order 4, but the replica node-3 has no key order:4")
		}
	})
}
