package shop

import (
	"context"
	"fmt"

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

// sellOnce takes a teapot only for a new sale. It writes the sale each time, so that WAIT has a write to wait for.
const sellOnce = `
	if not redis.call("SET", KEYS[1], "teapot", "GET") then
		redis.call("DECR", KEYS[2])
	end
	return 1`

// Buy stores the key "sale:ID", and takes one from the key "teapots".
// After an error, the caller buys the same ID again.
// Whatever fails, a sale that returned nil is never lost, and each stored sale has taken exactly one teapot.
func (c *Checkout) Buy(ctx context.Context, id string) error {
	pipe := c.rdb.Pipeline()
	pipe.Eval(ctx, sellOnce, []string{"sale:" + id, "teapots"})
	wait := pipe.Do(ctx, "WAIT", 2, 1000) // either replica may become the master
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	if replicas, _ := wait.Int(); replicas < 2 {
		return fmt.Errorf("only %d of 2 replicas have sale %s", replicas, id)
	}
	return nil
}
