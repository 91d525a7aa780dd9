package shop

import (
	"context"
	"errors"
	"time"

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
	// The channel reconnects by itself, and reports each new subscription.
	for event := range sub.ChannelWithSubscriptions() {
		switch event := event.(type) {
		case *redis.Subscription: // Redis has dropped the messages that came before it
			b.showStored(ctx, show)
		case *redis.Message:
			show(event.Payload)
		}
	}
}

func (b *Banner) showStored(ctx context.Context, show func(text string)) {
	for ctx.Err() == nil {
		text, err := b.rdb.Get(ctx, "banner").Result()
		if err == nil || errors.Is(err, redis.Nil) {
			show(text)
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}
