package adopt

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/internal/sockets/socket"
)

// masterFinder stands in front of the dials of one client, and of the part that asks the sentinels.
type masterFinder struct {
	network  Network
	clientID any
	failover *failoverOptions // nil for other kinds of client
	tag      simtime.Tag      // of the goroutines that talk to sentinels
	turn     chan struct{}    // full while somebody may hold go-redis's lock
	pace     pace
	choice   atomic.Pointer[sentinelChoice]

	dials               dialRecord
	isClusterWithDialer bool
	isRing              bool

	backgroundDials atomic.Int32
	offers          chan (<-chan dialResult) // from background dials that can finish without waiting
}

func newMasterFinder(network Network, clientID any, failover *failoverOptions) *masterFinder {
	return &masterFinder{
		network:  network,
		clientID: clientID,
		failover: failover,
		tag:      simtime.NewTag("adopted client"),
		turn:     make(chan struct{}, 1),
		offers:   make(chan (<-chan dialResult)),
	}
}

// takeTurn waits for the turn. end may be called more than once.
func (f *masterFinder) takeTurn(ctx context.Context) (end func(), err error) {
	select {
	case f.turn <- struct{}{}:
		f.pace.noteTaken()
		return sync.OnceFunc(func() {
			f.pace.noteEnded()
			<-f.turn
		}), nil
	case <-ctx.Done():
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: socket.DialCause(ctx.Err())}
	case <-f.network.Closed:
		return nil, lifetime.ErrClosed
	}
}

// endTurnKey is the context key of the function that ends a dial's turn.
type endTurnKey struct{}

// inTurn calls a function of go-redis that asks the sentinels.
func inTurn[T any](ctx context.Context, f *masterFinder, ask func(context.Context) (T, error)) (result T, err error) {
	if !f.network.InBubble {
		f.tag.Do(ctx, func() { result, err = ask(ctx) })
		return result, err
	}
	end, err := f.takeTurn(ctx)
	if err != nil {
		return result, err
	}
	defer end()
	f.choice.Store(&sentinelChoice{finished: make(chan struct{})})
	f.tag.Do(ctx, func() { result, err = ask(context.WithValue(ctx, endTurnKey{}, end)) })
	f.noteAnswer(ctx, err)
	return result, err
}

// BeforeDataNode must precede each dial to a node that keeps data. It ends the dial's turn, so that such dials don't
// wait for each other. It reports whether a subscriber holds its lock until the dial returns.
func BeforeDataNode(ctx context.Context) (holdsMutex bool, err error) {
	if end, ok := ctx.Value(endTurnKey{}).(func()); ok {
		end()
	}
	if awaitSubscriber, ok := ctx.Value(offerKey{}).(func() error); ok {
		return true, awaitSubscriber()
	}
	return false, nil
}

// loadSlotsInTurn covers NewFailoverClusterClient, which asks the sentinels for its slot map.
func (f *masterFinder) loadSlotsInTurn(o *redis.ClusterOptions) {
	load := o.ClusterSlots
	if load == nil {
		return
	}
	lacksDialer := f.failover != nil && o.Dialer == nil
	o.ClusterSlots = func(ctx context.Context) ([]redis.ClusterSlot, error) {
		if lacksDialer && f.network.ForbidsSockets {
			return nil, f.leaveLab()
		}
		return inTurn(ctx, f, load)
	}
}

// closerInTurn closes a client when nobody has the turn.
type closerInTurn struct {
	finder *masterFinder
	client io.Closer
}

func (c *closerInTurn) Close() error {
	c.finder.turn <- struct{}{}
	defer func() { <-c.finder.turn }()
	return c.client.Close()
}
