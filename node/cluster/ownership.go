package cluster

import (
	"strconv"

	"redislab/node/cluster/bus"
	"redislab/node/event"
	"redislab/node/slot"
)

// slotOwnership says who owns which slot, as far as we know.
type slotOwnership struct {
	slots          [slot.Count]*node
	unclaimed      slot.Set // the owner no longer claims these, but keeps them until another node does
	migrating      map[int]*node
	importing      map[int]*node
	lostSlots      []int // served here until this step
	yielded, taken []*handover
}

func newSlotOwnership() slotOwnership {
	return slotOwnership{migrating: map[int]*node{}, importing: map[int]*node{}}
}

// assignSlot gives a slot to a node. It returns false if the slot already has an owner.
func (m *Machine) assignSlot(s int, n *node) bool {
	if m.slots[s] != nil {
		return false
	}
	m.unclaimed.Remove(s)
	m.resetUsageOf(s)
	m.slots[s] = n
	n.mutableSlots().Add(s, s)
	n.slotCount++
	if n.slotCount == 1 && m.replicasExist() {
		n.flags |= bus.MigrateTo // a new master in a cluster with replicas gets one by migration
	}
	return true
}

// unassignSlot takes a slot from its owner. It returns false if the slot has none.
func (m *Machine) unassignSlot(s int) bool {
	n := m.slots[s]
	if n == nil {
		return false
	}
	if n == m.me.masterOrSelf() {
		m.lostSlots = append(m.lostSlots, s)
	}
	m.unclaimed.Remove(s)
	m.resetUsageOf(s)
	m.slots[s] = nil
	n.mutableSlots().Remove(s)
	n.slotCount--
	return true
}

// mutableSlots returns the slots of a node, ready to be changed. Packets that were sent with them keep the old ones.
func (n *node) mutableSlots() *slot.Set {
	if n.slotsShared {
		c := *n.slots
		n.slots, n.slotsShared = &c, false
	}
	return n.slots
}

// shareSlots returns the slots of a node for a packet, which may keep them.
func (n *node) shareSlots() *slot.Set {
	n.slotsShared = true
	return n.slots
}

func (m *Machine) unassignAll(n *node) {
	if n.slotCount == 0 {
		return
	}
	for s := range slot.Count {
		if m.slots[s] == n {
			m.unassignSlot(s)
		}
	}
}

// cancelMigrations ends all migrations and imports.
func (m *Machine) cancelMigrations() {
	clear(m.migrating)
	clear(m.importing)
}

func (m *Machine) replicasExist() bool {
	for _, n := range m.nodes {
		if !n.isReplica() && len(n.replicas) > 0 {
			return true
		}
	}
	return false
}

// emitLostSlots reports the slots that this node or its master has lost, even if the node also serves the new owner's slots.
func (m *Machine) emitLostSlots() {
	if len(m.lostSlots) > 0 {
		m.emit(SlotsMoved{Slots: m.lostSlots})
		m.lostSlots = nil
	}
}

// processSlotClaim processes a master's claim to own slots, which has the epoch of the master's configuration. The newest epoch wins. A master that
// loses its last slot becomes a replica of the new owner.
func (m *Machine) processSlotClaim(by *node, epoch uint64, slots *slot.Set) {
	if by == m.me {
		m.logRoutine("Discarding UPDATE message about myself.")
		return
	}
	was := m.me.masterOrSelf()
	c := m.assignClaimedSlots(by, epoch, slots)
	if c.moved != (slot.Set{}) {
		m.scheduleSave(false) // without an fsync: after a power failure, the owner tells us again
		m.pending.updateHealth = true
		m.emitSlotsEvent(by, &c.moved)
	}
	emptied := c.takenFromOurShard > 0 && was.slotCount == 0
	failover := byVersion(m, replicatedMovesSince, by.shardID == m.me.shardID, c.claimedCount == c.takenFromOurShard)
	switch {
	case emptied && (m.options.AllowReplicaMigration || failover):
		m.followNewOwner(by)
		return
	case emptied:
		m.logLastSlotLost(by)
	}
	if !m.leaveReplicaChain() && len(c.lostSlotsWithKeys) > 0 {
		for _, s := range c.lostSlotsWithKeys {
			m.logValkeyOnly("Deleting keys in dirty slot %d on node %s", s, m.labelWithShard(m.me))
		}
		m.emitLostSlots()
		m.emit(SlotsMoved{Slots: c.lostSlotsWithKeys, Delete: true})
	}
}

