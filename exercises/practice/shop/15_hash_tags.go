package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Carts keeps each customer's cart and last order in two lists. A user is one or more letters, digits or dashes.
// You may choose the keys, but two customers must rarely share a slot.
// A call that returns nil has taken effect once, and one that fails at most once.
type Carts struct{ rdb *redis.ClusterClient }

func OpenCarts(env Env) *Carts {
	rdb := redis.NewClusterClient(env.ClusterOptions())
	env.CloseAtExit(rdb)
	return &Carts{rdb}
}

// Only the part in braces decides the slot. One customer's keys share a slot, and different customers spread out.
func cartKey(user string) string      { return "cart:{" + user + "}" }
func lastOrderKey(user string) string { return "last-order:{" + user + "}" }

// cartWrite is a command that go-redis doesn't repeat after a lost reply. It still follows MOVED and ASK.
type cartWrite struct{ *redis.Cmd }

func (cartWrite) NoRetry() bool { return true }

// Add puts a product at the end of a cart.
func (c *Carts) Add(ctx context.Context, user, sku string) error {
	return c.rdb.Process(ctx, cartWrite{redis.NewCmd(ctx, "rpush", cartKey(user), sku)})
}

// Checkout replaces the last order with the cart, and empties the cart. With an empty cart, it fails and does nothing.
// Even if the shop crashes, or a product is added meanwhile, each product ends up in exactly one of the two.
func (c *Carts) Checkout(ctx context.Context, user string) error {
	return c.rdb.Process(ctx, cartWrite{redis.NewCmd(ctx, "rename", cartKey(user), lastOrderKey(user))})
}

// Show returns the products in the cart and in the last order, as they were at one moment.
func (c *Carts) Show(ctx context.Context, user string) (cart, order []string, err error) {
	tx := c.rdb.TxPipeline()
	inCart := tx.LRange(ctx, cartKey(user), 0, -1)
	inOrder := tx.LRange(ctx, lastOrderKey(user), 0, -1)
	if _, err := tx.Exec(ctx); err != nil {
		return nil, nil, err
	}
	return inCart.Val(), inOrder.Val(), nil
}
