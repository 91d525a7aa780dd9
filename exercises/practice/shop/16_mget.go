package shop

import (
	"context"
	"errors"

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
	// A cluster's pipeline sends each master its share of the commands, all at the same time.
	pipe := c.rdb.Pipeline()
	var replies []*redis.StringCmd
	for _, sku := range skus {
		replies = append(replies, pipe.Get(ctx, "name:"+sku))
	}
	if _, err := pipe.Exec(ctx); err != nil && !errors.Is(err, redis.Nil) {
		return nil, err
	}
	names := make([]string, len(skus))
	for i, reply := range replies {
		if err := reply.Err(); err != nil && !errors.Is(err, redis.Nil) {
			return nil, err
		}
		names[i] = reply.Val()
	}
	return names, nil
}
