package shop

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestRetry(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, master := t.Context(), l.Master(t)
		presetBalance(t, l, "ann", "1000")
		charge := func(orderID string, want string) {
			t.Helper()
			worksWithin(t, 10*time.Second, "Charge", func() error {
				return OpenWallet(labEnv(t, l, "client-shop")).Charge(ctx, orderID, "ann", 100)
			})
			got := master.Get("balance:ann")
			if got != want {
				t.Fatalf("after charging 100 for %s, the balance is %s, want %s", orderID, got, want)
			}
		}
		charge("order-1", "900")

		l.Answer("master", lab.Answer{Key: "*", Cut: true, Times: 1}) // Redis runs a command, but its reply is lost
		charge("order-2", "800")
		l.Heal()
		ageKeys(t, l, 24*time.Hour-time.Minute)
		charge("order-1", "800") // the caller didn't hear of the success

		presetBalance(t, l, "ann", "n/a")
		err := OpenWallet(labEnv(t, l, "client-shop")).Charge(ctx, "order-3", "ann", 100)
		if err == nil {
			t.Fatal("the balance isn't a number, but Charge returned nil")
		}
		presetBalance(t, l, "ann", "50")
		charge("order-3", "-50")
		ageKeys(t, l, 24*time.Hour-time.Minute)
		charge("order-3", "-50") // each order has its own day

		presetBalance(t, l, "ann", "0100") // a number for Go and Lua, but not for DECRBY
		if OpenWallet(labEnv(t, l, "client-shop")).Charge(ctx, "order-4", "ann", 100) != nil {
			presetBalance(t, l, "ann", "100")
		}
		charge("order-4", "0")

		presetBalance(t, l, "bob", "0")
		confirmed := atOnce(t, l, 40, func(env Env, i int) error {
			return OpenWallet(env).Charge(ctx, fmt.Sprint("bulk-", i), "bob", 1)
		})
		balance, _ := strconv.Atoi(master.Get("balance:bob"))
		if -balance < confirmed || -balance > 40 {
			t.Fatalf("of 40 simultaneous orders, %d returned nil and %d are charged", confirmed, -balance)
		}
	})

	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		master := l.Master(t)
		if !isOnRealRedis() { // simulated time begins at midnight, and passes fastest without a node
			master.Kill()
			time.Sleep(24*time.Hour - time.Second)
			noError(t, "restarting", master.Restart(t.Context()))
		}
		presetBalance(t, l, "ann", "1000")
		for range 2 {
			noError(t, "Charge", OpenWallet(labEnv(t, l, "client-shop")).Charge(t.Context(), "order-1", "ann", 100))
			time.Sleep(2 * time.Second)
		}
		if master.Get("balance:ann") != "900" {
			t.Fatal("a call that was repeated after midnight has charged its order again")
		}
	})

	for _, rivalsOrder := range []string{"order-1", "order-2"} {
		sweepLab(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
			wallet, other, master := OpenWallet(sweptEnv(t, l, c)), OpenWallet(labEnv(t, l, "client-b")), l.Master(t)
			presetBalance(t, l, "ann", "1000")
			charge := func(ctx context.Context, w *Wallet, orderID string) error {
				err := w.Charge(ctx, orderID, "ann", 100)
				if err == nil && master.Get("balance:ann") == "1000" {
					t.Fatal("Charge returned nil, but nothing is charged")
				}
				return err
			}
			c.Rival(func(ctx context.Context) { _ = charge(ctx, other, rivalsOrder) })
			_ = c.Run(func(ctx context.Context) error { return charge(ctx, wallet, "order-1") })

			for _, id := range []string{"order-1", "order-2"} {
				worksWithin(t, 5*time.Minute, "a later Charge", func() error { return charge(t.Context(), other, id) })
			}
			got := master.Get("balance:ann")
			if got != "800" {
				t.Fatalf("two orders of 100 have left %s of 1000, want 800", got)
			}
		})
	}
}

func presetBalance(t *testing.T, l *lab.Lab, user, balance string) {
	t.Helper()
	note(l, "the test sets %s's balance to %s", user, balance)
	mustDo(t, l.Master(t), "SET", "balance:"+user, balance)
}
