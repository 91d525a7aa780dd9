package cluster

import (
	"cmp"
	"time"

	"redislab/node/redis/bus"
)

// ticksPerPing is the number of ticks between two calls of pingStalestNode.
const ticksPerPing = int(time.Second / TickEvery)

// pingSampleSize is how many random nodes pingStalestNode compares.
const pingSampleSize = 5

// tick does what is due ten times a second.
func (m *Machine) tick() {
	m.ticks++
	m.connectMissingLinks()
	if m.ticks%ticksPerPing == 0 {
		m.pingStalestNode()
	}
	shards := m.checkNodes()
	if m.me.isReplica() && m.me.master != nil && m.masterAddr == (address{}) && !m.me.master.hasFlag(bus.NoAddr) {
		m.emitFollow(m.me.master)
	}
	m.manualFailover.checkTimeout()
	if m.me.isReplica() {
		m.checkReplicaChain()
		m.election.checkManualFailoverOffset()
		m.stepFailover()
		if shards.orphanedMasters > 0 && shards.maxReplicas >= 2 && shards.ourReplicas == shards.maxReplicas && m.options.AllowReplicaMigration {
			m.migrateToOrphanedMaster(shards.maxReplicas)
		}
	}
	if m.health.down {
		m.pending.updateHealth = true
	}
}

// connectMissingLinks makes missing connections, and gives up handshakes that take too long.
func (m *Machine) connectMissingLinks() {
	m.failures.pfailNodes = 0
	var late []*node
	for _, n := range m.nodes {
		if m.options.LinkSendBufferLimit > 0 {
			m.links.enforceSendLimit(n.link)
			m.links.enforceSendLimit(n.inboundLink)
		}
		if n.hasFlag(bus.Myself | bus.NoAddr) {
			continue
		}
		if n.hasFlag(bus.PFail) {
			m.failures.pfailNodes++
		}
		if n.hasFlag(bus.InHandshake) && m.now-n.createdAt > m.links.handshakeTimeout() {
			m.logValkey9(Warning, "Clusterbus handshake timeout %s:%d", n.ip, n.busPort)
			late = append(late, n)
			continue
		}
		m.repeatMeet(n)
		if n.link == nil {
			m.links.dial(n)
		}
	}
	for _, n := range late {
		m.removeNode(n)
	}
}

// pingStalestNode takes a few random nodes and pings the one that answered longest ago.
func (m *Machine) pingStalestNode() {
	var oldest *node
	for range pingSampleSize {
		n := m.nodes[m.rand.IntN(len(m.nodes))]
		if n.link == nil || n.pingSentAt != 0 || n.hasFlag(bus.Myself|bus.InHandshake) {
			continue
		}
		if oldest == nil || n.pongReceivedAt < oldest.pongReceivedAt {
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
	orphanedMasters int // masters that have lost all of their replicas
	maxReplicas     int // highest number that any master has
	ourReplicas     int // number that our master has
}

// checkNodes pings nodes that have been silent for half the node timeout, and suspects those that don't answer.
func (m *Machine) checkNodes() replicaDistribution {
	var s replicaDistribution
	for _, n := range m.nodes {
		if n.hasFlag(bus.Myself | bus.NoAddr | bus.InHandshake) {
			continue
		}
		if m.me.isReplica() && n.isMaster() && !n.hasFlag(bus.Failed) {
			s.count(n, m.me.master)
		}
		m.checkNode(n)
	}
	return s
}

func (s *replicaDistribution) count(n, ours *node) {
	working := n.countWorkingReplicas()
	if working == 0 && n.slotCount > 0 && n.hasFlag(bus.MigrateTo) {
		s.orphanedMasters++
	}
	s.maxReplicas = max(s.maxReplicas, working)
	if n == ours {
		s.ourReplicas = working
	}
}

func (m *Machine) checkNode(n *node) {
	timeout := m.nodeTimeoutMs()
	waited, silent := m.now-n.pingSentAt, m.now-n.dataReceivedAt
	if l := n.link; l != nil && m.now-l.createdAt > timeout && n.pingSentAt != 0 && waited > timeout/2 && silent > timeout/2 {
		m.links.close(l) // perhaps only the connection is broken: the next tick makes a new one
	}
	switch {
	case n.link != nil && n.pingSentAt == 0 && m.now-n.pongReceivedAt > cmp.Or(m.options.PingInterval.Milliseconds(), timeout/2),
		n.link != nil && m.manualFailover.deadline != 0 && m.me.isMaster() && m.manualFailover.replica == n:
		m.sendPing(n.link, bus.Ping)
	case n.pingSentAt != 0 && min(waited, silent) > timeout && !n.hasFlag(bus.PFail|bus.Failed):
		m.failures.markPFail(n)
	}
}
