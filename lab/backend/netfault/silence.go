package netfault

import (
	"context"
	"net"
	"syscall"
	"time"
)

// SilenceInUserSpace makes later calls of PowerOff work on Linux as on other systems: the ports accept connections, and nothing answers.
// It is for a process in simulated time, which doesn't wait for the kernel's timers.
func (f *Fabric) SilenceInUserSpace() { f.silentInUserSpace.Store(true) }

// silencePorts keeps the ports of a node from refusing connections. The caller holds f.mu.
func (f *Fabric) silencePorts(id string) {
	for addr, owner := range f.ownersByAddr {
		if owner.nodeID != id || f.memory != nil || f.closed {
			continue
		}
		l := f.openListeners[addr]
		if l == nil {
			l = f.reserveLocked(addr)
		}
		if tcp, ok := l.(*net.TCPListener); ok && !f.silentInUserSpace.Load() {
			dropIncoming(tcp, true)
		}
	}
}

// reserveLocked returns the reserved listener of an address, and opens it if necessary. It returns nil if somebody else has the port.
func (f *Fabric) reserveLocked(addr string) net.Listener {
	if l := f.relisten(addr); l != nil {
		f.reservedListeners[addr] = l
	} else if f.reservedListeners[addr] == nil {
		if l, err := listenOnce(addr); err == nil {
			f.reservedListeners[addr] = l
		}
	}
	return f.reservedListeners[addr]
}

// unsilencePorts undoes silencePorts, and resets the connections that nobody has accepted. The caller holds f.mu.
func (f *Fabric) unsilencePorts(id string) {
	for addr, owner := range f.ownersByAddr {
		if owner.nodeID != id {
			continue
		}
		if l, ok := f.openListeners[addr].(*net.TCPListener); ok {
			dropIncoming(l, false)
		}
		if l, ok := f.reservedListeners[addr].(*net.TCPListener); ok {
			dropIncoming(l, false)
			delete(f.reservedListeners, addr)
			_ = f.holdPortLocked(l) // the node's start reports a port that is lost
		}
	}
}

// sender returns the node whose power the connection's socket depends on, or "".
func (c *conn) sender() string {
	if c.outLink == nil || c.outLink.to == LabEnd {
		return ""
	}
	return c.outLink.from
}

// silence makes the socket ignore its peer, and end with a reset. The fabric's own dials are left to the cut link: their keepalive is not
// the program's choice.
func (c *conn) silence(isOwnDial bool, ackDeadline time.Time) {
	_ = c.TCPConn.SetLinger(0)        // fails only on a closed socket
	_ = c.TCPConn.SetKeepAlive(false) // a probe is a sign of life
	if isOwnDial || c.fabric.silentInUserSpace.Load() {
		return
	}
	// If the ACK of the last reply were dropped, the retransmissions would keep restarting the peer's keepalive timer.
	for time.Now().Before(ackDeadline) && lookUpSocket(c.LocalAddr(), c.RemoteAddr()).hasUnacked {
		time.Sleep(time.Millisecond)
	}
	dropIncoming(c.TCPConn, true)
}

// SyscallConn fails once a fault affects what the connection sends. A node that ends would shut down the raw socket,
// and that FIN would go around the link.
func (c *conn) SyscallConn() (syscall.RawConn, error) {
	if c.writeFlow() != nil {
		return nil, syscall.ENETDOWN
	}
	return c.TCPConn.SyscallConn()
}

const (
	maxAckDelay      = 250 * time.Millisecond // Linux delays an ACK for up to 200 ms
	peerPollInterval = 200 * time.Millisecond
)

// socketState is what the kernel says about a socket on this machine.
type socketState struct{ exists, isOpen, hasUnacked bool }

// WatchPeer watches a TCP connection that a listener of a Fabric has just accepted. It returns when ctx or the connection ends, or when the
// peer gives up its socket behind a cut link, where Read can't tell. It calls onSend while bytes of the peer can't arrive. A peer whose socket
// can't be looked up counts as open until its FIN arrives.
func WatchPeer(ctx context.Context, accepted net.Conn, onSend func()) {
	c := accepted.(*conn)
	isVisible := lookUpSocket(c.RemoteAddr(), c.LocalAddr()).exists
	for {
		var poll <-chan time.Time
		effect, changed := c.inLink.state()
		if effect.Cut {
			peer := lookUpSocket(c.RemoteAddr(), c.LocalAddr())
			in, _ := c.flows()
			if isVisible && !peer.isOpen || !isVisible && in != nil && in.hasEnded() {
				return
			}
			if peer.hasUnacked || in != nil && in.holdsBytes() {
				onSend()
			}
			poll = time.After(peerPollInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-c.aborted:
			return
		case <-changed:
		case <-poll:
		}
	}
}

// holdsBytes reports whether bytes wait in the flow. The kernel acknowledges those that come just before its socket is silenced.
func (q *flow) holdsBytes() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queued.Len() > 0
}

// hasEnded reports whether the writer has finished, even if the reader can't know yet.
func (q *flow) hasEnded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.isWriterClosed
}
