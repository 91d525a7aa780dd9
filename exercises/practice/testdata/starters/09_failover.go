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
	rdb := redis.NewClient(&redis.Options{Addr: net.JoinHostPort(master[0], master[1]), Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Visits{rdb}, nil
}

// Add counts a visit. It may fail during a failover, but must work again soon after.
func (v *Visits) Add(ctx context.Context) error { return v.rdb.Incr(ctx, "visits").Err() }
