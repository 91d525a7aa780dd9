package backend

import (
	"net"
	"strconv"

	"redislab/lab/backend/netfault"
)

// IPChanger is a Backend with Capabilities.ChangesIPs.
type IPChanger interface {
	Backend
	// PlaceAt is like Place for a given IP address. Port 0 asks for a port that nodes on other IPs can have too: that in s, or else
	// the same for all nodes of this kind.
	PlaceAt(s NodeSpec, ip string, port int) (Place, error)
	// Vacate takes its addresses away from a node that has ended. Dials to them hang from then on.
	Vacate(Place)
}

// PlaceOn implements PlaceAt for a node that itself listens on the address in f.
func PlaceOn(f *netfault.Fabric, s NodeSpec, ip string, port int) (p Place, err error) {
	if port == 0 {
		if port, err = f.CommonPort(s.PortGroup(), s.Port, s.Cluster); err != nil {
			return Place{}, err
		}
	}
	p = Place{Addr: net.JoinHostPort(ip, strconv.Itoa(port)), Directives: []Directive{{"bind", ip}}}
	p.Bus, err = f.ReserveAt(s.ID, p.Addr, s.Cluster)
	return p, err
}

// PortGroup names the nodes that have the same port as this one when each has an IP address of its own.
func (s NodeSpec) PortGroup() string {
	switch {
	case s.Sentinel:
		return "sentinel"
	case s.Cluster:
		return "cluster"
	}
	return "data"
}
