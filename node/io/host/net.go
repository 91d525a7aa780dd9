package host

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync/atomic"
)

// Net is the network that a node uses.
type Net interface {
	Listen(network, address string) (net.Listener, error)
	Dial(ctx context.Context, network, address string) (net.Conn, error)
}

// TryWriter is a connection that can be written to inside. TryWrite writes all of p if that needs no waiting, and reports whether it did.
type TryWriter interface{ TryWrite(p []byte) bool }

// NotifyingReader is a connection that can be read without a goroutine that waits for it.
type NotifyingReader interface {
	// NotifyReadable has ready called whenever bytes or the end of the stream may have arrived, and reports whether the connection can do
	// that. ready must neither block nor use the connection.
	NotifyReadable(ready func()) bool
	// AppendArrived appends all bytes that have arrived to p, without waiting. If the stream ends after them, it also returns Read's error.
	AppendArrived(p []byte) ([]byte, error)
}

// Listen opens a listener on the node's network.
func (h *Host) Listen(network, address string) (net.Listener, error) {
	return h.net.Listen(network, address)
}

// Dial connects to another server.
func (h *Host) Dial(ctx context.Context, address string) (net.Conn, error) {
	return h.net.Dial(ctx, "tcp", address)
}

// dialPostponer is a Net on which a dial may have to wait before anything happens.
type dialPostponer interface {
	// PostponeDial reports whether a dial to address would wait. If so, it calls start when the wait is over, on another goroutine.
	PostponeDial(address string, start func()) bool
}

// GoDial is Go for a function that begins with a Dial to address. While the network would only let the dial wait, fn has no goroutine.
// If the node ends in that time, fn is not called.
func (h *Host) GoDial(address string, fn func()) {
	start := func() {
		h.Inspect(func() {
			if !h.ended {
				h.Go(fn)
			}
		})
	}
	if n, ok := h.net.(dialPostponer); !ok || !n.PostponeDial(address, start) {
		h.Go(fn)
	}
}

// SetDialSource sets the local address that Dial connects from, "" for any. It does nothing if the network offers no choice.
func (h *Host) SetDialSource(ip string) {
	if n, ok := h.net.(interface{ SetDialSource(ip string) }); ok {
		n.SetDialSource(ip)
	}
}

// SystemNet is the operating system's network.
type SystemNet struct{ sourceAddr atomic.Pointer[string] }

// SetDialSource sets the local address that Dial connects from, "" for any.
func (s *SystemNet) SetDialSource(ip string) { s.sourceAddr.Store(&ip) }

// Listen implements Net. As in Redis, an IPv4 address accepts only IPv4 connections and an IPv6 address only IPv6 ones, so "0.0.0.0" and
// "::" can use the same port.
func (s *SystemNet) Listen(network, address string) (net.Listener, error) {
	if at, err := netip.ParseAddrPort(address); err == nil && network == "tcp" {
		network = "tcp6"
		if at.Addr().Is4() {
			network = "tcp4"
		}
	}
	var c net.ListenConfig
	c.SetMultipathTCP(false) // as in Redis; Go would first try whether the system has it, which slows the start
	return c.Listen(context.Background(), network, address)
}

// Dial implements Net.
func (s *SystemNet) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	var d net.Dialer
	if source := s.sourceAddr.Load(); source != nil && *source != "" {
		d.LocalAddr = &net.TCPAddr{IP: net.ParseIP(*source)}
		c, err := d.DialContext(ctx, network, address)
		if call := (*os.SyscallError)(nil); !errors.As(err, &call) || call.Syscall != "bind" {
			return c, err
		}
		d.LocalAddr = nil // as in Redis, a source address that isn't available is ignored
	}
	return d.DialContext(ctx, network, address)
}
