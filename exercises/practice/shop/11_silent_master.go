package shop

import (
	"context"
	"errors"
	"time"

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
	for {
		// A healthy master now answers every two seconds. go-redis waits ten seconds longer, and then reconnects.
		reply, err := e.rdb.BLPop(ctx, 2*time.Second, "exports").Result()
		if errors.Is(err, redis.Nil) {
			continue
		}
		if err != nil {
			return "", err
		}
		return reply[1], nil
	}
}
