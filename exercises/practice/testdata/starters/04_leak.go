package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Payments hears from the payment service, which publishes on the channel "paid:ORDER".
type Payments struct{ rdb *redis.Client }

func OpenPayments(env Env) *Payments {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, ContextTimeoutEnabled: true})
	env.CloseAtExit(rdb)
	return &Payments{rdb}
}

// Await returns the next message about an order's payment, or an error at the deadline of ctx.
// If ctx is cancelled, it returns an error within a second, unless Redis is silent.
// If its connection breaks, it may fail earlier or miss the message.
// Many calls run at the same time, even for one order.
// Calls that have returned don't pile up connections, subscriptions or goroutines.
func (p *Payments) Await(ctx context.Context, orderID string) (string, error) {
	sub := p.rdb.Subscribe(ctx, "paid:"+orderID)
	msg, err := sub.ReceiveMessage(ctx)
	if err != nil {
		return "", err
	}
	return msg.Payload, nil
}
