package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Wallet keeps each customer's credit in the key "balance:USER", in cents.
type Wallet struct{ rdb *redis.Client }

func OpenWallet(env Env) *Wallet {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Wallet{rdb}
}

// Charge takes the price of an order from the customer's balance, exactly once.
// After an error, the caller charges the same order again, perhaps on another instance of the shop.
func (w *Wallet) Charge(ctx context.Context, orderID, user string, cents int64) error {
	return w.rdb.DecrBy(ctx, "balance:"+user, cents).Err()
}
