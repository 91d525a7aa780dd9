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
		shelf := OpenShelf(labEnv(t, l, "client-shop"))
		ask := func(stock int, timeout time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			left, err := shelf.Left(ctx, "tea")
			if err == nil && left != stock {
				return fmt.Errorf("got %d, want %d", left, stock)
			}
			return err
		}
		noError(t, "storing the stock", l.Master(t).Client().Set(t.Context(), "stock:tea", 7, 0).Err())
		noError(t, "Left", ask(7, 10*time.Second))

		noError(t, "selling one", l.Master(t).Client().Decr(t.Context(), "stock:tea").Err())
		l.Delay("client-shop", "master", time.Second)
		noError(t, "Left with a deadline of 10s, while a round trip takes 2s", ask(6, 10*time.Second))
		l.Heal()

		l.Master(t).Pause()
		impatient := func() error { return ask(6, 500*time.Millisecond) }
		if returnsWithin(t, 1500*time.Millisecond, "Left with a deadline of 500ms", impatient) == nil {
			t.Fatal("Redis is frozen, but Left returned no error")
		}
	})
}
