package shop

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestHashTags(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, a, b := t.Context(), OpenCarts(labEnv(t, l, "client-a")), OpenCarts(labEnv(t, l, "client-b"))
		for i := range 60 {
			user := fmt.Sprint("user-", i)
			noError(t, "Add", a.Add(ctx, user, "tea"))
			noError(t, "Checkout", a.Checkout(ctx, user))
			if cart, order, err := b.Show(ctx, user); len(cart) > 0 || !slices.Equal(order, []string{"tea"}) {
				t.Fatalf("after Checkout, Show = %q, %q, %v; want an empty cart and the order [tea]", cart, order, err)
			}
		}
		slots := map[int]bool{}
		for _, n := range l.Nodes() {
			for _, key := range n.Keys() {
				slots[lab.SlotOf(key)] = true
			}
		}
		if len(slots) < 30 {
			t.Fatalf("the keys of 60 customers use %d of the cluster's slots, want at least 30", len(slots))
		}

		l.Delay("client-a", "*", 100*time.Millisecond)
		noError(t, "Add", b.Add(ctx, "ann", "tea"))
		done := make(chan error, 1)
		go func() { done <- a.Checkout(ctx, "ann") }()
		for range 20 { // ann keeps shopping in another tab
			noError(t, "Add", b.Add(ctx, "ann", "cup"))
			time.Sleep(50 * time.Millisecond)
		}
		noError(t, "Checkout", <-done)
		if cart, order, _ := b.Show(ctx, "ann"); len(cart)+len(order) != 21 {
			t.Fatalf("ann added 21 products around a Checkout, but cart and order have %d", len(cart)+len(order))
		}
	})
}
