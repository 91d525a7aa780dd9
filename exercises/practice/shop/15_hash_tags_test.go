package shop

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestHashTags(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, a, b := t.Context(), OpenCarts(labEnv(t, l, "client-a")), OpenCarts(labEnv(t, l, "client-b"))
		expect := func(when, user string, want ...string) {
			t.Helper()
			cart, order, err := b.Show(ctx, user)
			if len(cart) > 0 || !slices.Equal(order, want) || err != nil {
				t.Fatalf("%s, Show = %q, %q, %v; want an empty cart and the order %q", when, cart, order, err, want)
			}
		}
		buy := func(user string, skus ...string) {
			t.Helper()
			for _, sku := range skus {
				noError(t, "Add", a.Add(ctx, user, sku))
			}
			noError(t, "Checkout", a.Checkout(ctx, user))
			expect("after Checkout", user, skus...)
		}
		for i := range 60 {
			buy(fmt.Sprint("user-", i, "-de"), "tea")
		}
		slots := map[int]bool{}
		for _, n := range l.Nodes() {
			for _, key := range n.Keys() {
				slots[lab.SlotOf(key)] = true
			}
		}
		if len(slots) < 50 {
			t.Fatalf("the keys of 60 customers use %d of the cluster's slots, want at least 50", len(slots))
		}

		buy("x", "pot")
		buy("x", "tea", "tea", "cup")
		buy("X", "pot") // another customer
		if a.Checkout(ctx, "x") == nil {
			t.Fatal("Checkout of an empty cart returned nil")
		}
		expect("after Checkout of an empty cart", "x", "tea", "tea", "cup")
	})

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		carts, other := OpenCarts(sweptEnv(t, l, c)), OpenCarts(labEnv(t, l, "client-b"))
		noError(t, "Add", carts.Add(t.Context(), "ann", "tea"))
		added := map[string]error{"tea": nil}
		var rivalErr error
		c.Rival(func(ctx context.Context) { rivalErr = other.Add(ctx, "ann", "pot") })
		checkoutErr := c.Run(func(ctx context.Context) error {
			added["cup"] = carts.Add(ctx, "ann", "cup")
			return carts.Checkout(ctx, "ann")
		})
		added["pot"] = rivalErr

		cart, order, err := other.Show(t.Context(), "ann")
		noError(t, "Show", err)
		for sku, err := range added {
			count := strings.Count(fmt.Sprint(cart, order), sku)
			if count > 1 || count == 0 && err == nil {
				t.Fatalf("ann has added %s once, but the cart is %q and the order %q", sku, cart, order)
			}
		}
		if checkoutErr == nil && !slices.Contains(order, "tea") {
			t.Fatalf("Checkout returned nil, but the cart is %q and the order %q", cart, order)
		}
	})

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		carts, other := OpenCarts(sweptEnv(t, l, c)), OpenCarts(labEnv(t, l, "client-b"))
		noError(t, "Add", other.Add(t.Context(), "ann", "tea"))
		c.Rival(func(ctx context.Context) { _ = other.Checkout(ctx, "ann") })
		_ = c.Run(func(ctx context.Context) error {
			cart, order, err := carts.Show(ctx, "ann")
			if err == nil && len(cart)+len(order) != 1 {
				t.Fatalf("ann has one tea, but beside a Checkout, Show = %q, %q", cart, order)
			}
			return err
		})
	})
}
