// Package adopt keeps the locks of go-redis clients from stopping simulated time. It implements Lab.Adopt:
//
//	closer, err := clients.Adopt(network, redis.NewFailoverClient(options))
//
// A bubble's clock stops when a goroutine waits for a mutex whose holder waits for the network. go-redis has four such
// locks. For each, either the others wait for a channel first, or the holder doesn't wait:
//
//   - The failover client's lock, held while it asks the sentinels. Dials, announcements and Close take turns.
//   - The sync.Once in which it subscribes at the first sentinel to answer. The other answers are held back.
//   - A subscriber's lock, held while it reconnects. The sentinels are asked in the background.
//   - The lock around CLIENT MAINT_NOTIFICATIONS in the first handshakes. A hook refuses that command for the node.
//
// It also connects the clients that have no Dialer, finds those that dial outside the lab, and records how the lab has
// softened faults.
//
// The tests need nodes, and are in lab/inproc.
package adopt

import (
	"context"
	"io"
	"net"
	"reflect"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Network is what adopted clients need to know about their lab.
type Network struct {
	Closed                <-chan struct{}
	SentinelsAnswerAtOnce func() bool
	Subscribe             func() (events <-chan view.Event, cancel func())

	InBubble       bool // otherwise the client's locks do no harm
	ForbidsSockets bool // a dial outside the lab fails, and so does the test

	Dial       Dialer                 // for clients without one; nil to leave them unconnected
	Reaches    func(addr string) bool // whether Dial is for an address; nil if it is for all
	DialerName string                 // what a test writes to get Dial
	Caller     string                 // the position of the call of Adopt
}

// Clients holds a lab's adopted clients. The zero value is ready, and it is safe for concurrent use.
type Clients struct {
	Softenings Softenings

	storm storm

	mu      sync.Mutex
	finders []*masterFinder
	judged  int // how many of them TakeFindings has seen
}

// Adopt adds hooks to a client, and returns what closes the client without stopping the clock. In a bubble, it returns
// an error for a type that it can't connect.
func (cs *Clients) Adopt(network Network, client redis.UniversalClient) (io.Closer, error) {
	inner := unwrap(reflect.ValueOf(client), maxWrappers)
	if inner == nil && network.InBubble {
		return nil, say.Errorf("can't adopt this %T: it is nil, or hides its go-redis client. "+
			"Pass the *redis.Client, *redis.ClusterClient or *redis.Ring itself",
			"无法接管 %T：它是 nil，或者隐藏了内部的 go-redis 客户端。"+
				"请直接传入 *redis.Client、*redis.ClusterClient 或 *redis.Ring",
			client)
	}
	failover := failoverOptionsOf(inner)
	hasNothingToDo := !network.InBubble && network.Dial == nil && failover == nil
	if inner == nil || hasNothingToDo {
		return client, nil
	}
	f, isNew := cs.finderOf(network, inner, failover)
	if isNew {
		f.prepare(inner)
	}
	if !network.InBubble {
		return client, nil
	}
	if c, ok := inner.(*redis.Client); ok { // a clone has hooks of its own for commands
		c.AddHook(handshakeHook{})
	}
	return &closerInTurn{f, client}, nil
}

// prepare hooks the dials of a client.
func (f *masterFinder) prepare(client redis.UniversalClient) {
	switch c := client.(type) {
	case *redis.ClusterClient:
		o := c.Options()
		if o.Dialer == nil && o.MinIdleConns > 0 {
			o.NewClient = f.network.connectAtOnce(o.NewClient)
		}
		c.OnNewNode(f.hookNode)
		f.loadSlotsInTurn(o)
	case *redis.Ring:
		o := c.Options()
		if o.Dialer == nil && o.MinIdleConns > 0 {
			o.NewClient = f.network.connectAtOnce(o.NewClient)
		}
		c.OnNewNode(f.hookNode)
		_ = c.ForEachShard(context.Background(), func(_ context.Context, node *redis.Client) error {
			f.hookNode(node)
			f.dropEarlyConns(node)
			return nil
		})
	case *redis.Client:
		original := goredis.Original(c)
		original.AddHook(failoverHook{finder: f})
		f.hookDials(original)
		f.dropEarlyConns(c)
	default:
		c.AddHook(handshakeHook{})
	}
	if f.failover != nil && f.network.InBubble {
		client.AddHook(missingDialerHook{finder: f})
	}
}

func (f *masterFinder) hookNode(node *redis.Client) {
	f.hookDials(goredis.Original(node))
	if f.network.InBubble {
		node.AddHook(handshakeHook{})
	}
}

// finderOf returns the same finder each time for a client and its clones.
func (cs *Clients) finderOf(n Network, client redis.UniversalClient, o *failoverOptions) (f *masterFinder, isNew bool) {
	var id any = client
	if c, ok := client.(*redis.Client); ok {
		id = goredis.PoolID(c)
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, f := range cs.finders {
		if f.clientID == id {
			return f, false
		}
	}
	f = newMasterFinder(n, id, o)
	if c, ok := client.(*redis.ClusterClient); ok {
		f.isClusterWithDialer = c.Options().Dialer != nil && o == nil && n.Dial != nil
	}
	_, f.isRing = client.(*redis.Ring)
	cs.finders = append(cs.finders, f)
	return f, true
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
