package libraries

import (
	"context"
	"testing"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"redislab/lab"
)

// newRedigo returns a function that sends a command through a pool.
func newRedigo(t *testing.T, l *lab.Lab, name string) func(ctx context.Context, command string, args ...any) (any, error) {
	pool := &redigo.Pool{MaxIdle: 2, MaxActive: 2, Wait: true, DialContext: func(ctx context.Context) (redigo.Conn, error) {
		return redigo.DialContext(ctx, "tcp", l.Nodes()[0].Addr(), redigo.DialContextFunc(l.Dialer(name)), redigo.DialReadTimeout(3*time.Second))
	}}
	t.Cleanup(func() { pool.Close() })
	return func(ctx context.Context, command string, args ...any) (any, error) {
		c, err := pool.GetContext(ctx)
		if err != nil {
			return nil, err
		}
		defer c.Close()
		return redigo.DoContext(c, ctx, command, args...)
	}
}

func redigoOrders(t *testing.T, l *lab.Lab) {
	do := newRedigo(t, l, "client-a")
	placeOrders(t, l, store{
		put: func(ctx context.Context, key string, _ int) error {
			_, err := do(ctx, "SET", key, "tea")
			return err
		},
		has: func(ctx context.Context, key string) (bool, error) { return redigo.Bool(do(ctx, "EXISTS", key)) },
	})
}

func TestRedigo(t *testing.T) { survives(t, singleTopology(), redigoOrders) }
