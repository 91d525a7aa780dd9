package shop

import (
	"maps"
	"testing"

	"redislab/lab"
)

func TestPipeline(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, prices := t.Context(), OpenPrices(labEnv(t, l, "client-shop"))
		noError(t, "storing prices", l.Master(t).Client().MSet(ctx, "price:tea", 350, "price:flyer", 0).Err())

		got, err := prices.Lookup(ctx, "tea", "unicorn", "flyer")
		noError(t, "Lookup of three products, one without a price", err)
		if want := map[string]int{"tea": 350, "flyer": 0}; !maps.Equal(got, want) {
			t.Fatalf("Lookup = %v, want %v", got, want)
		}

		noError(t, "storing a bad price", l.Master(t).Client().Set(ctx, "price:cup", "n/a", 0).Err())
		if got, err := prices.Lookup(ctx, "unicorn", "cup"); err == nil {
			t.Fatalf("the price of cup isn't a number, but Lookup = %v without an error", got)
		}

		_ = l.Answer("master", lab.Answer{Key: "price:tea", Error: "ERR out of order"}) // real Redis lacks this fault
		if got, err := prices.Lookup(ctx, "unicorn", "tea"); err == nil && got["tea"] != 350 {
			t.Fatalf("Redis has refused to read the price of tea, but Lookup = %v without an error", got)
		}

		l.Master(t).Kill()
		if got, err := prices.Lookup(ctx, "tea"); err == nil {
			t.Fatalf("Redis is dead, but Lookup = %v without an error", got)
		}
	})
}
