package adopt

import (
	"context"
	"net"
	"sync"
	"syscall"
	"time"

	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// Peer is the node that a client dials while it holds a lock.
type Peer struct {
	IsSilent   func() bool
	Subscribe  func() (events <-chan view.Event, cancel func())
	Softenings *Softenings
}

type peerKey struct{}

// WithLockHeld marks a dial for [GuardHandshake] and [GuardTLS]. They cover a fault that strikes between the dial and
// the end of its handshake. Both happen in one simulated instant, so the handshake fails at once, as if the fault had
// come before the dial.
func WithLockHeld(ctx context.Context, p Peer) context.Context {
	return context.WithValue(ctx, peerKey{}, p)
}

// GuardHandshake wraps the connection of a marked dial. It returns other connections as they are.
func GuardHandshake(dialCtx context.Context, conn net.Conn) net.Conn {
	peer, ok := dialCtx.Value(peerKey{}).(Peer)
	if !ok {
		return conn
	}
	return keepCheckable(&handshakeConn{Conn: conn, peer: peer, dialedAt: time.Now()}, conn)
}

// Unguarded returns the connection that [GuardHandshake] has wrapped. It returns other connections as they are.
func Unguarded(conn net.Conn) net.Conn {
	inner := conn
	if checkable, ok := conn.(checkableConn); ok {
		inner = checkable.Conn
	}
	if guarded, ok := inner.(*handshakeConn); ok {
		return guarded.Conn
	}
	return conn
}

// GuardTLS guards the TLS handshake of a marked dial, until stop is called.
func GuardTLS(dialCtx context.Context, conn net.Conn) (stop func()) {
	peer, ok := dialCtx.Value(peerKey{}).(Peer)
	if !ok {
		return func() {}
	}
	return peer.timeOutWhenSilent(conn)
}

type handshakeConn struct {
	net.Conn
	peer     Peer
	dialedAt time.Time
}

func (c *handshakeConn) Read(p []byte) (int, error) {
	if time.Now().Equal(c.dialedAt) && simtime.ConnectsSubscriber() {
		defer c.peer.timeOutWhenSilent(c.Conn)()
	}
	return c.Conn.Read(p)
}

// timeOutWhenSilent ends the reads of conn if the peer is silent before stop is called.
func (p Peer) timeOutWhenSilent(conn net.Conn) (stop func()) {
	events, cancel := p.Subscribe()
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for !p.IsSilent() {
			if _, ok := <-events; !ok {
				return
			}
		}
		p.Softenings.Note(FailedHandshake)
		_ = conn.SetReadDeadline(time.Now()) // on a closed connection, the reads end anyway
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// keepCheckable returns a wrapper through which go-redis still sees whether the inner connection has ended.
func keepCheckable(wrapper, inner net.Conn) net.Conn {
	raw, ok := inner.(syscall.Conn)
	if !ok {
		return wrapper
	}
	return checkableConn{wrapper, raw}
}

type checkableConn struct {
	net.Conn
	raw syscall.Conn
}

func (c checkableConn) SyscallConn() (syscall.RawConn, error) { return c.raw.SyscallConn() }