// followNewOwner makes us a replica of the master that has taken our place, or our master's.
func (m *Machine) followNewOwner(by *node) {
	m.logRoutine("Configuration change detected. Reconfiguring myself as a replica of %s%s",
		byVersion(m, valkeyLogsSince, "node ", ""), m.labelWithShard(by))
	m.emitEvent(event.ClusterFollow, "node", by.id)
	m.replicate(by)
}

// hasTakenOverEmptyShard reports whether a former replica has won a failover in our shard, if no slots can show that.
func (m *Machine) hasTakenOverEmptyShard(n *node) bool {
	old := m.me.masterOrSelf()
	return m.version.Behaves(emptyShardsSince) && old != nil && old.slotCount == 0 && n.slotCount == 0 &&
		n.shardID == m.me.shardID && n.configEpoch > old.configEpoch
}

// claimResult is what a master's claim has changed.
type claimResult struct {
	claimedCount      int // slots that it claims
	takenFromOurShard int // how many of them were ours or our master's
	moved             slot.Set
	lostSlotsWithKeys []int // lost slots that still have keys here
}

// assignClaimedSlots gives a master those of its slots for which we know no newer owner.
func (m *Machine) assignClaimedSlots(by *node, epoch uint64, slots *slot.Set) (c claimResult) {
	was, tracked := m.me.masterOrSelf(), m.tracksOpenSlots() && len(m.migrating)+len(m.importing) > 0
	var run migratedRun
	for s := range slot.Count {
		owner := m.slots[s]
		if !slots.Has(s) {
			if owner == by {
				m.unclaimed.Add(s, s)
			}
			if tracked {
				m.updateOpenSlotOnUnclaim(s, by, epoch)
			}
			continue
		}
		c.claimedCount++
		if owner == by {
			m.unclaimed.Remove(s)
			continue
		}
		held := owner != nil && !m.unclaimed.Has(s)
		yielded := owner == m.me && m.hasYielded(s, by)
		if !yielded && (m.importing[s] != nil && !tracked || held && owner.configEpoch >= epoch) {
			continue
		}
		if !yielded && m.isStaleClaim(s, by) {
			m.bumpEpoch()
			continue
		}
		if held && owner.shardID != by.shardID && m.version.Behaves(valkeyLogsSince) {
			run = m.logMigratedSlot(run, s, owner, by)
		}
		if tracked {
			m.updateOpenSlotOnClaim(s, by)
		}
		if owner == m.me && m.data.KeysInSlot(s) > 0 {
			c.lostSlotsWithKeys = append(c.lostSlotsWithKeys, s)
		}
		if owner != nil && owner == was {
			c.takenFromOurShard++
		}
		m.unassignSlot(s)
		m.assignSlot(s, by)
		c.moved.Add(s, s)
	}
	m.logMigratedRun(run, by)
	return c
}

// migratedRun is a range of slots that have left one master.
type migratedRun struct {
	slot.Range
	from *node // nil for no slots
}

// logMigratedSlot logs a slot that has gone to another shard. Valkey 9.1 logs whole ranges, so it returns the range that is not logged yet.
func (m *Machine) logMigratedSlot(run migratedRun, s int, from, to *node) migratedRun {
	switch {
	case !m.version.Behaves(valkey9RepliesSince):
		m.log(Notice, "Slot %d is migrated from node %s to node %s.", s, m.labelWithShard(from), m.labelWithShard(to))
	case run.from == from && run.Last == s-1:
		run.Last = s
	default:
		m.logMigratedRun(run, to)
		run = migratedRun{slot.Range{First: s, Last: s}, from}
	}
	return run
}

func (m *Machine) logMigratedRun(run migratedRun, to *node) {
	if run.from != nil {
		m.log(Notice, "Slot range [%d, %d] is migrated from node %s to node %s.", run.First, run.Last, m.labelWithShard(run.from), m.labelWithShard(to))
	}
}

func (m *Machine) emitSlotsEvent(owner *node, moved *slot.Set) {
	m.emitEvent(event.ClusterSlots, "node", owner.id, "slots", moved.String(), "epoch", strconv.FormatUint(owner.configEpoch, 10))
}
