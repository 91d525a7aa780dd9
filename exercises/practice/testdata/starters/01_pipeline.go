package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Prices reads the strings "price:SKU", which hold a price in cents.
type Prices struct{ rdb *redis.Client }

func OpenPrices(env Env) *Prices {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Prices{rdb}
}

// Lookup returns the prices of zero or more products. It leaves out products that have no key.
// It returns an error if it can't read one of the keys, or if a price isn't an integer.
func (p *Prices) Lookup(ctx context.Context, skus ...string) (map[string]int, error) {
	pipe := p.rdb.Pipeline()
	replies := map[string]*redis.StringCmd{}
	for _, sku := range skus {
		replies[sku] = pipe.Get(ctx, "price:"+sku)
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return nil, err
	}
	prices := map[string]int{}
	for sku, reply := range replies {
		cents, err := reply.Int()
		if err != nil {
			return nil, err
		}
		prices[sku] = cents
	}
	return prices, nil
}
