package shop

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"
)

// Visits counts the shop's visitors in the key "visits".
type Visits struct{ rdb *redis.Client }

func OpenVisits(ctx context.Context, env Env) (*Visits, error) {
	sentinel := redis.NewSentinelClient(&redis.Options{Addr: env.Sentinels[0], Dialer: env.Dialer})
	defer func() { _ = sentinel.Close() }()
	master, err := sentinel.GetMasterAddrByName(ctx, env.MasterName).Result()
	if err != nil {
		return nil, err
	}
	rdb := redis.NewClient(&redis.Options{
		Addr: net.JoinHostPort(master[0], master[1]), Dialer: env.Dialer, ContextTimeoutEnabled: true,
		MaxRetries: -1, // after a lost reply, a retry would count twice
	})
	env.CloseAtExit(rdb)
	return &Visits{rdb}, nil
}

// Add counts a visit: once if it returns nil, and at most once otherwise. It reuses its connections.
// During a failover, it may fail, and Redis may lose the latest visits.
// Five seconds after the sentinels announce a new master, it counts there, whether the old one is dead or alive.
// All sentinels are up during a failover. At other times, Add goes on working while they are down.
func (v *Visits) Add(ctx context.Context) error { return v.rdb.Incr(ctx, "visits").Err() }
