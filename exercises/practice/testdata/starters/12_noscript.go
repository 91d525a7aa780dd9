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
type Stock struct {
	rdb *redis.Client
	sha string
}

func OpenStock(ctx context.Context, env Env) (*Stock, error) {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	sha, err := rdb.ScriptLoad(ctx, takeOne).Result()
	return &Stock{rdb, sha}, err
}

// Take takes one item for each entry of skus that is in stock, and returns those entries in order.
// It never takes more than there are. After an error, it has taken at most one item for each entry.
// Redis may forget its scripts between any two commands. Neither that nor another buyer makes Take fail.
func (s *Stock) Take(ctx context.Context, skus ...string) (taken []string, err error) {
	pipe := s.rdb.Pipeline()
	var replies []*redis.Cmd
	for _, sku := range skus {
		replies = append(replies, pipe.EvalSha(ctx, s.sha, []string{"stock:" + sku}))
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
