package adopt

import (
	"context"
	"net"
	"sync"
	"time"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/sockets/socket"
)

// offerTime is how long a background dial waits for the subscriber's next try.
const offerTime = goredis.ResubscribeDelay + time.Millisecond

type dialResult struct {
	conn net.Conn
	err  error
}

// offerKey is the context key of the function with which a background dial waits for a subscriber.
type offerKey struct{}

// dialForSubscriber dials for PubSub.Channel, whose health check needs the lock that the caller holds. If the sentinels
// take time, it fails at once and goes on in the background. One of the subscriber's next tries gets the result.
func (f *masterFinder) dialForSubscriber(ctx context.Context, dial DialFunc) (net.Conn, error) {
	var offer <-chan dialResult
	select {
	case offer = <-f.offers:
	default:
		offer = f.startDial(ctx, dial)
	}
	if offer == nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: socket.ErrTimeout}
	}
	result := <-offer
	return result.conn, result.err
}

// startDial makes sure that a background dial is under way. It returns nil if the dial's offer will take time.
func (f *masterFinder) startDial(ctx context.Context, dial DialFunc) <-chan dialResult {
	events, cancel := f.network.Subscribe() // a fault may strike in this very instant
	defer cancel()
	isQuick, paceChanged := f.pace.isQuick()
	isQuick = isQuick && f.network.SentinelsAnswerAtOnce()
	if isQuick || f.backgroundDials.Load() == 0 {
		f.backgroundDials.Add(1)
		go f.dialInBackground(ctx, dial)
	}
	for isQuick {
		select {
		case offer := <-f.offers:
			return offer
		case <-events:
			isQuick = f.network.SentinelsAnswerAtOnce()
		case <-paceChanged:
			return nil
		case <-time.After(time.Nanosecond): // the prediction was wrong
			return nil
		case <-f.network.Closed:
			return nil
		}
	}
	return nil
}

func (f *masterFinder) dialInBackground(caller context.Context, dial DialFunc) {
	ctx := context.WithoutCancel(caller)
	if deadline, ok := caller.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	result := make(chan dialResult)
	awaitSubscriber := sync.OnceValue(func() error {
		defer f.backgroundDials.Add(-1)
		select {
		case f.offers <- result:
			return nil
		case <-time.After(offerTime):
		case <-f.network.Closed:
		}
		return context.Canceled
	})
	conn, err := inTurn(context.WithValue(ctx, offerKey{}, awaitSubscriber), f, dial)
	if awaitSubscriber() == nil {
		result <- dialResult{conn, err}
	} else if err == nil {
		_ = conn.Close() // nobody wants it
	}
}
