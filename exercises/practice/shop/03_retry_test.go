package shop

import (
	"testing"
	"time"

	"redislab/lab"
)

func TestRetry(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, admin := t.Context(), l.Master(t).Client()
		noError(t, "storing the balance", admin.Set(ctx, "balance:ann", 1000, 0).Err())
		charge := func(orderID string, want string) {
			t.Helper()
			worksWithin(t, 10*time.Second, "Charge", func() error {
				return OpenWallet(labEnv(t, l, "client-shop")).Charge(ctx, orderID, "ann", 100)
			})
			l.Heal()
			if got := admin.Get(ctx, "balance:ann").Val(); got != want {
				t.Fatalf("after charging 100 for %s, the balance is %s, want %s", orderID, got, want)
			}
		}
		charge("order-1", "900")

		l.Answer("master", lab.Answer{Key: "*", Cut: true, Times: 1}) // Redis runs a command, but its reply is lost
		charge("order-2", "800")
		l.Answer("master", lab.Answer{To: "exec", Cut: true, Times: 1})
		charge("order-3", "700")
		_ = l.Answer("master", lab.Answer{Key: "balance:*", Cut: true, Times: 1}) // real Redis lacks this fault
		charge("order-4", "600")
		charge("order-4", "600") // the caller didn't hear of the success
	})
}
