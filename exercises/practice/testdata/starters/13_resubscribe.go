package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Banner follows the text in the key "banner".
// Editors set the key, and then publish the text on the channel "banner".
type Banner struct{ rdb *redis.Client }

func OpenBanner(env Env) *Banner {
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Banner{rdb}
}

// Follow calls show with the current text, and again whenever it changes, until ctx ends.
// Showing a text twice does no harm. Follow must not keep asking Redis while nothing changes.
func (b *Banner) Follow(ctx context.Context, show func(text string)) {
	sub := b.rdb.Subscribe(ctx, "banner")
	context.AfterFunc(ctx, func() { _ = sub.Close() })
	show(b.rdb.Get(ctx, "banner").Val())
	for {
		msg, err := sub.ReceiveMessage(ctx)
		if err != nil {
			return
		}
		show(msg.Payload)
	}
}
