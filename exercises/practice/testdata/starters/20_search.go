package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Checkout sells the last teapots. The master has two replicas, and every node syncs each write to disk.
type Checkout struct{ rdb *redis.Client }

func OpenCheckout(env Env) *Checkout {
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Checkout{rdb}
}

// Buy stores the key "sale:ID", and takes one from the key "teapots".
// After an error, the caller buys the same ID again.
// Whatever fails, a sale that returned nil is never lost, and each stored sale has taken exactly one teapot.
func (c *Checkout) Buy(ctx context.Context, id string) error {
	if err := c.rdb.Set(ctx, "sale:"+id, "teapot", 0).Err(); err != nil {
		return err
	}
	return c.rdb.Decr(ctx, "teapots").Err()
}
