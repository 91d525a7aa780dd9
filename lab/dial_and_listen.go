package lab

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/sockets/peek"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Dialer returns a function that connects clients of any kind to the lab's nodes. They appear on the lab's network under the name end, so
// that faults on client links affect them. A connection that can't be made fails after five seconds at most: go-redis leaves such a limit to
// the dialer, and closing a FailoverClient waits for a dial that is under way.
//
// A go-redis client needs it only in the cases that [Lab.Adopt] lists.
//
// With [WithTLS], the function also does the TLS handshake. Some clients do their own on top of what their dialer
// returns, such as redigo with DialUseTLS. Give those plain connections, which the same faults affect:
//
//	redigo.DialContextFunc(func(ctx context.Context, _, addr string) (net.Conn, error) {
//		return l.Backend().Dial(ctx, "client", addr)
//	})
func (l *Lab) Dialer(end string) func(ctx context.Context, network, addr string) (net.Conn, error) {
	origin, dial := caller.Find().Beyond(caller.SweepCase).Position(), l.dialer(end)
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		return dial(context.WithValue(ctx, originKey{}, origin), network, addr)
	}
}

// dialer is Dialer for the lab's own clients.
func (l *Lab) dialer(end string) dialFunc {
	return func(ctx context.Context, _, addr string) (net.Conn, error) {
		if _, hasOwnLimit := socket.OptionsOf(ctx); hasOwnLimit {
			return l.Dial(ctx, end, addr)
		}
		limit, hasOwnLimit := l.adopted.DialTimeout(ctx)
		if !hasOwnLimit {
			limit = dialTimeout
		}
		if limit > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, limit)
			defer cancel()
		}
		return l.Dial(ctx, end, addr)
	}
}

const dialTimeout = 5 * time.Second

// Dial connects to a node as a client with the given name, which is ClientEnd or starts with "client-". Faults that affect this client delay or
// prevent it.
func (l *Lab) Dial(ctx context.Context, end, addr string) (net.Conn, error) {
	if !rule.IsClient(end) {
		err := fmt.Errorf("a client's name is %q or starts with %q, unlike %q", ClientEnd, ClientEnd+"-", end)
		l.adopted.NoteMistake(ctx, err)
		return nil, err
	}
	// go-redis dials in the background. A failover client that reaches a sentinel after Lab.Close has closed the client subscribes there, and
	// tries to do so again forever.
	if l.ctx.Err() != nil {
		l.noteLateDial(ctx)
		return nil, ErrClosed
	}
	ctx = l.adopted.WithOwnTLS(ctx, l.clientTLS != nil)
	if !l.inBubble() {
		return l.dialRecorded(ctx, end, addr)
	}
	noteResult := l.adopted.NoteDial(ctx, addr)
	conn, err := l.dialInBubble(ctx, end, addr)
	_, isReserved := l.reservedAddrs.Load(addr)
	noteResult(err == nil || isReserved || l.isNodeAddr(addr))
	return conn, err
}

func (l *Lab) dialInBubble(ctx context.Context, end, addr string) (net.Conn, error) {
	dial := func(ctx context.Context) (net.Conn, error) {
		ctx, err := l.keepTimeGoing(ctx, end, addr)
		if err != nil {
			l.clientNames.noteConnect(end)
			return nil, socket.DialError(addr, err)
		}
		conn, err := l.dialRecorded(ctx, end, addr)
		if err != nil {
			return nil, err
		}
		return adopt.GuardHandshake(ctx, conn), nil
	}
	n := l.nodeDialedAt(addr)
	if n != nil && n.spec.Sentinel {
		return l.adopted.DialSentinel(ctx, slices.Index(l.Sentinels(), n), dial)
	}
	return dial(ctx)
}

// nodeDialedAt returns the node that has an address, with its IP or its host name, or nil.
func (l *Lab) nodeDialedAt(addr string) *Node {
	hasAddr := func(n *Node) bool { return n.Addr() == addr || view.NamedAddr(n.ID(), n.Addr()) == addr }
	return lists.First(l.Nodes(), hasAddr)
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
	n := l.nodeDialedAt(addr)
	if n == nil {
		return l.addresses.IsVacant(addr)
	}
	id := n.ID()
	if n.Addr() != addr && l.names.Fault(id).Slow > 0 || l.names.MayBlock(n.spec) {
		return true
	}
	return n.State() == StatePaused || l.isCut(end, id, ClientLink)
}

// isCut reports whether a link is cut in at least one direction.
func (l *Lab) isCut(a, b string, class Class) bool {
	return slices.ContainsFunc(l.Faults(), func(f view.Fault) bool {
		return f.Kind == rule.Cut && (f.Touches(a, b, class) || f.Touches(b, a, class))
	})
}

// dial connects to a node as the given end.
func (l *Lab) dial(ctx context.Context, end, addr string) (net.Conn, error) {
	l.clientNames.noteConnect(end)
	config := l.clientTLS
	if own, ok := socket.OptionsOf(ctx); ok {
		config = own.TLSFor(addr)
	}
	lookup, endLookup := l.life.UntilClosed(ctx) // a slow answer must not outlast the lab
	addr, err := l.names.ResolveAddr(lookup, addr)
	endLookup()
	if err != nil {
		return nil, err
	}
	conn, err := l.backend.Dial(ctx, end, addr)
	if err != nil || config == nil {
		return conn, err
	}
	defer adopt.GuardTLS(ctx, conn)()
	c := l.tlsClient(conn, config)
	if err := c.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}

type tlsConn interface {
	net.Conn
	HandshakeContext(context.Context) error
}

// tlsClient returns a *tls.Conn, which callers of Dial may rely on, unless a tap will hide it from go-redis.
func (l *Lab) tlsClient(conn net.Conn, config *tls.Config) tlsConn {
	if l.story.Load() == nil {
		return tls.Client(conn, config)
	}
	return peek.TLSClient(conn, config)
}

// firstLoginConn returns a new connection from the lab itself to the node, with the password of the node's spec.
func (n *Node) firstLoginConn() *adminconn.Conn { return n.connWith(n.spec.Password()) }

func (n *Node) connWith(password string) *adminconn.Conn {
	dial := func(ctx context.Context) (net.Conn, error) { return n.lab.dial(ctx, LabEnd, n.Addr()) }
	return adminconn.New(dial, password)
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
	b, ok := l.backend.(backend.Listener)
	if !ok {
		return nil, fmt.Errorf("listening as %s: %w on %s", id, ErrUnsupported, l.backend.Name())
	}
	ln, err := b.Listen(id)
	if err != nil {
		return nil, fmt.Errorf("listening as %s: %w", id, err)
	}
	l.reservedAddrs.Store(ln.Addr().String(), true)
	return closeWithLab(l, ln), nil
}

// UnusedAddr returns an address where nobody listens, one for each name. The lab reserves its port until it is closed. Point a
// replica or a client at it to see its connections refused.
func (l *Lab) UnusedAddr(name string) (string, error) {
	for _, part := range []any{l.backend, l.backend.Faults()} {
		if ports, ok := part.(interface{ UnusedAddr(string) (string, error) }); ok {
			addr, err := ports.UnusedAddr(name)
			l.reservedAddrs.Store(addr, true)
			return addr, err
		}
	}
	return "", say.Errorf("this backend cannot reserve a port: %w", "这个后端无法预留端口：%w", errors.ErrUnsupported)
}
