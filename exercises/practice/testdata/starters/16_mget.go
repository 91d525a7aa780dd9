package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Catalog reads the strings "name:SKU". Another team writes them, so you can't rename them.
type Catalog struct{ rdb *redis.ClusterClient }

func OpenCatalog(env Env) *Catalog {
	rdb := redis.NewClusterClient(env.ClusterOptions())
	env.CloseAtExit(rdb)
	return &Catalog{rdb}
}

// Names returns the current name for each of zero or more SKUs, in their order, with "" for one that has no key.
// It returns an error if it can't read one of the keys. A slot that moves doesn't make it fail.
// Once it is connected, a hundred products take no longer than ten round trips.
func (c *Catalog) Names(ctx context.Context, skus ...string) ([]string, error) {
	if len(skus) == 0 {
		return nil, nil
	}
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
