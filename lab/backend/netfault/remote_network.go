package netfault

import (
	"context"
	"errors"
	"net"
	"net/netip"

	"redislab/lab/internal/sockets/forward"
	"redislab/lab/say"
)

// Way leads to nodes in a network that this process is not in, such as a network of containers. Nodes there find each other at the same
// public addresses as everybody here: these are opened on both sides.
type Way interface {
	// Dial connects to an address in that network. The connection comes from source, another address there.
	Dial(ctx context.Context, source netip.Addr, addr string) (*net.TCPConn, error)
	// Listen opens a port there. The connections that it accepts are Visitors.
	Listen(addr string) (net.Listener, error)
}

// Visitor is a connection from another network. Its remote address is the client's address there.
type Visitor interface {
	net.Conn
	Socket() *net.TCPConn
}

// SetWay says that the nodes of proxies are in another network. It must be called before there are any proxies.
func (f *Fabric) SetWay(w Way) { f.remoteNetwork = w }

// socketOf returns the socket of an accepted connection.
func socketOf(c net.Conn) *net.TCPConn {
	if v, ok := c.(Visitor); ok {
		return v.Socket()
	}
	return c.(*net.TCPConn)
}

// DialNode connects, as the lab, to the address on which the node of a proxy itself listens.
func (f *Fabric) DialNode(ctx context.Context, addr string) (net.Conn, error) {
	return f.dialNode(ctx, netip.AddrFrom4([4]byte{127, 0, 0, 1}), addr)
}

// dialNode is DialNode with a source address, which the node will see.
func (f *Fabric) dialNode(ctx context.Context, source netip.Addr, addr string) (*net.TCPConn, error) {
	if f.remoteNetwork != nil {
		return f.remoteNetwork.Dial(ctx, source, addr)
	}
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: source.AsSlice()}}
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return c.(*net.TCPConn), nil
}

// listenForNodes opens a public address in the nodes' network; it returns nil when the nodes are in this network.
func (f *Fabric) listenForNodes(addr string) (net.Listener, error) {
	if f.remoteNetwork == nil {
		return nil, nil
	}
	l, err := f.remoteNetwork.Listen(addr)
	if err != nil {
		return nil, say.Errorf("in the nodes' network: %w", "节点的网络：%w", err)
	}
	return l, nil
}

// dualListener is the address of one server, opened both here and in the nodes' network.
type dualListener struct {
	net.Listener
	remote net.Listener
}

func (l dualListener) Close() error { return errors.Join(l.Listener.Close(), l.remote.Close()) }

// forwardFromNodes accepts connections to an address in the nodes' network and forwards them to the same address here.
func (f *Fabric) forwardFromNodes(l net.Listener) {
	f.acceptLoop(f.ctx, l, &f.goroutines, func(c net.Conn) {
		defer c.Close()
		defer context.AfterFunc(f.ctx, func() { _ = c.Close() })() // closed again above
		server, err := f.dial(f.ctx, f.endDialingFrom(c.RemoteAddr()), "tcp", l.Addr().String())
		if err != nil {
			return
		}
		defer server.Close()
		forward.Join(socketOf(c), server)
	})
}
