package fleet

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
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

const DialTimeout = 5 * time.Second

// NodeDialedAt returns the node that has an address, with its IP or its host name, or nil.
func (fl *Fleet) NodeDialedAt(addr string) *Node {
	hasAddr := func(n *Node) bool { return n.Addr() == addr || view.NamedAddr(n.ID(), n.Addr()) == addr }
	return lists.First(fl.Nodes(), hasAddr)
}

// InBubble reports whether the lab is in a synctest bubble, where waiting for a mutex stops time. A lab in simulated time that has real
// ports is not: its whole process has a simulated clock.
func (fl *Fleet) InBubble() bool {
	can := fl.backend.Capabilities()
	return can.SimulatedTime && can.OwnPorts
}

// IsSilent reports whether a client with the given name would wait in vain for the node at addr, because the node is paused, their link is cut
// or a slow look-up of a host name is in the way.
func (fl *Fleet) IsSilent(end, addr string) bool {
	n := fl.NodeDialedAt(addr)
	if n == nil {
		return fl.Addresses.IsVacant(addr)
	}
	id := n.ID()
	if n.Addr() != addr && fl.Names.Fault(id).Slow > 0 || fl.Names.MayBlock(n.spec) {
		return true
	}
	return n.State() == view.StatePaused || fl.IsCut(end, id, view.ClientLink)
}

// IsCut reports whether a link is cut in at least one direction.
func (fl *Fleet) IsCut(a, b string, class view.Class) bool {
	return slices.ContainsFunc(fl.Faults(), func(f view.Fault) bool {
		return f.Kind == rule.Cut && (f.Touches(a, b, class) || f.Touches(b, a, class))
	})
}

// TLSConfig returns the configuration for clients that dial the nodes themselves.
func (fl *Fleet) TLSConfig() *tls.Config { return fl.clientTLS.Clone() }

// Listen opens a port on the lab's network for a server of your own, such as an HTTP or gRPC service, or one that pretends to be a node.
func (fl *Fleet) Listen(id string) (net.Listener, error) {
	b, ok := fl.backend.(backend.Listener)
	if !ok {
		return nil, fmt.Errorf("listening as %s: %w on %s", id, backend.ErrUnsupported, fl.backend.Name())
	}
	ln, err := b.Listen(id)
	if err != nil {
		return nil, fmt.Errorf("listening as %s: %w", id, err)
	}
	fl.reservedAddrs.Store(ln.Addr().String(), true)
	fl.Life.AddCloser(ln)
	return ln, nil
}

// UnusedAddr returns an address where nobody listens, one for each name.
func (fl *Fleet) UnusedAddr(name string) (string, error) {
	for _, part := range []any{fl.backend, fl.backend.Faults()} {
		if ports, ok := part.(interface{ UnusedAddr(string) (string, error) }); ok {
			addr, err := ports.UnusedAddr(name)
			fl.reservedAddrs.Store(addr, true)
			return addr, err
		}
	}
	return "", say.Errorf("this backend cannot reserve a port: %w", "这个后端无法预留端口：%w", errors.ErrUnsupported)
}

// Faults returns the faults in force.
func (fl *Fleet) Faults() []view.Fault {
	if plane := fl.backend.Faults(); plane != nil {
		return plane.Rules()
	}
	return nil
}

// RestoreFaults applies faults that Faults has returned, without events.
func (fl *Fleet) RestoreFaults(faults []view.Fault) error {
	for _, f := range faults {
		if need, ok := MissingCapability(fl.backend.Capabilities(), f); ok {
			return backend.Lacks(fl.backend, need)
		}
		if err := fl.backend.Faults().Apply(f); err != nil {
			return err
		}
	}
	return nil
}

// MissingCapability returns what a backend lacks for a fault of a link, and whether it lacks anything.
func MissingCapability(c backend.Capabilities, f view.Fault) (backend.Capability, bool) {
	switch {
	case !c.Faults:
		return backend.CanFault, true
	case f.OneWay && !c.OneWay:
		return backend.CanOneWay, true
	case f.Kind != rule.Cut && !c.Delay:
		return backend.CanDelay, true
	}
	return "", false
}

// ApplyBandwidths limits the healthy links of nodes as their settings say.
func (fl *Fleet) ApplyBandwidths(nodes []backend.NodeSpec) error {
	for _, s := range nodes {
		perSecond := s.SizeSetting(backend.BandwidthSetting)
		if perSecond == 0 {
			continue
		}
		plane, ok := fl.backend.Faults().(interface{ SetBandwidth(string, int64) error })
		if !ok {
			return backend.Lacks(fl.backend, backend.CanDelay)
		}
		if err := plane.SetBandwidth(s.ID, perSecond); err != nil {
			return say.Errorf("node %s: %w", "%s：%w", s.ID, err)
		}
	}
	return nil
}

// IsReserved reports whether an address is one of [Fleet.Listen] or [Fleet.UnusedAddr].
func (fl *Fleet) IsReserved(addr string) bool {
	_, ok := fl.reservedAddrs.Load(addr)
	return ok
}

// HasTLS reports whether all connections use TLS.
func (fl *Fleet) HasTLS() bool { return fl.clientTLS != nil }

// CreateCerts gives a lab with TLS its certificates, which also name some hosts. Call it before the first node.
func (fl *Fleet) CreateCerts(hosts []string) (err error) {
	if fl.clientTLS, err = certs.Create(fl.dir, hosts); err != nil {
		return say.Errorf("making certificates: %w", "创建证书：%w", err)
	}
	return nil
}

// DialPlain connects to a node as the given end, without TLS.
func (fl *Fleet) DialPlain(ctx context.Context, end, addr string) (net.Conn, error) {
	fl.ClientNames.NoteConnect(end)
	lookup, endLookup := fl.Life.UntilClosed(ctx) // a slow answer must not outlast the lab
	addr, err := fl.Names.ResolveAddr(lookup, addr)
	endLookup()
	if err != nil {
		return nil, err
	}
	return fl.backend.Dial(ctx, end, addr)
}

// Dial is DialPlain with the lab's TLS, for its own connections.
func (fl *Fleet) Dial(ctx context.Context, end, addr string) (net.Conn, error) {
	conn, err := fl.DialPlain(ctx, end, addr)
	if err != nil || fl.clientTLS == nil {
		return conn, err
	}
	return Handshake(ctx, conn, tls.Client(conn, fl.clientTLS))
}

// TLSConn is a *tls.Conn, or something that wraps one.
type TLSConn interface {
	net.Conn
	HandshakeContext(context.Context) error
}

// Handshake returns secured after its handshake. If that fails, it closes the connection below.
func Handshake(ctx context.Context, plain net.Conn, secured TLSConn) (net.Conn, error) {
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = plain.Close() // the handshake's error says more
		return nil, err
	}
	return secured, nil
}
