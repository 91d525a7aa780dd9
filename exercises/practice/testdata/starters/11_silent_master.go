package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Exports takes requests for data exports from the list "exports".
type Exports struct{ rdb *redis.Client }

func OpenExports(env Env) *Exports {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	return &Exports{rdb}
}

// Next takes the first request. If there is none, it waits, and takes a new one within a second.
// It fails only if Redis or a connection fails, or if ctx ends. The caller may then call it again.
// A call that fails may lose one request. No other call loses any, though Redis may in a failover.
//
// If the master's host freezes or is off, even with a sentinel on it, the caller gets requests again within a minute.
// When ctx ends, Next returns within 30 seconds. Once it has returned, it takes nothing more from a healthy master.
func (e *Exports) Next(ctx context.Context) (string, error) {
	reply, err := e.rdb.BLPop(ctx, 0, "exports").Result()
	if err != nil {
		return "", err
	}
	return reply[1], nil
}
