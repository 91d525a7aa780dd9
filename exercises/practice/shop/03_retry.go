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

// chargeOnce marks the order and charges it in one atomic step. The mark expires after a day.
var chargeOnce = redis.NewScript(`
	if redis.call("SET", KEYS[1], 1, "NX", "EX", 86400) then
		redis.call("DECRBY", KEYS[2], ARGV[1])
	end
	return 1`)

// Charge takes the price of an order from the customer's balance, exactly once.
// After an error, the caller charges the same order again, perhaps on another instance of the shop.
func (w *Wallet) Charge(ctx context.Context, orderID, user string, cents int64) error {
	return chargeOnce.Run(ctx, w.rdb, []string{"charged:" + orderID, "balance:" + user}, cents).Err()
}
