package cluster

import (
	"cmp"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

// address is where a master can be reached for replication.
type address struct {
	ip   string
	port int
}

// replicate makes us a replica of a master.
func (m *Machine) replicate(master *node) {
	if master.shardID != m.me.shardID {
		m.dropHistory()
	}
	m.emitFollow(master)
	m.becomeReplica(master)
}

// dropHistory must be called before we follow a master with unrelated data. Our old offset could rank us ahead of its other replicas.
func (m *Machine) dropHistory() { m.dropsHistory = m.version.Behaves(dropHistorySince) }

// becomeReplica is replicate without telling the node.
func (m *Machine) becomeReplica(master *node) {
	// After a failover, the shard continues its slot migrations.
	if !m.slots.tracksOpenSlots() || m.dropsHistory || master.shardID != m.me.shardID {
		m.slots.cancelMigrations()
	}
	if m.me.master != nil && m.me.master != master && m.version.Behaves(leaveChannelsSince) {
		m.slots.leaveMasterChannels()
	}
	m.me.flags = m.me.flags&^(bus.Master|bus.MigrateTo) | bus.Replica
	m.me.follow(master)
	if m.version.Behaves(replicatedMovesSince) {
		m.election.startAt = 0 // an election for another master must not delay the next one
	}
	m.manualFailover.end()
	m.configChanged(true)
	m.emitEvent(event.ClusterRole, "node", m.me.id, "role", "replica", "master", master.id)
	m.announceChange()
}

// isSubReplica reports whether our master is a replica itself. It ignores two nodes that replicate each other: the user must resolve that.
func (m *Machine) isSubReplica() bool {
	return m.me.master != nil && m.me.master.master != nil && m.me.master.master != m.me
}

// checkReplicaChain leaves a chain of replicas that persists. Redis 7.0 checks this only when slots move, so a chain can last forever.
func (m *Machine) checkReplicaChain() {
	switch {
	case !m.isSubReplica():
		m.chainedSince = 0
	case m.chainedSince == 0:
		m.chainedSince = m.now
	case m.now-m.chainedSince > m.nodeTimeoutMs(): // until then, what we know may be outdated
		m.leaveReplicaChain()
	}
}

// leaveReplicaChain makes us a replica of our master's master, if it has one, and reports whether it did.
func (m *Machine) leaveReplicaChain() bool {
	if !m.isSubReplica() {
		return false
	}
	grandmaster := m.me.master.master
	m.logRoutine("I'm a sub-replica! Reconfiguring myself as a replica of %s",
		byVersion(m.version, valkeyLogsSince, grandmaster.id+" from "+m.me.master.id, "grandmaster "+m.nodeLogName(grandmaster)))
	m.emitEvent(event.ClusterFollow, "node", grandmaster.id)
	m.replicate(grandmaster)
	return true
}

// emitFollow tells the node which master to replicate.
func (m *Machine) emitFollow(master *node) {
	m.masterAddr = address{master.ip, master.port}
	m.emit(Follow{IP: master.ip, Port: master.port, DropHistory: m.dropsHistory})
}

// replicaMigrationDelay is how long a master must be without a replica before another one migrates to it, in milliseconds. After a failover, its own
// replicas need time to connect.
const replicaMigrationDelay = 5000

// migrateToOrphanedMaster makes us a replica of a master that has lost all of its own, if our master can spare us and no other replica is chosen. limit is
// the highest number of working replicas that a master has. Our master must have that many.
func (m *Machine) migrateToOrphanedMaster(limit int) {
	if m.health.down || !m.masterCanSpareUs() {
		return
	}
	var target *node
	candidate := m.me
	for _, n := range m.nodes {
		working := 0
		if n.isMaster() {
			working = n.countWorkingReplicas()
		}
		if n.isReplica() || n.hasFlag(bus.Failed) || !n.hasFlag(bus.MigrateTo) || working > 0 {
			n.orphanedAt = 0
		} else {
			if target == nil && n.slotCount > 0 {
				target = n
			}
			n.orphanedAt = cmp.Or(n.orphanedAt, m.now)
		}
		if working != limit {
			continue
		}
		for _, r := range n.replicas {
			if r.id < candidate.id {
				candidate = r
			}
		}
	}
	if target != nil && candidate == m.me && m.now-target.orphanedAt > replicaMigrationDelay {
		m.logRoutine("Migrating to orphaned %s %s", m.masterWord(), byVersion(m.version, valkeyLogsSince, m.labelWithShard(target), target.id))
		m.emitEvent(event.ClusterFollow, "node", target.id)
		m.replicate(target)
	}
}

// masterCanSpareUs reports whether our master would still have enough replicas without us (cluster-migration-barrier).
func (m *Machine) masterCanSpareUs() bool {
	if m.me.master == nil {
		return false
	}
	working := 0
	for _, r := range m.me.master.replicas {
		if !r.hasFlag(bus.Failed | bus.PFail) {
			working++
		}
	}
	return working > m.options.MigrationBarrier
}
