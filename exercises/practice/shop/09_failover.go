package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Visits counts the shop's visitors in the key "visits".
type Visits struct{ rdb *redis.Client }

func OpenVisits(ctx context.Context, env Env) (*Visits, error) {
	// A failover client asks the sentinels before each new connection, and listens for their announcements.
	// Exercise 10 completes these options.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer, ContextTimeoutEnabled: true,
		MaxRetries: -1, // after a lost reply, a retry would count twice
	})
	env.CloseAtExit(rdb)
	return &Visits{rdb}, rdb.Ping(ctx).Err()
}

// Add counts a visit: once if it returns nil, and at most once otherwise. It reuses its connections.
// During a failover, it may fail, and Redis may lose the latest visits.
// Five seconds after the sentinels announce a new master, it counts there, whether the old one is dead or alive.
// All sentinels are up during a failover. At other times, Add goes on working while they are down.
func (v *Visits) Add(ctx context.Context) error { return v.rdb.Incr(ctx, "visits").Err() }
