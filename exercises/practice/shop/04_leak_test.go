package shop

import (
	"context"
	"fmt"
	"testing"
	"time"

	"redislab/lab"
)

func TestLeak(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		env, admin := labEnv(t, l, "client-shop"), l.Master(t).Client()
		conns := spyOnConnections(&env)
		payments := OpenPayments(env)
		await := func(orderID string, timeout time.Duration) (message string, err error) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			t.Cleanup(cancel) // the caller's context lives on
			return payments.Await(ctx, orderID)
		}
		soon := func(story string, command ...any) {
			time.AfterFunc(150*time.Millisecond, func() {
				note(l, "%s", story)
				admin.Do(t.Context(), command...)
			})
		}
		paid := func(orderID string) error {
			soon("the payment for "+orderID+" is published", "PUBLISH", "paid:"+orderID, "visa for "+orderID)
			got, err := await(orderID, time.Minute)
			if got != "visa for "+orderID || err != nil {
				return fmt.Errorf("got %q, %v; want the message for %s", got, err, orderID)
			}
			return nil
		}
		unpaid := func(orderID string) error {
			got, err := await(orderID, 400*time.Millisecond)
			if err == nil {
				return fmt.Errorf("got %q without an error, but nobody has paid %s", got, orderID)
			}
			return nil
		}
		repeat := func(kind string, limit time.Duration, call func(orderID string) error) {
			t.Helper()
			for i := range 8 {
				once := func() error { return call(fmt.Sprint(kind, "-", i)) }
				noError(t, "Await", returnsWithin(t, limit, "Await ("+kind+")", once))
			}
			open, channels := conns.open.Load(), len(admin.PubSubChannels(t.Context(), "*").Val())
			if open > 5 || channels > 5 {
				t.Fatalf("8 %s calls have left %d connections open, and %d subscriptions", kind, open, channels)
			}
		}
		repeat("paid", 400*time.Millisecond, paid)
		repeat("unpaid", 400*time.Millisecond, unpaid)

		results := make(chan error, 4)
		go func() {
			_, _ = await("a", 50*time.Millisecond) // gives up while the others still wait
			results <- unpaid("c")
		}()
		for _, orderID := range []string{"a", "a", "b"} {
			go func() { results <- paid(orderID) }()
		}
		for range cap(results) {
			err := returnsWithin(t, time.Second, "Await", func() error { return <-results })
			noError(t, "Await beside other calls", err)
		}

		repeat("disconnected", 400*time.Millisecond, func(orderID string) error {
			soon("Redis closes the subscriber's connection", "CLIENT", "KILL", "TYPE", "pubsub")
			return unpaid(orderID)
		})
		repeat("cancelled", 1100*time.Millisecond, func(orderID string) error {
			ctx, cancel := context.WithCancel(t.Context()) // like that of an HTTP request
			cancelAfter(l, 100*time.Millisecond, cancel)
			got, err := payments.Await(ctx, orderID)
			if err == nil {
				return fmt.Errorf("got %q without an error, but the call was cancelled", got)
			}
			return nil
		})
		l.Master(t).Pause()
		frozen := func() error { return unpaid("d") }
		noError(t, "Await", returnsWithin(t, 400*time.Millisecond, "on a frozen node, Await", frozen))
	}) // the lab fails a test that leaves a goroutine behind
}
