package shop

import (
	"context"
	"maps"
	"testing"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestPipeline(t *testing.T) {
	want := map[string]int{"tea": 350, "flyer": 0, "coupon": -50}
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, prices, master := t.Context(), OpenPrices(labEnv(t, l, "client-shop")), l.Master(t)
		mustDo(t, master, "MSET", "price:tea", 350, "price:flyer", 0, "price:coupon", -50)

		got, err := prices.Lookup(ctx, "tea", "unicorn", "flyer", "coupon", "tea")
		noError(t, "Lookup of four products, one without a price", err)
		if !maps.Equal(got, want) {
			t.Fatalf("Lookup = %v, want %v", got, want)
		}
		for _, skus := range [][]string{{"unicorn", "dragon"}, nil} {
			got, err = prices.Lookup(ctx, skus...)
			if len(got) > 0 || err != nil {
				t.Fatalf("Lookup(%q) = %v, %v; want no prices and no error", skus, got, err)
			}
		}

		for _, price := range []string{"n/a", "", "3.50"} {
			note(l, "the test sets the cup's price to %q", price)
			mustDo(t, master, "SET", "price:cup", price)
			got, err = prices.Lookup(ctx, "unicorn", "cup", "tea")
			if err == nil {
				t.Fatalf("the price %q isn't an integer, but Lookup = %v without an error", price, got)
			}
		}

		_ = l.Answer("master", lab.Answer{Key: "price:tea", Error: "ERR out of order"}) // real Redis lacks this fault
		got, err = prices.Lookup(ctx, "unicorn", "tea")
		if err == nil && got["tea"] != 350 {
			t.Fatalf("Redis has refused to read the price of tea, but Lookup = %v without an error", got)
		}

		master.Kill()
		got, err = prices.Lookup(ctx, "tea")
		if err == nil {
			t.Fatalf("Redis is dead, but Lookup = %v without an error", got)
		}
	})

	sweepLab(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		prices := OpenPrices(sweptEnv(t, l, c))
		mustDo(t, l.Master(t), "SET", "price:tea", 350)
		_ = c.Run(func(ctx context.Context) error {
			got, err := prices.Lookup(ctx, "unicorn", "tea")
			if err == nil && !maps.Equal(got, map[string]int{"tea": 350}) {
				t.Fatalf("Lookup = %v without an error, want only tea at 350", got)
			}
			return err
		})
	})
}
