package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Settings reads the shop's settings from the hash "settings".
type Settings struct{ rdb *redis.Client }

// OpenSettings starts an instance of the shop. Within ten seconds of that start, Get works.
// Any one sentinel is enough for that: the others may be dead or frozen.
func OpenSettings(env Env) *Settings {
	// The client learns of other sentinels only from one that answers, so it needs all addresses from the start.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer, ContextTimeoutEnabled: true,
		ReadTimeout: 500 * time.Millisecond, // gets past a frozen sentinel: see exercise 11
	})
	env.CloseAtExit(rdb)
	return &Settings{rdb}
}

// Get returns a setting from the master that the sentinels name. It works again within ten seconds of a failover.
func (s *Settings) Get(ctx context.Context, name string) (string, error) {
	return s.rdb.HGet(ctx, "settings", name).Result()
}
