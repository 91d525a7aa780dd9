package inproc

import (
	"redislab/lab"
	"redislab/lab/backend"
)

// PlaceAt implements backend.IPChanger.
func (b *Backend) PlaceAt(s backend.NodeSpec, ip string, port int) (backend.Place, error) {
	if port == 0 && s.Port == 0 && b.heldPorts != nil {
		err := b.heldPorts.take(s.PortGroup(), func(held int) (err error) {
			port, err = b.fabric.CommonPort(s.PortGroup(), held, s.Cluster)
			return err
		})
		if err != nil {
			return backend.Place{}, err
		}
	}
	p, err := backend.PlaceOn(b.fabric, s, ip, port)
	if s.HasOwnIP() {
		p.Directives = append(p.Directives, lab.Set("bind-source-addr", ip))
	} else { // the other nodes may be in protected mode, so it must go on dialling from 127.0.0.1
		p.Announce = ip
	}
	return p, err
}

// Vacate implements backend.IPChanger.
func (b *Backend) Vacate(p backend.Place) {
	b.fabric.Vacate(p.Addr)
	b.fabric.Vacate(p.Bus)
}
