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

// chargeOnce charges an order and marks it for two days, in one atomic step.
// A script that fails isn't rolled back, so the command that can fail comes first.
var chargeOnce = redis.NewScript(`
	if redis.call("EXISTS", KEYS[1]) == 0 then
		redis.call("DECRBY", KEYS[2], ARGV[1])
		redis.call("SET", KEYS[1], 1, "EX", 2 * 86400)
	end
	return 1`)

// Charge takes the price of an order from the customer's balance, which may become negative.
// For up to a day, any instance of the shop may repeat the call, even at the same time. No two orders share an ID.
// An order is never charged twice, and nil means that it has been charged, by this call or by another.
// After a crash or an error, such as a balance that isn't a number, a later call can still charge the order.
func (w *Wallet) Charge(ctx context.Context, orderID, user string, cents int64) error {
	return chargeOnce.Run(ctx, w.rdb, []string{"charged:" + orderID, "balance:" + user}, cents).Err()
}
