package netfault

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

// Net is the network as one node sees it. It can be used as Net in node.Config.
type Net struct {
	fabric *Fabric
	nodeID string
}

// Node returns the network as the node with the given ID sees it. Its dials go over the links of this node.
func (f *Fabric) Node(id string) Net { return Net{f, id} }

// Listen opens a listening socket of the node.
func (n Net) Listen(network, address string) (net.Listener, error) {
	f := n.fabric
	if network == "unix" && f.memory == nil {
		return net.Listen(network, address) // a Unix socket is not one of the lab's links
	}
	ap, err := parseAddr(address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	if f.memory != nil {
		l, err := f.memory.listen(ap, network)
		if err == nil {
			f.setOwner(n.nodeID, ap.String())
		}
		return l, err
	}
	l := f.takeReservedListener(ap.String())
	if l == nil {
		if l, err = listenTCP(ap.String(), time.Sleep); err != nil {
			return nil, err
		}
	}
	return n.Adopt(l), nil
}

// Adopt makes a TCP listener one of the node's. Only plain TCP can be silenced in the kernel, not Multipath TCP.
func (n Net) Adopt(l net.Listener) net.Listener {
	n.fabric.addListener(n.nodeID, l)
	return &listener{Listener: l, fabric: n.fabric, nodeID: n.nodeID}
}

func (f *Fabric) addListener(id string, l net.Listener) {
	f.setOwner(id, l.Addr().String())
	f.mu.Lock()
	defer f.mu.Unlock()
	f.openListeners[l.Addr().String()] = l
	if tcp, ok := l.(*net.TCPListener); ok { // the power may have changed since the caller took l
		dropIncoming(tcp, f.isPoweredOffLocked(id) && !f.silentInUserSpace.Load())
	}
}

// Serve opens a listening socket, on any free port, for a server that is not a node. The deadlines of its connections are on the machine's
// time, as the server expects.
func (f *Fabric) Serve(id string) (net.Listener, error) {
	addr, err := f.Reserve(id, 0)
	if err != nil {
		return nil, err
	}
	l, err := f.Node(id).Listen("tcp", addr)
	if err != nil {
		return nil, err
	}
	if l = (serverListener{l}); f.remoteNetwork == nil {
		return l, nil
	}
	there, err := f.listenForNodes(addr)
	if err != nil {
		_ = l.Close() // nobody has used it
		return nil, err
	}
	f.goroutines.Go(func() { f.forwardFromNodes(there) })
	return dualListener{l, there}, nil
}

// serverListener is the listening socket of a server that doesn't know the lab's clock.
type serverListener struct{ net.Listener }

func (l serverListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	switch c := accepted.(type) {
	case *conn:
		c.rd.clock, c.wd.clock = clock.Wall{}, clock.Wall{}
	case *memConn:
		c.rd.clock, c.wd.clock = clock.Wall{}, clock.Wall{}
	}
	return accepted, err
}

// Dial connects as the node.
func (n Net) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return n.fabric.dial(ctx, n.nodeID, network, address)
}

// setOwner records that an address belongs to a node, unless it is already registered as that.
func (f *Fabric) setOwner(id, addr string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ownersByAddr[addr].nodeID != id {
		f.ownersByAddr[addr] = addrOwner{nodeID: id}
	}
}

// Dial connects as a client or as the lab.
func (f *Fabric) Dial(ctx context.Context, from, address string) (net.Conn, error) {
	return f.dial(ctx, from, "tcp", address)
}

func (f *Fabric) dial(ctx context.Context, from, network, address string) (net.Conn, error) {
	ap, err := parseAddr(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	if err := f.awaitOwner(ctx, ap); err != nil {
		return nil, dialError(network, ap.String(), err)
	}
	to := f.ownerOf(ap.String())
	if err := f.awaitHandshake(ctx, from, to.nodeID, f.classOf(to, from)); err != nil {
		return nil, dialError(network, ap.String(), err)
	}
	var c net.Conn
	switch {
	case f.memory != nil:
		c, err = f.memory.dial(ctx, f, from, to, ap)
	case from == LabEnd && f.IsPoweredOff(to.nodeID): // the lab itself never waits for a fault
		err = errRefused()
	case f.isPortHeld(ap.String()): // spares a socket: each sentinel dials a dead node some thirty times a second
		err = errRefused()
	case f.remoteNetwork != nil && to.nodeID == "": // an address that exists only in the nodes' network
		c, err = f.dialNode(ctx, f.dialSource(from, ap.Addr()), ap.String())
	default:
		c, err = f.dialTCP(ctx, from, to, ap)
	}
	if err != nil {
		return nil, dialError(network, ap.String(), err)
	}
	return c, nil
}

func (f *Fabric) dialTCP(ctx context.Context, from string, to addrOwner, ap netip.AddrPort) (net.Conn, error) {
	inner, local, err := f.dialAs(ctx, from, ap)
	if err != nil {
		return nil, err
	}
	forget := func() { f.forgetDial(local) }
	if rule.IsClient(from) || from == LabEnd {
		// The accepting end handles both directions. The deadlines of this end are set by its user, on the machine's time.
		return &clientConn{TCPConn: inner, forgetDial: forget}, nil
	}
	c := f.wrapConn(inner, f.link(to.nodeID, from, f.classOf(to, from)), nil, forget)
	c.inStream.isReply = true
	return f.pair(c), nil
}

func (f *Fabric) forgetDial(local string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.dialled, local)
}

// clientConn is the dialling end of a client's connection.
type clientConn struct {
	*net.TCPConn
	once       sync.Once
	forgetDial func()
}

func (c *clientConn) Close() error {
	err := c.TCPConn.Close()
	c.once.Do(c.forgetDial)
	return err
}

// listener is a node's listening socket.
type listener struct {
	net.Listener
	fabric *Fabric
	nodeID string
}

// Close stops listening, but keeps the port so that nobody else gets it.
func (l *listener) Close() error { return l.fabric.holdPort(l.Listener) }

// Accept tells nodes from clients by the port from which they dial, and puts the connection on the link to them.
func (l *listener) Accept() (net.Conn, error) {
	inner, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	f := l.fabric
	from := f.endDialingFrom(inner.RemoteAddr())
	class := f.classOf(f.ownerOf(l.Addr().String()), from)
	in, out := f.link(from, l.nodeID, class), (*link)(nil)
	if rule.IsClient(from) || from == LabEnd {
		out = f.link(l.nodeID, from, class)
	}
	c := f.wrapConn(inner.(*net.TCPConn), in, out, nil)
	f.countAccepted(c, inner.RemoteAddr(), l.Addr())
	return f.pair(c), nil
}

// wasDialledByFabric reports whether a connection from an address was made by dial, which has already waited for the link.
func (f *Fabric) wasDialledByFabric(remote net.Addr) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, dialled := f.dialled[remote.String()]
	return dialled
}

// endDialingFrom returns the end that dials from an address.
func (f *Fabric) endDialingFrom(remote net.Addr) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if from, ok := f.dialled[remote.String()]; ok {
		return from
	}
	if host, _, err := net.SplitHostPort(remote.String()); err == nil {
		if from, ok := f.nodesBySourceHost[host]; ok {
			return from
		}
	}
	return rule.ClientEnd
}
