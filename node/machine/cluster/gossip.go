package cluster

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/version"
)

// minGossipEntries is the least number of nodes that a packet tells about, if there are as many. In a large cluster, a packet tells about a tenth
// of the nodes.
const minGossipEntries = 3

// sendPing sends a PING, PONG or MEET with what we know about some other nodes.
func (m *Machine) sendPing(l *link, kind bus.Type) {
	if !l.inbound && kind == bus.Ping {
		l.node.pingSentAt = m.now
	}
	if !l.inbound && kind == bus.Meet {
		l.node.meetSentAt = m.now
	}
	p := m.newPacket(kind)
	p.Gossip = m.chooseGossip(p.Gossip)
	m.addExtensions(p, l)
	m.links.send(l, p)
}

// chooseGossip chooses nodes at random, and adds all nodes that may be failing, because reports about them must spread fast.
// It uses the room of spare.
func (m *Machine) chooseGossip(spare []bus.Gossip) []bus.Gossip {
	fresh := len(m.nodes) - 2 // without us and the receiver
	wanted := min(max(len(m.nodes)*cmp.Or(m.options.GossipPercent, 10)/100, minGossipEntries), fresh)
	if wanted <= 0 && m.failures.pfailNodes == 0 {
		return nil
	}
	list := slices.Grow(spare[:0], max(wanted, 0)+m.failures.pfailNodes)
	m.gossipPacketCount++
	for tries := 3 * wanted; tries > 0 && fresh > 0 && len(list) < wanted; tries-- {
		n := m.nodes[m.rand.IntN(len(m.nodes))]
		switch {
		case n == m.me || n.hasFlag(bus.PFail) || n.lastGossip == m.gossipPacketCount:
		case n.hasFlag(bus.InHandshake|bus.NoAddr) || n.link == nil && n.slotCount == 0:
			fresh--
		default:
			n.lastGossip = m.gossipPacketCount
			list = append(list, n.gossipEntry())
			fresh--
		}
	}
	for i, failing := 0, m.failures.pfailNodes; i < len(m.nodes) && failing > 0; i++ {
		if n := m.nodes[i]; n.hasFlag(bus.PFail) && !n.hasFlag(bus.InHandshake|bus.NoAddr) {
			list = append(list, n.gossipEntry())
			failing--
		}
	}
	return list
}

func (n *node) gossipEntry() bus.Gossip {
	return bus.Gossip{ID: n.id, PingSent: uint32(n.pingSentAt / 1000), PongTime: uint32(n.pongReceivedAt / 1000), IP: n.ip, Port: uint16(n.port),
		BusPort: uint16(n.busPort), Flags: n.flags, PlainPort: uint16(n.otherPort)}
}

// processGossip processes what a packet says about other nodes. sender is nil if we don't know it.
func (m *Machine) processGossip(sender *node, list []bus.Gossip) {
	for i := range list {
		g := &list[i]
		if n := m.byID[g.ID]; n != nil {
			m.processGossipEntry(sender, n, g)
			continue
		}
		// Only a node of our own cluster may introduce others: those that a stranger knows may belong to another cluster.
		if sender == nil || g.Flags&bus.NoAddr != 0 || !validID(g.ID) || m.members.isBanned(g.ID) {
			continue
		}
		n := newNode(g.ID, g.Flags&^bus.Myself)
		n.createdAt = m.now
		n.setAddress(g)
		m.add(n)
		m.emitNodeEvent(n, sender)
	}
}

// processGossipEntry processes what another node says about a node that we know.
func (m *Machine) processGossipEntry(sender, n *node, g *bus.Gossip) {
	down := g.Flags&(bus.Failed|bus.PFail) != 0
	if sender != nil && n != m.me && (m.failures.countsAsReporter(sender) || m.version.Behaves(fastElectionSince)) {
		m.failures.recordFailureReport(sender, n, down)
	}
	if down {
		return
	}
	if n.pingSentAt == 0 && m.failures.countFailureReports(n) == 0 {
		// It answered somebody else, so we need not ping it so soon. We don't believe a time in the future.
		if pong := int64(g.PongTime) * 1000; pong <= m.now+500 && pong > n.pongReceivedAt {
			n.pongReceivedAt = pong
		}
	}
	if n.hasFlag(bus.Failed|bus.PFail) && g.Flags&bus.NoAddr == 0 && !n.hasAddress(g) {
		m.links.close(n.link)
		n.setAddress(g)
		n.flags &^= bus.NoAddr
		m.logValkeyOnly("Address updated for node %s, now %s:%d", m.nodeLogName(n), n.ip, n.port)
		if m.me.isReplica() && m.me.master == n && m.version.Behaves(followsGossipSince) {
			m.emitFollow(n)
		}
	}
}

// Since this release, a replica that hears of its master's new address by gossip replicates from there. Before, it keeps dialling the old one.
const followsGossipSince = version.Valkey80

func (n *node) hasAddress(g *bus.Gossip) bool {
	return n.port == int(g.Port) && n.busPort == int(g.BusPort) && strings.EqualFold(n.ip, g.IP)
}

func (n *node) setAddress(g *bus.Gossip) {
	n.ip, n.port, n.otherPort, n.busPort = sanitizeForNodesConf(g.IP), int(g.Port), int(g.PlainPort), int(g.BusPort)
}
