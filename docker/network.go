package docker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"

	"redislab/lab/backend"
)

// loopback is the host of a node's address on this machine.
const loopback = "127.0.0.1"

// NewNetwork creates a Docker network for [WithNetwork], as network.New of testcontainers-go does. It also works where the reaper's image
// can't be pulled: testcontainers-go reads its settings only once, so this package must turn the reaper off before any other call.
func NewNetwork(ctx context.Context, opts ...network.NetworkCustomizer) (*testcontainers.DockerNetwork, error) {
	engine, _, err := openEngine(ctx, settings{})
	if err != nil {
		return nil, err
	}
	defer engine.Close()
	return network.New(ctx, opts...)
}

// userNetwork is the user's Docker network. The relay is in it, and opens the nodes' ports at its address there, which is what nodes tell
// their clients. Each alias is a small container that passes the usual port on to the relay. So all connections still go through the lab.
type userNetwork struct {
	name, aliasPrefix string
	relayIP           string                                     // the relay's
	aliases           map[string]*testcontainers.DockerContainer // by node; guarded by the pod's mu
}

// join puts a container into the network.
func (n *userNetwork) join(aliases ...string) testcontainers.CustomizeRequestOption {
	return func(req *testcontainers.GenericContainerRequest) error {
		return errors.Join(network.WithNetworkName(aliases, n.name)(req),
			testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.NetworkMode = container.NetworkMode(n.name) })(req))
	}
}

func (n *userNetwork) readRelayIP(relay *container.NetworkSettings) error {
	if e := relay.Networks[n.name]; e != nil && e.IPAddress.IsValid() {
		n.relayIP = e.IPAddress.String()
		return nil
	}
	return fmt.Errorf("it has no IPv4 address in the network %s", n.name)
}

// toNetworkAddr returns the address in the network for an address on this machine.
func (n *userNetwork) toNetworkAddr(addr string) string { return swapHost(addr, loopback, n.relayIP) }

// toLocalAddr is the reverse of public. Without a network, it returns addr.
func (n *userNetwork) toLocalAddr(addr string) string {
	if n == nil {
		return addr
	}
	return swapHost(addr, n.relayIP, loopback)
}

func swapHost(addr, from, to string) string {
	if port, found := strings.CutPrefix(addr, from+":"); found {
		return to + ":" + port
	}
	return addr
}

// aliasOf returns a node's alias, and the port that Redis has by default.
func (n *userNetwork) aliasOf(s backend.NodeSpec) (host, port string) {
	if s.Sentinel {
		return n.aliasPrefix + s.ID, "26379"
	}
	return n.aliasPrefix + s.ID, "6379"
}

// addAlias makes a node's alias lead to its address.
func (p *pod) addAlias(ctx context.Context, s backend.NodeSpec, addr string) error {
	p.mu.Lock()
	old := p.userNetwork.aliases[s.ID]
	p.mu.Unlock()
	if old != nil { // of a node that was removed
		if err := removeContainer(p.engine, old.GetContainerID()); err != nil {
			return err
		}
	}
	host, port := p.userNetwork.aliasOf(s)
	c, err := p.runListeningHelper(ctx, []string{"forward", ":" + port, addr}, p.userNetwork.join(host))
	if err != nil {
		return fmt.Errorf("making the alias %s: %w", host, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.userNetwork.aliases[s.ID] = c
	return nil
}

// withRemoteAddr returns a connection whose remote address is addr. go-redis drops connections to any other address than the master's when
// sentinels announce one.
func withRemoteAddr(c net.Conn, addr string) net.Conn {
	ap, err := netip.ParseAddrPort(addr)
	if err != nil {
		return c
	}
	return remoteAddrConn{c, net.TCPAddrFromAddrPort(ap)}
}

type remoteAddrConn struct {
	net.Conn
	remote net.Addr
}

func (c remoteAddrConn) RemoteAddr() net.Addr { return c.remote }

// mergedListener accepts the connections of several listeners.
type mergedListener struct {
	listeners  []net.Listener
	accepted   chan acceptResult
	closed     chan struct{}
	once       sync.Once
	goroutines sync.WaitGroup
}

type acceptResult struct {
	conn net.Conn
	err  error
}

func mergeListeners(all ...net.Listener) net.Listener {
	m := &mergedListener{listeners: all, accepted: make(chan acceptResult), closed: make(chan struct{})}
	for _, l := range all {
		m.goroutines.Go(func() { m.acceptFrom(l) })
	}
	return m
}

func (m *mergedListener) acceptFrom(l net.Listener) {
	for {
		c, err := l.Accept()
		select {
		case m.accepted <- acceptResult{c, err}:
		case <-m.closed:
			if err == nil {
				c.Close()
			}
			return
		}
	}
}

func (m *mergedListener) Accept() (net.Conn, error) {
	select {
	case a := <-m.accepted:
		return a.conn, a.err
	case <-m.closed:
		return nil, net.ErrClosed
	}
}

func (m *mergedListener) Addr() net.Addr { return m.listeners[0].Addr() }

func (m *mergedListener) Close() (err error) {
	m.once.Do(func() { close(m.closed) })
	for _, l := range m.listeners {
		err = errors.Join(err, l.Close())
	}
	m.goroutines.Wait()
	return err
}
