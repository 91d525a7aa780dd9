package goredis

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Sizes for [WithSmallPools].
const (
	smallPoolSize   = 50
	smallBufferSize = 2 << 10
)

// WithSmallPools makes a client of a large cluster take less memory. It has a pool for every node, and in time a connection to each,
// since it asks any node for the slot map. Only a few goroutines may use such a client.
func WithSmallPools(o *redis.ClusterOptions) {
	o.PoolSize = smallPoolSize
	setFieldIfPresent(o, "PipelinePoolSize", -1) // no second pool
	setFieldIfPresent(o, "ReadBufferSize", smallBufferSize)
	setFieldIfPresent(o, "WriteBufferSize", smallBufferSize)
}

// WithRareReloads makes a client reload its slot map once a minute. In a large cluster, the map is long, and each reload is likely to open
// another connection. Give the client to [ReloadAfterFailures], or it may keep using a dead master for that minute.
func WithRareReloads(o *redis.ClusterOptions) {
	setFieldIfPresent(o, "ClusterStateReloadInterval", time.Minute)
}

// ReloadAfterFailures makes a client reload its slot map whenever a command has failed.
func ReloadAfterFailures(c *redis.ClusterClient) { c.AddHook(reloadHook{c}) }

type reloadHook struct{ client *redis.ClusterClient }

func (reloadHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (reloadHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (h reloadHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := next(ctx, cmd)
		if err != nil && !IsNilReply(err) {
			h.client.ReloadState(ctx) // in the background
		}
		return err
	}
}
