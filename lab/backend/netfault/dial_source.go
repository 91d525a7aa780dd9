package netfault

import (
	"net"
	"net/netip"

	"redislab/lab/view/rule"
)

// RemoteEnd is a client that seems to Redis to be on another machine. It dials from 127.0.0.2: protected mode considers 127.0.0.1 and ::1
// local, but not the rest of the loopback network.
const (
	RemoteEnd  = rule.ClientEnd + "-remote"
	remoteHost = "127.0.0.2"
)

// HasHosts reports whether this machine has more loopback addresses than 127.0.0.1. Linux has them all, macOS only that one.
func HasHosts() bool {
	l, err := net.Listen("tcp", remoteHost+":0")
	return err == nil && l.Close() == nil
}

// SetDialSource sets the loopback address from which the node dials, as bind-source-addr does. Any other text means the usual address:
// Redis, too, continues without an address that it cannot have.
func (n Net) SetDialSource(ip string) { n.fabric.setDialSource(n.nodeID, ip) }

func (f *Fabric) setDialSource(from, ip string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.dialSources, from)
	if host, err := netip.ParseAddr(ip); err == nil && host.IsLoopback() {
		f.dialSources[from] = host
	}
}

// dialSource returns the address from which an end dials to.
func (f *Fabric) dialSource(from string, to netip.Addr) netip.Addr {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch host := f.dialSources[from]; {
	case host.IsValid() && host.Is4() == to.Is4():
		return host
	case to.Is4():
		return netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return netip.IPv6Loopback()
}

// IsOutsider reports whether a connection that a node has accepted was dialled without the fabric.
func (f *Fabric) IsOutsider(accepted net.Conn) bool {
	_, isSocket := accepted.(*conn)
	return isSocket && !f.wasDialledByFabric(accepted.RemoteAddr())
}
