package shop

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

// Banner follows the text in the key "banner".
// Editors set the key, and then publish the text on the channel "banner". Two editors may publish out of order.
type Banner struct{ rdb *redis.Client }

func OpenBanner(env Env) *Banner {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	return &Banner{rdb}
}

// Follow calls show with the key's text, or "" while there is no key, and again within a second of each change.
// It may skip a text or show it twice. It may send PING, but reads the key only because of a message or a failure.
// It catches up within 30 seconds after a connection breaks, or a dead or frozen master is replaced.
// It need not notice that a master has been replaced while that master still answers.
// Follow returns only when ctx ends: within 30 seconds, and without leaving a subscription behind.
func (b *Banner) Follow(ctx context.Context, show func(text string)) {
	b.showStored(ctx, show)
	for ctx.Err() == nil {
		b.listen(ctx, show)
		time.Sleep(100 * time.Millisecond)
	}
}

// listen subscribes, and returns when its connection is broken or silent. sub.Channel wouldn't notice silence.
func (b *Banner) listen(ctx context.Context, show func(text string)) {
	dialing, cancel := context.WithTimeout(ctx, 5*time.Second) // DialTimeout doesn't limit this dial
	defer cancel()
	sub := b.rdb.Subscribe(dialing, "banner")
	defer func() { _ = sub.Close() }()
	for ctx.Err() == nil {
		event, err := b.receive(ctx, sub)
		if err != nil {
			return
		}
		switch event.(type) {
		case *redis.Message:
			b.showStored(ctx, show)
		}
	}
}

// receive returns the next event. After three quiet seconds, it asks for a sign of life.
func (b *Banner) receive(ctx context.Context, sub *redis.PubSub) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, 7*time.Second) // each of these calls may dial again
	defer cancel()
	event, err := sub.ReceiveTimeout(ctx, 3*time.Second)
	if os.IsTimeout(err) && sub.Ping(ctx) == nil {
		return sub.ReceiveTimeout(ctx, 3*time.Second)
	}
	return event, err
}

// showStored reads the key until that works, and shows its text.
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
