package inproc_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

// TestPoolNoticesARestart has go-redis throw away the connections that ended with the node, as it does on TCP. Without that, a client that has
// been used by several goroutines would return an error for each of these connections.
func TestPoolNoticesARestart(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, n := t.Context(), l.Master(t)
		c := n.Client(func(o *redis.Options) { o.MinIdleConns = 0 })
		var used []*redis.Conn
		for range 5 {
			conn := c.Conn()
			if err := conn.Ping(ctx).Err(); err != nil {
				t.Fatal(err)
			}
			used = append(used, conn)
		}
		for _, conn := range used {
			conn.Close() // back into the pool
		}
		if err := n.Restart(ctx); err != nil {
			t.Fatal(err)
		}
		if err := c.Ping(ctx).Err(); err != nil {
			t.Errorf("after the restart: %v", err)
		}
	})
}
