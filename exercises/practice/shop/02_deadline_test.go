package shop

import (
	"context"
	"fmt"
	"testing"
	"time"

	"redislab/lab"
)

func TestDeadline(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		env, master := labEnv(t, l, "client-shop"), l.Master(t)
		conns := spyOnConnections(&env)
		shelf := OpenShelf(env)
		ask := func(timeout time.Duration) (left int, err error) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			err = returnsWithin(t, timeout, fmt.Sprint("Left with a deadline of ", timeout), func() error {
				left, err = shelf.Left(ctx, "tea")
				return err
			})
			return left, err
		}
		mustDo(t, master, "SET", "stock:tea", 7)
		left, err := shelf.Left(t.Context(), "tea")
		if left != 7 || err != nil {
			t.Fatalf("without a deadline, Left = %d, %v; want 7", left, err)
		}

		master.Pause() // the first call has a connection, and the others need a new one
		for _, timeout := range []time.Duration{500 * time.Millisecond, 20 * time.Millisecond, 7 * time.Second} {
			left, err = ask(timeout)
			if err == nil {
				t.Fatalf("Redis is frozen, but Left = %d without an error", left)
			}
			time.Sleep(100 * time.Millisecond)
			if conns.reading.Load() > 0 {
				t.Fatal("Left has returned, but its connection still waits for a reply")
			}
		}
		master.Resume()
		_, err = ask(time.Second)
		noError(t, "Left after Redis has woken up", err)

		note(l, "another instance sells one tea")
		mustDo(t, master, "DECR", "stock:tea")
		master.Pause()
		time.AfterFunc(3800*time.Millisecond, func() { master.Resume() })
		left, err = ask(4 * time.Second)
		if left != 6 || err != nil {
			t.Fatalf("with a reply just before the deadline, Left = %d, %v; want 6", left, err)
		}

		l.Delay("client-shop", "master", 1900*time.Millisecond)
		_, err = ask(time.Minute)
		noError(t, "Left with a deadline of a minute, while a round trip takes 3.8s", err)
		_, err = shelf.Left(t.Context(), "tea")
		noError(t, "Left without a deadline, while a round trip takes 3.8s", err)

		l.Heal()
		l.Delay("client-shop", "master", 150*time.Millisecond)
		for _, timeout := range []time.Duration{400 * time.Millisecond, 700 * time.Millisecond, time.Second} {
			shelf = OpenShelf(env) // its handshake takes several round trips
			_, _ = ask(timeout)
			time.Sleep(50 * time.Millisecond)
			if conns.reading.Load() > 0 {
				t.Fatal("Left has returned during a slow handshake, but its connection still waits for a reply")
			}
		}
	})
}
