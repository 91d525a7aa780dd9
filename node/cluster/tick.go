package cluster

import (
	"cmp"
	"time"

	"redislab/node/cluster/bus"
)

// ticksPerPing is the number of ticks between two calls of pingOldest.
const ticksPerPing = int(time.Second / TickEvery)

// pingSampleSize is how many random nodes pingOldest compares.
const pingSampleSize = 5

// tick does what is due ten times a second.
func (m *Machine) tick() {
	m.ticks++
	m.connect()
	if m.ticks%ticksPerPing == 0 {
		m.pingOldest()
	}
	shards := m.checkNodes()
	if m.me.isReplica() && m.me.master != nil && m.masterAddr == (address{}) && !m.me.master.is(bus.NoAddr) {
		m.follow(m.me.master)
	}
	m.checkManual()
	if m.me.isReplica() {
		m.checkChain()
		m.awaitOffset()
		m.failover()
		if shards.orphaned > 0 && shards.maxReplicas >= 2 && shards.ourReplicas == shards.maxReplicas && m.options.AllowReplicaMigration {
			m.migrateToOrphan(shards.maxReplicas)
		}
	}
	if m.health.down {
		m.pending.health = true
	}
}

// connect makes missing connections, and gives up handshakes that take too long.
func (m *Machine) connect() {
	handshake := max(m.timeout(), 1000)
	m.stats.pfail = 0
	var late []*node
	for _, n := range m.nodes {
		if m.options.LinkSendBufferLimit > 0 {
			m.enforceSendLimit(n.link)
			m.enforceSendLimit(n.inbound)
		}
		if n.is(bus.Myself | bus.NoAddr) {
			continue
		}
		if n.is(bus.PFail) {
			m.stats.pfail++
		}
		if n.is(bus.InHandshake) && m.now-n.created > handshake {
			late = append(late, n)
			continue
		}
		if n.link == nil {
			m.dial(n)
		}
	}
	for _, n := range late {
		m.remove(n)
	}
}

// pingOldest takes a few random nodes and pings the one that answered longest ago.
func (m *Machine) pingOldest() {
	var oldest *node
	for range pingSampleSize {
		n := m.nodes[m.rand.IntN(len(m.nodes))]
		if n.link == nil || n.pingSent != 0 || n.is(bus.Myself|bus.InHandshake) {
			continue
		}
		if oldest == nil || n.pongReceived < oldest.pongReceived {
			oldest = n
		}
	}
	if oldest != nil {
		m.log(Debug, "Pinging node %s", oldest.id)
		m.sendPing(oldest.link, bus.Ping)
	}
}

// replicaDistribution says how the working replicas are distributed, as far as replica migration depends on it.
type replicaDistribution struct {
	orphaned    int // masters that have lost all of their replicas
	maxReplicas int // highest number that any master has
	ourReplicas int // number that our master has
}

// checkNodes pings nodes that have been silent for half the node timeout, and suspects those that don't answer.
func (m *Machine) checkNodes() replicaDistribution {
	var s replicaDistribution
	for _, n := range m.nodes {
		if n.is(bus.Myself | bus.NoAddr | bus.InHandshake) {
			continue
		}
		if m.me.isReplica() && n.isMaster() && !n.is(bus.Failed) {
			s.count(n, m.me.master)
		}
		m.checkNode(n)
	}
	return s
}

func (s *replicaDistribution) count(n, ours *node) {
	working := n.workingReplicas()
	if working == 0 && n.slotCount > 0 && n.is(bus.MigrateTo) {
		s.orphaned++
	}
	s.maxReplicas = max(s.maxReplicas, working)
	if n == ours {
		s.ourReplicas = working
	}
}

func (m *Machine) checkNode(n *node) {
	timeout := m.timeout()
	waited, silent := m.now-n.pingSent, m.now-n.dataReceived
	if l := n.link; l != nil && m.now-l.created > timeout && n.pingSent != 0 && waited > timeout/2 && silent > timeout/2 {
		m.closeLink(l) // perhaps only the connection is broken: the next tick makes a new one
	}
	switch {
	case n.link != nil && n.pingSent == 0 && m.now-n.pongReceived > cmp.Or(m.options.PingInterval.Milliseconds(), timeout/2),
		n.link != nil && m.manual.deadline != 0 && m.me.isMaster() && m.manual.replica == n:
		m.sendPing(n.link, bus.Ping)
	case n.pingSent != 0 && min(waited, silent) > timeout && !n.is(bus.PFail|bus.Failed):
		m.markPFail(n)
	}
}
