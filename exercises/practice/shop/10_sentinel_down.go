package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Settings reads the shop's settings from the hash "settings". It must start while any sentinel is up.
type Settings struct{ rdb *redis.Client }

func OpenSettings(env Env) *Settings {
	// The client learns of other sentinels only from one that answers, so it needs all addresses from the start.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Settings{rdb}
}

// Get returns a setting from the current master.
func (s *Settings) Get(ctx context.Context, name string) (string, error) {
	return s.rdb.HGet(ctx, "settings", name).Result()
}
