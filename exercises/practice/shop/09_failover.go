package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Visits counts the shop's visitors in the key "visits".
type Visits struct{ rdb *redis.Client }

func OpenVisits(ctx context.Context, env Env) (*Visits, error) {
	// A failover client asks the sentinels before each new connection, and listens for their announcements.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Visits{rdb}, rdb.Ping(ctx).Err()
}

// Add counts a visit. It may fail during a failover, but must work again soon after.
func (v *Visits) Add(ctx context.Context) error { return v.rdb.Incr(ctx, "visits").Err() }
