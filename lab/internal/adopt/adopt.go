// Package adopt keeps the locks of go-redis clients from stopping simulated time. It implements Lab.Adopt:
//
//	closer := clients.Adopt(network, redis.NewFailoverClient(options))
//
// A bubble's clock stops when a goroutine waits for a mutex whose holder waits for the network. go-redis has four such
// locks. For each, either the others wait for a channel first, or the holder doesn't wait:
//
//   - The failover client's lock, held while it asks the sentinels. Dials, announcements and Close take turns.
//   - The sync.Once in which it subscribes at the first sentinel to answer. The other answers are held back.
//   - A subscriber's lock, held while it reconnects. The sentinels are asked in the background.
//   - The lock around CLIENT MAINT_NOTIFICATIONS in the first handshakes. A hook refuses that command for the node.
//
// It also connects the clients that have no Dialer, and records how the lab has softened faults.
//
// The tests need nodes, and are in lab/inproc/adopted_clients_test.go.
package adopt

import (
	"context"
	"io"
	"net"
	"reflect"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/goredis"
	"redislab/lab/internal/lists"
	"redislab/lab/view"
)

// Network is what adopted clients need to know about their lab.
type Network struct {
	Closed                <-chan struct{}
	SentinelsAnswerAtOnce func() bool
	Subscribe             func() (events <-chan view.Event, cancel func())

	Dial       Dialer // for clients without one; nil to leave them unconnected
	DialerName string // what a test writes to get Dial
}

// Clients holds a lab's adopted clients. The zero value is ready, and it is safe for concurrent use.
type Clients struct {
	Softenings Softenings

	storm storm

	mu      sync.Mutex
	finders []*masterFinder
}

// Adopt adds hooks to a client, and returns what closes the client without stopping the clock.
func (cs *Clients) Adopt(network Network, client redis.UniversalClient) io.Closer {
	inner := unwrap(reflect.ValueOf(client), maxWrappers)
	f, isNew := cs.finderOf(network, inner)
	if !isNew {
		return &closerInTurn{f, client}
	}
	hookNode := func(node *redis.Client) {
		network.connect(node)
		node.AddHook(handshakeHook{})
	}
	switch c := inner.(type) {
	case *redis.ClusterClient:
		c.OnNewNode(hookNode)
		if goredis.AsksSentinels(c.Options()) && c.Options().Dialer == nil {
			c.AddHook(missingDialerHook{finder: f})
		}
		f.loadSlotsInTurn(c.Options())
	case *redis.Ring:
		c.OnNewNode(hookNode)
		_ = c.ForEachShard(context.Background(), func(_ context.Context, node *redis.Client) error {
			hookNode(node)
			return nil
		})
	case *redis.Client:
		network.connect(c)
		client.AddHook(failoverHook{finder: f})
		if c.Options().Addr == failoverClientAddr {
			c.AddHook(missingDialerHook{finder: f})
		}
	default:
		client.AddHook(failoverHook{finder: f})
	}
	return &closerInTurn{f, client}
}

// finderOf returns the same finder each time for a client that isn't nil.
func (cs *Clients) finderOf(network Network, client redis.UniversalClient) (f *masterFinder, isNew bool) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, f := range cs.finders {
		if client != nil && f.client == client {
			return f, false
		}
	}
	f = newMasterFinder(network, client)
	cs.finders = append(cs.finders, f)
	return f, true
}

const maxWrappers = 8

// unwrap returns the go-redis client that v is or embeds, or nil if there is none.
func unwrap(v reflect.Value, depth int) redis.UniversalClient {
	for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
		if v.CanInterface() && !v.IsNil() {
			switch c := v.Interface().(type) {
			case *redis.Client, *redis.ClusterClient, *redis.Ring:
				return c.(redis.UniversalClient)
			}
		}
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || depth == 0 {
		return nil
	}
	for i := range v.NumField() {
		if !v.Type().Field(i).Anonymous {
			continue
		}
		c := unwrap(v.Field(i), depth-1)
		if c != nil {
			return c
		}
	}
	return nil
}

// callersFinder returns the finder for which the calling goroutine works, or nil.
func (cs *Clients) callersFinder() *masterFinder {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return lists.First(cs.finders, func(f *masterFinder) bool { return f.tag.IsOnCaller() })
}

// DialFunc makes one connection.
type DialFunc func(context.Context) (net.Conn, error)

// The keys of a dial's context.
type (
	clientsKey struct{}
	noLocksKey struct{}
)

// Dialer is the type of go-redis's option.
type Dialer = func(ctx context.Context, network, addr string) (net.Conn, error)

// WithoutLocks marks the dialer of a client that holds no lock while it waits, and so counts as adopted.
func WithoutLocks(dial Dialer) Dialer {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return dial(context.WithValue(ctx, noLocksKey{}, true), network, addr)
	}
}

// CallerCanWait reports whether the calling goroutine works for an adopted client, and so can wait for a sentinel.
// dialCtx is the context with which [Clients.DialSentinel] has dialed that sentinel.
func CallerCanWait(dialCtx context.Context) bool {
	if dialCtx.Value(noLocksKey{}) != nil {
		return true
	}
	cs, ok := dialCtx.Value(clientsKey{}).(*Clients)
	return ok && cs.callersFinder() != nil
}
