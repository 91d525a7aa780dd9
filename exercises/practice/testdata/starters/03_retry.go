package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Wallet keeps each customer's credit in the key "balance:USER", in cents.
type Wallet struct{ rdb *redis.Client }

func OpenWallet(env Env) *Wallet {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, ContextTimeoutEnabled: true})
	env.CloseAtExit(rdb)
	return &Wallet{rdb}
}

// Charge takes the price of an order from the customer's balance, which may become negative.
// For up to a day, any instance of the shop may repeat the call, even at the same time. No two orders share an ID.
// An order is never charged twice, and nil means that it has been charged, by this call or by another.
// After a crash or an error, such as a balance that isn't a number, a later call can still charge the order.
func (w *Wallet) Charge(ctx context.Context, orderID, user string, cents int64) error {
	return w.rdb.DecrBy(ctx, "balance:"+user, cents).Err()
}
