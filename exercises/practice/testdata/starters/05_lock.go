package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Locks lets one instance of the shop at a time do a job. It uses the keys "lock:NAME".
type Locks struct{ rdb *redis.Client }

func OpenLocks(env Env) *Locks {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Locks{rdb}
}

// Lock takes a lock for at most ttl, and returns a function that releases it.
// If somebody else holds the lock, it returns a nil function and no error.
func (k *Locks) Lock(ctx context.Context, name string, ttl time.Duration) (unlock func() error, err error) {
	key := "lock:" + name
	isOurs, err := k.rdb.SetNX(ctx, key, "locked", ttl).Result()
	if err != nil || !isOurs {
		return nil, err
	}
	return func() error { return k.rdb.Del(ctx, key).Err() }, nil
}
