package shop

import (
	"context"
	"crypto/rand"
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

// deleteIfOurs compares and deletes in one atomic step.
var deleteIfOurs = redis.NewScript(`
	if redis.call("GET", KEYS[1]) == ARGV[1] then
		return redis.call("DEL", KEYS[1])
	end
	return 0`)

// Lock takes a lock for at most ttl, and returns a function that releases it.
// If somebody else holds the lock, it returns a nil function and no error.
func (k *Locks) Lock(ctx context.Context, name string, ttl time.Duration) (unlock func() error, err error) {
	key, token := "lock:"+name, rand.Text() // a new token for each holder
	isOurs, err := k.rdb.SetNX(ctx, key, token, ttl).Result()
	if err != nil || !isOurs {
		return nil, err
	}
	return func() error { return deleteIfOurs.Run(ctx, k.rdb, []string{key}, token).Err() }, nil
}
