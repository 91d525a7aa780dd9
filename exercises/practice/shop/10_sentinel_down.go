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
	// The client learns of other sentinels only from one that answers, so it needs all addresses from the start.
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, ContextTimeoutEnabled: true,
		MaxRetries: -1,
		// A silent sentinel must fail well within DialTimeout (5 s), or go-redis asks it again for minutes.
		ReadTimeout:   time.Second,
		DialerRetries: 1,
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			return env.Dialer(ctx, network, addr)
		},
	})
	env.CloseAtExit(rdb)
	return &Settings{rdb}
}

// Get returns a setting from the master that the sentinels name. It works again within ten seconds of a failover,
// even if a sentinel has lost power with the master. It goes on working on a healthy master while all are down.
func (s *Settings) Get(ctx context.Context, name string) (string, error) {
	return s.rdb.HGet(ctx, "settings", name).Result()
}
