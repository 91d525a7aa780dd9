package cluster

import "redislab/node/redis/bus"

// newPacket returns a new packet with what every packet says about its sender. A replica sends its master's slots and epoch.
func (m *Machine) newPacket(kind bus.Type) *bus.Packet {
	me := m.me
	owner := me
	port, otherPort := m.announcedPorts()
	p := m.spares.Get()
	*p = bus.Packet{Type: kind, Gossip: p.Gossip, Sender: me.id, IP: m.options.AnnounceIP, Port: uint16(port), PlainPort: uint16(otherPort),
		BusPort: uint16(m.announcedBusPort()), Flags: me.flags, Down: m.health.down, CurrentEpoch: m.currentEpoch, Offset: m.data.Offset()}
	if m.dropsHistory {
		p.Offset = 0
	}
	if m.version.Offers(valkeyBusSince) {
		p.Flags |= bus.ReadsLight
	}
	if m.version.Offers(valkey9BusSince) {
		p.Flags |= bus.ReadsRepeatedMeet
	}
	if me.master != nil && me.master.hasFlag(bus.Failed) && m.version.Behaves(fastElectionSince) {
		p.Flags |= bus.MasterFailed
	}
	if me.master != nil {
		p.Master = me.master.id
		owner = me.master
	}
	p.ConfigEpoch, p.Slots = owner.configEpoch, owner.shareSlots()
	if me.isMaster() && m.manualFailover.deadline != 0 {
		p.MFlags |= bus.Paused
	}
	return p
}

// broadcastPong immediately tells all nodes what has changed here.
func (m *Machine) broadcastPong() {
	for _, n := range m.nodes {
		if n != m.me && !n.hasFlag(bus.InHandshake) && n.link != nil {
			m.sendPing(n.link, bus.Pong)
		}
	}
}

// announceChange is broadcastPong for the changes that older versions leave to the next PINGs.
func (m *Machine) announceChange() {
	if m.version.Behaves(valkey9BusSince) {
		m.broadcastPong()
	}
}

// pongSiblingReplicas tells our replication offset to the other replicas of our master.
func (m *Machine) pongSiblingReplicas() {
	for _, n := range m.nodes {
		sibling := n != m.me && n.isReplica() && n.master != nil && (n.master == m.me || n.master == m.me.master)
		if sibling && !n.hasFlag(bus.InHandshake) && n.link != nil {
			m.sendPing(n.link, bus.Pong)
		}
	}
}

func (m *Machine) sendFail(n *node) {
	p := m.newPacket(bus.Fail)
	p.Subject = n.id
	m.links.broadcast(p)
}

// sendUpdate tells a node who owns slots that it still believes to be another node's. It leaves out the slots that the owner no longer
// claims: they may have another owner by now.
func (m *Machine) sendUpdate(l *link, owner *node) {
	if l == nil {
		return
	}
	slots := *owner.slots
	for i, gone := range m.slots.unclaimed {
		slots[i] &^= gone
	}
	p := m.newPacket(bus.Update)
	p.Update = &bus.Ownership{ID: owner.id, ConfigEpoch: owner.configEpoch, Slots: &slots}
	m.links.send(l, p)
}

// Broadcast sends a message of PUBLISH to all nodes, and a message of SPUBLISH to the nodes of our shard.
func (m *Machine) Broadcast(channel, message []byte, sharded bool) {
	kind := bus.Publish
	if sharded {
		kind = bus.PublishShard
	}
	p := m.newPacket(kind)
	p.Channel, p.Message = channel, message
	to := m.nodes
	if sharded {
		owner := m.me.masterOrSelf()
		if owner == nil {
			return
		}
		to = append([]*node{owner}, owner.replicas...)
	}
	var light *bus.Packet
	if m.version.Writes(valkeyBusSince) {
		light = &bus.Packet{Type: kind, Light: true, Slots: p.Slots, Channel: channel, Message: message}
	}
	for _, n := range to {
		switch {
		case n == m.me || n.hasFlag(bus.InHandshake) || n.link == nil:
		case light != nil && n.capabilities.isValkey && n.link.up: // the first packet on a connection must name its sender
			m.links.send(n.link, light)
		default:
			m.links.send(n.link, p)
		}
	}
}

// Recycle takes back the packet of a [Send] that has been carried out, and reports whether it will reuse it. Calling it is optional.
func (m *Machine) Recycle(p *bus.Packet) bool {
	if len(p.Gossip) == 0 { // it may be in other Sends too
		return false
	}
	m.spares.Put(p)
	return true
}
