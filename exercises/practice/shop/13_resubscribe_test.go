package shop

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
)

func TestResubscribe(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, env, shown, latest := t.Context(), labEnv(t, l, "client-shop"), new(atomic.Value), new(atomic.Value)
		edit := func(text string, before ...any) error {
			latest.Store(text)
			tx := l.Master(t).Client().TxPipeline()
			if before != nil {
				tx.Do(ctx, before...)
			}
			tx.Set(ctx, "banner", text, 0)
			tx.Publish(ctx, "banner", text)
			_, err := tx.Exec(ctx)
			return err
		}
		change := func(text string, limit time.Duration, when string, before ...any) {
			t.Helper()
			noError(t, "changing the banner", edit(text, before...))
			time.Sleep(limit)
			if got, want := shown.Load(), latest.Load(); got != want {
				t.Fatalf("%s after a change %s, the banner shows %q, want %q", limit, when, got, want)
			}
		}
		var isRushed atomic.Bool
		beforeSubscribe(&env, func() {
			if isRushed.Load() {
				_ = edit(latest.Load().(string) + "!")
			}
		})
		shown.Store("")
		banner := OpenBanner(env)
		time.AfterFunc(time.Second, func() { banner.Follow(ctx, func(text string) { shown.Store(text) }) })
		change("Welcome", 2*time.Second, "before Follow began")
		change("Sale", 500*time.Millisecond, "on a healthy master")

		killAndReplaceMaster(t, l)
		change("New teas", 10*time.Second, "on the new master")
		change("Closed", 10*time.Second, "while its connection was down", "CLIENT", "KILL", "TYPE", "pubsub")
		change("Open", 500*time.Millisecond, "on a healthy master")
		isRushed.Store(true)
		change("Closing", 10*time.Second, "just before its SUBSCRIBE", "CLIENT", "KILL", "TYPE", "pubsub")
		if reads, _ := l.Master(t).Calls(ctx, "get"); reads > 12 {
			t.Fatalf("Follow has sent GET %d times to the new master, want at most 12", reads)
		}
	})
}

// beforeSubscribe makes the shop's connections call f before they subscribe to the banner.
func beforeSubscribe(env *Env, f func()) {
	dial := env.Dialer
	env.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return subscribingConn{conn, f}, nil
	}
}

type subscribingConn struct {
	net.Conn
	before func()
}

func (c subscribingConn) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("subscribe\r\n$6\r\nbanner")) {
		c.before()
	}
	return c.Conn.Write(p)
}
