package shop

import (
	"maps"
	"testing"

	"redislab/lab"
)

func TestPipeline(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, prices := t.Context(), OpenPrices(labEnv(l, "client-shop"))
		noError(t, "storing prices", l.Master(t).Client().MSet(ctx, "price:tea", 350, "price:flyer", 0).Err())

		got, err := prices.Lookup(ctx, "tea", "unicorn", "flyer")
		noError(t, "Lookup of three products, one without a price", err)
		if want := map[string]int{"tea": 350, "flyer": 0}; !maps.Equal(got, want) {
			t.Fatalf("Lookup = %v, want %v", got, want)
		}

		l.Master(t).Kill()
		if got, err := prices.Lookup(ctx, "tea"); err == nil {
			t.Fatalf("Redis is dead, but Lookup = %v without an error", got)
		}
	})
}
