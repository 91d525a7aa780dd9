package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Carts keeps each customer's cart and last order in two lists. You may choose their keys.
type Carts struct{ rdb *redis.ClusterClient }

func OpenCarts(env Env) *Carts {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: env.Nodes, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Carts{rdb}
}

// Only the part in braces decides the slot. One customer's keys share a slot, and different customers spread out.
func cartKey(user string) string      { return "cart:{" + user + "}" }
func lastOrderKey(user string) string { return "last-order:{" + user + "}" }

// Add puts a product into a cart.
func (c *Carts) Add(ctx context.Context, user, sku string) error {
	return c.rdb.RPush(ctx, cartKey(user), sku).Err()
}

// Checkout turns the cart into the last order. A product that is added meanwhile must end up in one of the two.
func (c *Carts) Checkout(ctx context.Context, user string) error {
	return c.rdb.Rename(ctx, cartKey(user), lastOrderKey(user)).Err()
}

// Show returns the products in the cart and in the last order.
func (c *Carts) Show(ctx context.Context, user string) (cart, order []string, err error) {
	if cart, err = c.rdb.LRange(ctx, cartKey(user), 0, -1).Result(); err != nil {
		return nil, nil, err
	}
	order, err = c.rdb.LRange(ctx, lastOrderKey(user), 0, -1).Result()
	return cart, order, err
}
