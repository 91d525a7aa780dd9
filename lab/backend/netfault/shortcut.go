package netfault

import (
	"context"
	"errors"
	"net"
	"time"

	"redislab/lab/view/rule"
)

// SetRequestLatency makes the dials and requests of all clients take time. Call it after SetLatency, which resets it.
func (f *Fabric) SetRequestLatency(d time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := rule.Rule{Kind: rule.Delay, From: rule.ClientEnd, To: rule.AnyNode, OneWay: true, Delay: d}
	f.baseLatencyRules = append(f.baseLatencyRules, r)
	f.updateLinks()
}

// Shortcut is a view of a fabric on loopback TCP in which nodes also listen in memory. Only clients that dial by themselves then need
// sockets. Hundreds of labs a minute would otherwise use up the machine's ports, since Linux keeps each for a minute after its use.
type Shortcut struct {
	Net
	memory *memNetwork
}

// lastEphemeralPort is the highest port that Linux dials from. Dials in memory start above it, so that an address names one client.
const lastEphemeralPort = 60999

// NewShortcut returns a shortcut without listeners.
func (f *Fabric) NewShortcut() *Shortcut {
	return &Shortcut{f.Node(LabEnd), &memNetwork{listeners: map[string]*memListener{}, lastDialPort: lastEphemeralPort}}
}

// As returns the shortcut as a node or client sees it.
func (s Shortcut) As(end string) Shortcut {
	s.nodeID = end
	return s
}

// Dial connects in memory if a node listens there, and by TCP otherwise.
func (s Shortcut) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	s.memory.mu.Lock()
	l := s.memory.listeners[address]
	s.memory.mu.Unlock()
	if l == nil {
		return s.Net.Dial(ctx, network, address)
	}
	f, to := s.fabric, s.fabric.ownerOf(address)
	if err := f.awaitHandshake(ctx, s.nodeID, to.nodeID, f.classOf(to, s.nodeID)); err != nil {
		return nil, dialError(network, address, err)
	}
	c, err := s.memory.dial(ctx, f, s.nodeID, to, l.addr.AddrPort())
	if err != nil {
		return nil, dialError(network, address, err)
	}
	if ofNode, ok := c.(*memConn); ok {
		return shortcutConn{ofNode}, nil
	}
	return c, nil
}

// Listen listens on a socket and in memory.
func (s Shortcut) Listen(network, address string) (net.Listener, error) {
	socket, err := s.Net.Listen(network, address)
	if err != nil || network == "unix" {
		return socket, err
	}
	addr, _ := parseAddr(socket.Addr().String()) // the kernel's own
	memory, err := s.memory.listen(addr, network)
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	l := shortcutListener{memory.(*memListener), socket, make(chan net.Conn)}
	s.fabric.goroutines.Go(func() {
		for c, err := socket.Accept(); err == nil; c, err = socket.Accept() {
			select {
			case l.fromSocket <- c:
			case <-l.closed:
				c.Close()
			}
		}
	})
	return l, nil
}

type shortcutListener struct {
	*memListener
	socket     net.Listener
	fromSocket chan net.Conn
}

func (l shortcutListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.acceptQueue:
		return shortcutConn{c}, nil
	case c := <-l.fromSocket:
		return c, nil
	case <-l.closed:
		return nil, l.errClosed()
	}
}

func (l shortcutListener) Close() error { return errors.Join(l.memListener.Close(), l.socket.Close()) }

type shortcutConn struct{ *memConn }

// NotifyReadable declines, since only a fabric in memory has the buffers for it.
func (shortcutConn) NotifyReadable(func()) bool { return false }
