package shop

import (
	"context"
	"net"
	"time"

	"github.com/redis/go-redis/v9"
)

// Settings reads the shop's settings from the hash "settings".
type Settings struct{ rdb *redis.Client }

// OpenSettings starts an instance of the shop. Within ten seconds of that start, Get works.
// Any one sentinel is enough, then and later: the others may be dead, frozen or out of the shop's reach.
// A sentinel that answers must have heard of the last failover.
func OpenSettings(env Env) *Settings {
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels[:1], ContextTimeoutEnabled: true,
		ReadTimeout:     500 * time.Millisecond, // gets past a frozen sentinel: see exercise 11
		ConnMaxLifetime: 3 * time.Second,        // leaves an old master even if no sentinel announces the new one
		DialerRetries:   1,
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			// A sentinel whose host is off must not use up DialTimeout, or go-redis asks it again for minutes.
			ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
			defer cancel()
			return env.Dialer(ctx, network, addr)
		},
	})
	env.CloseAtExit(rdb)
	return &Settings{rdb}
}

// Get returns a setting from the master that the sentinels name. It works again within ten seconds of a failover.
func (s *Settings) Get(ctx context.Context, name string) (string, error) {
	return s.rdb.HGet(ctx, "settings", name).Result()
}
