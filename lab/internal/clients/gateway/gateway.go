// Package gateway gives a program outside the lab addresses of its own for the nodes. Its connections then appear on the lab's network
// under one name, so that faults can single it out. The gateway also translates the addresses in redirects and in the replies of sentinels,
// so that the program stays on its own addresses, even behind mapped ports.
package gateway

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"sync"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/forward"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Node is a node behind the gateway.
type Node struct {
	ID         string
	Addr       func() string // where it is now
	IsSentinel bool
	IsRunning  func() bool
}

// Config describes a gateway.
type Config struct {
	Nodes []Node
	Dial  func(ctx context.Context, addr string) (net.Conn, error)
	TLS   *tls.Config // for accepting connections; nil without TLS

	// Listen opens the next port. If it is nil, the gateway uses free ports on loopback, which refuse connections while their node is down.
	Listen func() (net.Listener, error)
	// Announce returns where a client finds one of the gateway's ports. via is the host at which the client has connected.
	Announce func(via string, port int) (string, int)
	// OnCommand is called before a command is passed on to a node that keeps data, unless clients send it by themselves when they connect.
	OnCommand func()

	// Network is the nodes' network, or nil. While a node has no power there, its port is silent. A connection from Dial then stays open
	// until the program gives up its socket, and gets none of the program's bytes.
	Network *netfault.Fabric
	// OnSilentSend, if not nil, is called repeatedly while a program has sent bytes to a silent port that its kernel can't deliver.
	OnSilentSend func()
}

// Gateway has one port for each node.
type Gateway struct {
	cfg         Config
	ports       *netfault.Fabric // keeps the ports of nodes that are down, and silences those without power
	portByID    map[string]int   // by the node's ID
	goroutines  sync.WaitGroup
	undelivered sync.Map // the node's ID for each open connection on which the program has sent bytes to a silent port

	mu        sync.Mutex
	listeners map[string]net.Listener // by the node's ID; nil after Close
	connsCtx  context.Context         // ends the present connections
	dropConns context.CancelFunc
}

// Open opens the gateway's ports.
func Open(cfg Config) (*Gateway, error) {
	g := &Gateway{cfg: cfg, ports: netfault.New(clock.Wall{}, 0), portByID: map[string]int{}, listeners: map[string]net.Listener{}}
	g.connsCtx, g.dropConns = context.WithCancel(context.Background())
	if cfg.OnSilentSend == nil {
		g.cfg.OnSilentSend = func() {}
	}
	for _, n := range cfg.Nodes {
		l, err := g.listen(n.ID)
		if err != nil {
			g.Close()
			return nil, say.Errorf("opening a port for clients: %w", "为客户端打开端口：%w", err)
		}
		g.listeners[n.ID], g.portByID[n.ID] = l, l.Addr().(*net.TCPAddr).Port
	}
	if cfg.Network != nil {
		cfg.Network.SharePower(g.ports)
	}
	for _, n := range cfg.Nodes {
		g.accept(g.listeners[n.ID], n)
	}
	return g, g.Sync()
}

func (g *Gateway) listen(id string) (net.Listener, error) {
	if g.cfg.Listen == nil {
		return g.ports.Serve(id)
	}
	l, err := g.cfg.Listen()
	if err != nil {
		return nil, err
	}
	return g.ports.Node(id).Adopt(l), nil
}

// Port returns the gateway's port for the node that has an address now, by IP or by host name; 0 if there is none. A port follows its node when that moves.
func (g *Gateway) Port(addr string) int {
	for _, n := range g.cfg.Nodes {
		if n.Addr() == addr || view.NamedAddr(n.ID, n.Addr()) == addr {
			return g.portByID[n.ID]
		}
	}
	return 0
}

// Sync makes the ports of nodes that have ended refuse connections, and those of nodes that have started accept them again.
func (g *Gateway) Sync() (err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.cfg.Listen != nil || g.listeners == nil {
		return nil
	}
	for _, n := range g.cfg.Nodes {
		switch l, running := g.listeners[n.ID], n.IsRunning(); {
		case l != nil && !running:
			err = errors.Join(err, l.Close())
			delete(g.listeners, n.ID)
		case l == nil && running:
			l, listenErr := g.ports.Node(n.ID).Listen("tcp", "127.0.0.1:"+strconv.Itoa(g.portByID[n.ID]))
			if err = errors.Join(err, listenErr); listenErr == nil {
				g.listeners[n.ID] = l
				g.accept(l, n)
			}
		}
	}
	return err
}

func (g *Gateway) accept(l net.Listener, n Node) {
	g.goroutines.Go(func() {
		forward.Accept(context.Background(), clock.Wall{}, l, func(c net.Conn) {
			g.mu.Lock()
			ctx := g.connsCtx
			g.mu.Unlock()
			g.goroutines.Go(func() { g.serve(ctx, c, n) })
		})
	})
}

// DropConns closes all connections, including those that wait for a cut link.
func (g *Gateway) DropConns() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.dropConns(); g.listeners != nil {
		g.connsCtx, g.dropConns = context.WithCancel(context.Background())
	}
}

// Close closes the ports and all connections.
func (g *Gateway) Close() {
	g.mu.Lock()
	for _, l := range g.listeners {
		_ = l.Close() // the port is free afterwards, even after an error
	}
	g.listeners = nil
	g.dropConns()
	g.mu.Unlock()
	_ = g.ports.Close() // it returns no error
	g.goroutines.Wait()
}
