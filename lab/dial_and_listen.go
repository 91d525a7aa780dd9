package lab

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/adminconn"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/simtime"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Dialer returns a function that connects clients of any kind to the lab's nodes. They appear on the lab's network under the name end, so
// that faults on client links affect them. A connection that can't be made fails after five seconds at most: go-redis leaves such a limit to
// the dialer, and closing a FailoverClient waits for a dial that is under way.
func (l *Lab) Dialer(end string) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, _, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		return l.Dial(ctx, end, addr)
	}
}

const dialTimeout = 5 * time.Second

// Dial connects to a node as a client with the given name, which is ClientEnd or starts with "client-". Faults that affect this client delay or
// prevent it.
func (l *Lab) Dial(ctx context.Context, end, addr string) (net.Conn, error) {
	if !netfault.IsClient(end) {
		return nil, fmt.Errorf("a client's name is %q or starts with %q, unlike %q", ClientEnd, ClientEnd+"-", end)
	}
	// go-redis dials in the background. A failover client that reaches a sentinel after Lab.Close has closed the client subscribes there, and
	// tries to do so again forever.
	if l.ctx.Err() != nil {
		return nil, ErrClosed
	}
	if l.inBubble() {
		var err error
		if ctx, err = l.keepTimeGoing(ctx, end, addr); err != nil {
			l.clientNames.noteConnect(end)
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
		}
	}
	return l.dial(ctx, end, addr)
}

// inBubble reports whether the lab is in a synctest bubble, where waiting for a mutex stops time. A lab in simulated time that has real
// ports is not: its whole process has a simulated clock.
func (l *Lab) inBubble() bool {
	can := l.backend.Capabilities()
	return can.SimulatedTime && can.OwnPorts
}

// IsSilent reports whether a client with the given name would wait in vain for the node at addr, because the node is paused, their link is cut
// or a slow look-up of a host name is in the way.
func (l *Lab) IsSilent(end, addr string) bool {
	nodes := l.Nodes()
	i := slices.IndexFunc(nodes, func(n *Node) bool { return n.Addr() == addr || view.NamedAddr(n.ID(), n.Addr()) == addr })
	if i < 0 {
		return l.addresses.IsVacant(addr)
	}
	id := nodes[i].ID()
	if nodes[i].Addr() != addr && l.names.Fault(id).Slow > 0 || l.names.MayBlock(nodes[i].spec) {
		return true
	}
	return nodes[i].State() == StatePaused || l.isCut(end, id, ClientLink)
}

// isCut reports whether a link is cut in at least one direction.
func (l *Lab) isCut(a, b string, class Class) bool {
	return slices.ContainsFunc(l.Faults(), func(f Fault) bool {
		return f.Kind == netfault.Cut && (f.Touches(a, b, class) || f.Touches(b, a, class))
	})
}

// sentinelRedialDelay is how long rueidis needs to reach a sentinel again in simulated time.
const sentinelRedialDelay = 50 * time.Millisecond

// keepTimeGoing adapts a dial to the libraries whose reconnects would stop simulated time.
func (l *Lab) keepTimeGoing(ctx context.Context, end, addr string) (context.Context, error) {
	switch simtime.CallingDialer() {
	case simtime.HoldsMutex:
		if l.IsSilent(end, addr) {
			return ctx, os.ErrDeadlineExceeded
		}
		return netfault.WithoutWaiting(ctx), nil // a name may be stale, and a node may move in this very instant
	case simtime.NeverPauses:
		return ctx, l.Clock().Sleep(ctx, sentinelRedialDelay)
	}
	return ctx, nil
}

// dial connects to a node as the given end.
func (l *Lab) dial(ctx context.Context, end, addr string) (net.Conn, error) {
	l.clientNames.noteConnect(end)
	addr, err := l.names.ResolveAddr(ctx, addr)
	if err != nil {
		return nil, err
	}
	conn, err := l.backend.Dial(ctx, end, addr)
	if err != nil || l.clientTLS == nil {
		return conn, err
	}
	c := tls.Client(conn, l.clientTLS)
	if err := c.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}

// adminConn returns a new connection from the lab itself to the node.
func (n *Node) adminConn() *adminconn.Conn {
	dial := func(ctx context.Context) (net.Conn, error) { return n.lab.dial(ctx, LabEnd, n.Addr()) }
	return adminconn.New(dial, n.spec.Password())
}

// TLSConfig returns the configuration for clients that dial the nodes themselves. Without [WithTLS] it returns nil.
func (l *Lab) TLSConfig() *tls.Config { return l.clientTLS.Clone() }

