package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Ratings keeps each product's stars in the key "stars:SKU".
type Ratings struct{ rdb *redis.ClusterClient }

func OpenRatings(env Env) *Ratings {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: env.Nodes, Dialer: env.Dialer, ContextTimeoutEnabled: true,
		// Give up on a silent node quickly, also while asking it for the slot map.
		ReadTimeout: time.Second, DialTimeout: time.Second, DialerRetries: 1,
		// A dead master can't reply MOVED, which would make the client look again.
		ClusterStateReloadInterval: time.Second,
	})
	env.CloseAtExit(rdb)
	return &Ratings{rdb}
}

// Rate stores a rating, or returns an error. It reuses its connections, and leaks none.
// It may fail while a master is dead or silent. A caller who keeps trying succeeds within five seconds of the election.
func (r *Ratings) Rate(ctx context.Context, sku string, stars int) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return r.rdb.Set(ctx, "stars:"+sku, stars, 0).Err()
}
