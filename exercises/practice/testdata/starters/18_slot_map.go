package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Ratings keeps each product's stars in the key "stars:SKU".
type Ratings struct{ rdb *redis.ClusterClient }

func OpenRatings(env Env) *Ratings {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: env.Nodes, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Ratings{rdb}
}

// Rate stores a rating. It may fail while a master is dead, but must work within five seconds of its replacement.
// It reuses its connections.
func (r *Ratings) Rate(ctx context.Context, sku string, stars int) error {
	return r.rdb.Set(ctx, "stars:"+sku, stars, 0).Err()
}
