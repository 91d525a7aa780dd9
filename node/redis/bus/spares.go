package bus

// Spares keeps a few packets for reuse. A ping with its gossip takes a kilobyte, and each node of a cluster exchanges pings with every
// other. The zero value is empty, and a nil Spares keeps nothing.
type Spares struct{ packets []*Packet }

const maxSpares = 4

// Get returns an empty packet, which may have room for gossip.
func (s *Spares) Get() *Packet {
	if s == nil || len(s.packets) == 0 {
		return new(Packet)
	}
	p := s.packets[len(s.packets)-1]
	s.packets = s.packets[:len(s.packets)-1]
	return p
}

// Put takes a packet that nobody uses any more.
func (s *Spares) Put(p *Packet) {
	if s != nil && len(s.packets) < maxSpares {
		*p = Packet{Gossip: p.Gossip[:0]}
		s.packets = append(s.packets, p)
	}
}
