package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Exports takes requests for data exports from the list "exports".
type Exports struct{ rdb *redis.Client }

func OpenExports(env Env) *Exports {
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Exports{rdb}
}

// Next returns the next request. If there is none, it waits for one, for hours if necessary.
// It may return an error during a failover. The caller then calls it again.
func (e *Exports) Next(ctx context.Context) (string, error) {
	reply, err := e.rdb.BLPop(ctx, 0, "exports").Result()
	if err != nil {
		return "", err
	}
	return reply[1], nil
}
