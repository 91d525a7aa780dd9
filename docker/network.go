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

	"redislab/lab"
)

// loopback is the host of a node's address on this machine.
const loopback = "127.0.0.1"

// outerNetwork is the user's Docker network. The relay is in it, and opens the nodes' ports at its address there, which is what nodes tell
// their clients. Each alias is a small container that passes the usual port on to the relay. So all connections still go through the lab.
type outerNetwork struct {
	name, prefix string
	ip           string                                     // the relay's
	aliases      map[string]*testcontainers.DockerContainer // by node; guarded by the pod's mu
}

// join puts a container into the network.
func (n *outerNetwork) join(aliases ...string) testcontainers.CustomizeRequestOption {
	return func(req *testcontainers.GenericContainerRequest) error {
		return errors.Join(network.WithNetworkName(aliases, n.name)(req),
			testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.NetworkMode = container.NetworkMode(n.name) })(req))
	}
}

func (n *outerNetwork) learnAddress(relay *container.NetworkSettings) error {
	if e := relay.Networks[n.name]; e != nil && e.IPAddress.IsValid() {
		n.ip = e.IPAddress.String()
		return nil
	}
	return fmt.Errorf("it has no IPv4 address in the network %s", n.name)
}

// public returns the address in the network for an address on this machine.
func (n *outerNetwork) public(addr string) string { return rehost(addr, loopback, n.ip) }

// local is the reverse of public. Without a network, it returns addr.
func (n *outerNetwork) local(addr string) string {
	if n == nil {
		return addr
	}
	return rehost(addr, n.ip, loopback)
}

func rehost(addr, from, to string) string {
	if port, found := strings.CutPrefix(addr, from+":"); found {
		return to + ":" + port
	}
	return addr
}

// aliasOf returns a node's alias, and the port that Redis has by default.
func (n *outerNetwork) aliasOf(s lab.NodeSpec) (host, port string) {
	if s.Sentinel {
		return n.prefix + s.ID, "26379"
	}
	return n.prefix + s.ID, "6379"
}

// addAlias makes a node's alias lead to its address.
func (p *pod) addAlias(ctx context.Context, s lab.NodeSpec, addr string) error {
	p.mu.Lock()
	old := p.outer.aliases[s.ID]
	p.mu.Unlock()
	if old != nil { // of a node that was removed
		if err := remove(p.engine, old.GetContainerID()); err != nil {
			return err
		}
	}
	host, port := p.outer.aliasOf(s)
	c, err := p.runServer(ctx, []string{"forward", ":" + port, addr}, p.outer.join(host))
	if err != nil {
		return fmt.Errorf("making the alias %s: %w", host, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outer.aliases[s.ID] = c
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
	all      []net.Listener
	accepted chan accepted
	closed   chan struct{}
	once     sync.Once
	work     sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

func merge(all ...net.Listener) net.Listener {
	m := &mergedListener{all: all, accepted: make(chan accepted), closed: make(chan struct{})}
	for _, l := range all {
		m.work.Go(func() { m.acceptFrom(l) })
	}
	return m
}

func (m *mergedListener) acceptFrom(l net.Listener) {
	for {
		c, err := l.Accept()
		select {
		case m.accepted <- accepted{c, err}:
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

func (m *mergedListener) Addr() net.Addr { return m.all[0].Addr() }

func (m *mergedListener) Close() (err error) {
	m.once.Do(func() { close(m.closed) })
	for _, l := range m.all {
		err = errors.Join(err, l.Close())
	}
	m.work.Wait()
	return err
}
