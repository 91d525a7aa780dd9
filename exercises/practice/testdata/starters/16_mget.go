package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Catalog reads the keys "name:SKU". Another team writes them, so you can't rename them.
type Catalog struct{ rdb *redis.ClusterClient }

func OpenCatalog(env Env) *Catalog {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: env.Nodes, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Catalog{rdb}
}

// Names returns the names of some products, in their order, with "" for an unknown one.
// A page shows a hundred products, and has no time for a hundred round trips.
func (c *Catalog) Names(ctx context.Context, skus ...string) ([]string, error) {
	var keys []string
	for _, sku := range skus {
		keys = append(keys, "name:"+sku)
	}
	values, err := c.rdb.MGet(ctx, keys...).Result()
	if err != nil {
		return nil, err
	}
	names := make([]string, len(skus))
	for i, value := range values {
		names[i], _ = value.(string)
	}
	return names, nil
}
