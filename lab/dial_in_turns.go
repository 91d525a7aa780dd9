package lab

import (
	"context"
	"net"
	"sync"

	"github.com/redis/go-redis/v9"
)

// dialTurns keeps simulated time going while a failover client waits for a sentinel that is paused or blocked. go-redis holds a mutex
// during that wait, and simulated time stands still as soon as another dial or Close waits for the mutex. So these wait for a channel first.
type dialTurns struct {
	lab  *Lab
	turn chan struct{} // full while somebody may hold the mutex
}

// endTurnKey is the context key of the function that ends a dial's turn.
type endTurnKey struct{}

// failoverClientDNSMu is held while go-redis makes a failover client, for which it looks up a host name. Go shares the result with everybody in the process
// who looks up the same name meanwhile, and between simulated time and the rest of the process that is fatal.
var failoverClientDNSMu sync.Mutex

// newFailoverClient returns an observed client. The lab closes it.
func (o *Observer) newFailoverClient(fo *redis.FailoverOptions) *redis.Client {
	failoverClientDNSMu.Lock()
	c := redis.NewFailoverClient(fo)
	failoverClientDNSMu.Unlock()
	c.AddHook(failoverHook{o})
	o.lab.Adopt(c)
	return c
}

// Adopt prepares a go-redis client of your own for the lab, and keeps all its options. The lab closes it. In simulated
// time, call Adopt before the first command of a failover client that several goroutines share. Otherwise they wait
// for a mutex in go-redis while one of them asks the sentinels, and that stops the clock.
//
//	c := redis.NewFailoverClient(&redis.FailoverOptions{
//		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
//	})
//	l.Adopt(c)
func (l *Lab) Adopt(client redis.UniversalClient) {
	c, isPlain := client.(*redis.Client)
	if !isPlain || c.Options().Addr != failoverClientAddr || !l.inBubble() {
		closeWithLab(l, client)
		return
	}
	t := dialTurns{l, make(chan struct{}, 1)}
	c.AddHook(t)
	closeWithLab(l, closerInTurn{t, c})
}

// failoverClientAddr is the address that go-redis gives a failover client.
const failoverClientAddr = "FailoverClient"

// DialHook implements redis.Hook.
func (t dialTurns) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		select {
		case t.turn <- struct{}{}:
		case <-ctx.Done():
			return nil, &net.OpError{Op: "dial", Net: network, Err: ctx.Err()}
		case <-t.lab.ctx.Done():
			return nil, ErrClosed
		}
		end := sync.OnceFunc(func() { <-t.turn })
		defer end()
		return next(context.WithValue(ctx, endTurnKey{}, end), network, addr)
	}
}

// endTurnAtMaster ends a dial's turn once the sentinels have answered, so that dials to the master don't wait for each
// other.
func (l *Lab) endTurnAtMaster(ctx context.Context, addr string) {
	end, hasTurn := ctx.Value(endTurnKey{}).(func())
	if !hasTurn {
		return
	}
	if n := l.Node(l.addresses.NodeIDs()[addr]); n != nil && !n.spec.Sentinel {
		end()
	}
}

// ProcessHook implements redis.Hook.
func (dialTurns) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

// ProcessPipelineHook implements redis.Hook.
func (dialTurns) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// closerInTurn closes a client when no dial has the turn.
type closerInTurn struct {
	dialTurns
	client *redis.Client
}

func (c closerInTurn) Close() error {
	c.turn <- struct{}{}
	defer func() { <-c.turn }()
	return c.client.Close()
}