// Listen opens a port on the lab's network for a server of your own, such as an HTTP or gRPC service, or one that pretends to be a node. Nodes
// and clients reach it like a node, also in simulated time. The lab closes it.
//
//	ln, err := l.Listen("shop")
//	server := &httptest.Server{Listener: ln, Config: &http.Server{Handler: handler}}
//	server.Start()
//	defer server.Close()
//	client := &http.Client{Transport: &http.Transport{DialContext: l.Dialer("client-web")}}
func (l *Lab) Listen(id string) (net.Listener, error) {
	b, ok := l.backend.(Listener)
	if !ok {
		return nil, fmt.Errorf("listening as %s: %w on %s", id, ErrUnsupported, l.backend.Name())
	}
	ln, err := b.Listen(id)
	if err != nil {
		return nil, fmt.Errorf("listening as %s: %w", id, err)
	}
	return closeWithLab(l, ln), nil
}

// UnusedAddr returns an address where nobody listens, one for each name. The lab reserves its port until it is closed. Point a
// replica or a client at it to see its connections refused.
func (l *Lab) UnusedAddr(name string) (string, error) {
	for _, part := range []any{l.backend, l.backend.Faults()} {
		if ports, ok := part.(interface{ UnusedAddr(string) (string, error) }); ok {
			return ports.UnusedAddr(name)
		}
	}
	return "", say.Errorf("this backend cannot reserve a port: %w", "这个后端无法预留端口：%w", errors.ErrUnsupported)
}

// clientNames keeps the names that clients and faults have used, to find faults on clients that never existed: a misspelled name is not an error,
// since a client may connect after the fault.
type clientNames struct {
	mu                      sync.Mutex
	connected, usedInFaults []string
}

func (c *clientNames) noteConnect(name string) { c.add(&c.connected, name) }

func (c *clientNames) noteFault(ends ...string) {
	for _, name := range ends {
		if netfault.IsClient(name) && name != ClientEnd && name != RemoteEnd {
			c.add(&c.usedInFaults, name)
		}
	}
}

func (c *clientNames) add(list *[]string, name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = lists.AppendNew(*list, name)
}

// neverConnected lists the names that only faults have used.
func (c *clientNames) neverConnected() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.usedInFaults), func(name string) bool { return slices.Contains(c.connected, name) })
}

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialerFollowing is like Dialer, but the present addresses of the nodes go on leading to them when they move, as the host names in a
// program's configuration do.
func (l *Lab) dialerFollowing(end string, nodes ...*Node) dialFunc {
	dial, byAddr := l.Dialer(end), map[string]*Node{}
	for _, n := range nodes {
		byAddr[n.Addr()] = n
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if n := byAddr[addr]; n != nil {
			addr = n.Addr()
		}
		return dial(ctx, network, addr)
	}
}

// clusterService returns a seed address that leads to any node that is up, like a Service of Kubernetes, and a dialer that knows it. A
// cluster's client can't use dialerFollowing: its seeds are also in its slot map, where an old address must fail.
func (l *Lab) clusterService(end string) (seeds []string, dial dialFunc) {
	nodes, plain := l.seedNodes(), l.Dialer(end)
	if len(nodes) == 0 || !nodes[0].spec.HasOwnIP() {
		return nil, plain
	}
	service := "localhost:" + strconv.Itoa(nodes[0].Port()) // go-redis would put any other name in place of the loopback IPs in the slot map
	return []string{service}, func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr == service {
			up := slices.IndexFunc(nodes, func(n *Node) bool { return n.State() == StateUp })
			addr = nodes[max(up, 0)].Addr()
		}
		return plain(ctx, network, addr)
	}
}

// dialTurns keeps simulated time going while a failover client waits for a sentinel that is paused or blocked. go-redis holds a mutex
// during that wait, and simulated time stands still as soon as another dial or Close waits for the mutex. So these wait for a channel first.
type dialTurns struct {
	lab  *Lab
	turn chan struct{} // full while somebody may hold the mutex
}

// endTurnKey is the context key of the function that ends a dial's turn.
type endTurnKey struct{}

// newFailoverClient returns an observed client. The lab closes it.
func (o *Observer) newFailoverClient(fo *redis.FailoverOptions) *redis.Client {
	t := dialTurns{o.lab, make(chan struct{}, 1)}
	inBubble := o.lab.inBubble()
	if inBubble {
		fo.Dialer = t.endingAtMaster(fo.Dialer)
	}
	failoverClientDNSMu.Lock()
	c := redis.NewFailoverClient(fo)
	failoverClientDNSMu.Unlock()
	c.AddHook(failoverHook{o})
	if inBubble {
		c.AddHook(t)
	}
	closeWithLab(o.lab, closerInTurn{t, c})
	return c
}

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

// endingAtMaster returns a dialer that ends the turn once the sentinels have answered, so that dials to the master don't wait for each other.
func (t dialTurns) endingAtMaster(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		end, hasTurn := ctx.Value(endTurnKey{}).(func())
		if n := t.lab.Node(t.lab.addresses.NodeIDs()[addr]); hasTurn && n != nil && !n.spec.Sentinel {
			end()
		}
		return dial(ctx, network, addr)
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
