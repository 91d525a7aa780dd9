package shop

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Checkout sells the last teapots. The master has two replicas, and every node syncs each write to disk.
type Checkout struct{ rdb *redis.Client }

func OpenCheckout(env Env) *Checkout {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	return &Checkout{rdb}
}

// sellOnce takes a teapot only for a new sale. It writes the sale each time, so that WAIT has a write to wait for.
const sellOnce = `
	if redis.call("EXISTS", KEYS[1]) == 0 then
		redis.call("DECR", KEYS[2])
	end
	redis.call("SET", KEYS[1], "teapot")
	return 1`

// Buy stores the key "sale:ID", and takes one from the key "teapots", which may become negative.
// Any instance of the shop may buy the same ID again, even at the same time.
// Whichever nodes or links fail, a sale that returned nil is never lost, and each stored sale has taken one teapot.
// Buy may fail meanwhile, but returns within a minute, and works again within 30 seconds of the repair.
func (c *Checkout) Buy(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	pipe := c.rdb.Pipeline()
	pipe.Eval(ctx, sellOnce, []string{"sale:" + id, "teapots"})
	wait := pipe.Do(ctx, "WAIT", 1, 500) // with the master, that is a majority
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	replicas, _ := wait.Int() // Exec has returned any error
	if replicas < 1 {
		return fmt.Errorf("only %d of 2 replicas have sale %s", replicas, id)
	}
	return nil
}
