package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// takeOne takes an item if there is one, and returns 1 if it did.
const takeOne = `
	if tonumber(redis.call("GET", KEYS[1]) or 0) < 1 then return 0 end
	redis.call("DECR", KEYS[1])
	return 1`

// Stock keeps how many items are left in the keys "stock:SKU".
type Stock struct{ rdb *redis.Client }

func OpenStock(ctx context.Context, env Env) (*Stock, error) {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	return &Stock{rdb}, rdb.Ping(ctx).Err()
}

// Take takes one item for each entry of skus that is in stock, and returns those entries in order.
// It never takes more than there are. After an error, it has taken at most one item for each entry.
// Redis may forget its scripts between any two commands. Neither that nor another buyer makes Take fail.
func (s *Stock) Take(ctx context.Context, skus ...string) (taken []string, err error) {
	pipe := s.rdb.Pipeline()
	var replies []*redis.Cmd
	for _, sku := range skus {
		// A new master may not know the script, and in a pipeline go-redis can't fall back from EVALSHA to EVAL.
		replies = append(replies, pipe.Eval(ctx, takeOne, []string{"stock:" + sku}))
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return nil, err
	}
	for i, reply := range replies {
		if reply.Val() == int64(1) {
			taken = append(taken, skus[i])
		}
	}
	return taken, nil
}
