package shop

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Locks lets one instance of the shop at a time do a job. It uses the keys "lock:NAME".
type Locks struct{ rdb *redis.Client }

func OpenLocks(env Env) *Locks {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, ContextTimeoutEnabled: true})
	env.CloseAtExit(rdb)
	return &Locks{rdb}
}

// deleteIfOurs compares and deletes in one atomic step.
var deleteIfOurs = redis.NewScript(`
	if redis.call("GET", KEYS[1]) == ARGV[1] then
		return redis.call("DEL", KEYS[1])
	end
	return 0`)

// Lock takes a lock that expires after ttl, and returns a function that releases it.
// It returns nil and no error only if somebody else holds the lock. After an error, the lock may be taken until ttl.
//
// unlock never releases another holder's lock, however late or often it is called. It also works after ctx has ended.
// If it returns nil, this holder's lock is gone.
func (k *Locks) Lock(ctx context.Context, name string, ttl time.Duration) (unlock func() error, err error) {
	key, token := "lock:"+name, rand.Text() // a new token for each holder
	holder, err := k.rdb.Do(ctx, "SET", key, token, "NX", "GET", "PX", ttl.Milliseconds()).Text()
	isOurs := errors.Is(err, redis.Nil) || holder == token // after a lost reply, go-redis's retry finds our own token
	if !isOurs {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx)
	return func() error { return deleteIfOurs.Run(ctx, k.rdb, []string{key}, token).Err() }, nil
}
