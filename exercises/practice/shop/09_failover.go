package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Visits counts the shop's visitors in the key "visits".
type Visits struct{ rdb *redis.Client }

func OpenVisits(ctx context.Context, env Env) (*Visits, error) {
	// A failover client asks the sentinels before each new connection, and listens for their announcements.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer, ContextTimeoutEnabled: true,
		ReadTimeout:     time.Second,     // gets past a frozen sentinel: see exercise 11
		MaxRetries:      -1,              // after a lost reply, a retry would count twice
		ConnMaxLifetime: 3 * time.Second, // an announcement may come late
	})
	env.CloseAtExit(rdb)
	return &Visits{rdb}, rdb.Ping(ctx).Err()
}

// Add counts a visit: once if it returns nil, and at most once otherwise. It reuses its connections.
// During a failover, it may fail, and Redis may lose the latest visits.
// Five seconds after a failover, it counts on the new master, whether the old one is dead or alive.
// In this exercise, all sentinels stay up.
func (v *Visits) Add(ctx context.Context) error { return v.rdb.Incr(ctx, "visits").Err() }
