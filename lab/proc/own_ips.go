package proc

import (
	"net"
	"strconv"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
)

// PlaceAt implements backend.IPChanger. A process with an IP of its own listens and dials there, so that it and its peers find out its
// address as in any network. The proxy has the public port on the same IP, and the process has another one.
func (b *Backend) PlaceAt(s backend.NodeSpec, ip string, port int) (backend.Place, error) {
	p, err := backend.PlaceOn(b.fabric, s, ip, port)
	if err != nil {
		return backend.Place{}, err
	}
	if !s.HasOwnIP() {
		return b.behindProxy(s, p, ip)
	}
	if p.ListenPort, err = b.fabric.CommonPort("behind the proxy: "+s.PortGroup(), 0, s.Cluster); err != nil {
		return backend.Place{}, err
	}
	p.Directives = b.bindDirectives(ip)
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, public := range clientAndBusAddrs(p.Addr, p.Bus) {
		b.innerAddrByPublic[public] = net.JoinHostPort(ip, strconv.Itoa(p.ListenPort+i*netfault.BusOffset))
	}
	return p, nil
}

// Vacate implements backend.IPChanger.
func (b *Backend) Vacate(p backend.Place) {
	b.fabric.Vacate(p.Addr)
	b.fabric.Vacate(p.Bus)
}
