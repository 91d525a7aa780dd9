package cluster

import (
	"strconv"

	"redislab/node/cluster/bus"
	"redislab/node/event"
	"redislab/node/slot"
)

// ownership says who owns which slot, as far as we know.
type ownership struct {
	slots     [slot.Count]*node
	unclaimed slot.Set // the owner no longer claims these, but keeps them until another node does
	migrating map[int]*node
	importing map[int]*node
	lost      []int // served here until this step
}

func newOwnership() ownership {
	return ownership{migrating: map[int]*node{}, importing: map[int]*node{}}
}

// assign gives a slot to a node. It returns false if the slot already has an owner.
func (m *Machine) assign(s int, n *node) bool {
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

// unassign takes a slot from its owner. It returns false if the slot has none.
func (m *Machine) unassign(s int) bool {
	n := m.slots[s]
	if n == nil {
		return false
	}
	if n == m.me.masterOrSelf() {
		m.lost = append(m.lost, s)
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
			m.unassign(s)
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
	if len(m.lost) > 0 {
		m.emit(SlotsMoved{Slots: m.lost})
		m.lost = nil
	}
}

// processClaim processes a master's claim to own slots, which has the epoch of the master's configuration. The newest epoch wins. A master that
// loses its last slot becomes a replica of the new owner.
func (m *Machine) processClaim(by *node, epoch uint64, slots *slot.Set) {
	if by == m.me {
		m.logRoutine("Discarding UPDATE message about myself.")
		return
	}
	was := m.me.masterOrSelf()
	c := m.assignClaimed(by, epoch, slots)
	if c.moved != (slot.Set{}) {
		m.save(false) // without an fsync: after a power failure, the owner tells us again
		m.pending.health = true
		m.emitSlotsEvent(by, &c.moved)
	}
	emptied := c.taken > 0 && was.slotCount == 0
	failover := byVersion(m, replicatedMovesSince, by.shard == m.me.shard, c.claimed == c.taken)
	switch {
	case emptied && (m.options.AllowReplicaMigration || failover):
		m.logRoutine("Configuration change detected. Reconfiguring myself as a replica of %s%s", byVersion(m, valkeyLogsSince, "node ", ""), m.labelWithShard(by))
		m.emitEvent(event.ClusterFollow, "node", by.id)
		m.replicate(by)
		return
	case emptied:
		m.logLastSlotLost(by)
	}
	if !m.leaveChain() && len(c.dirty) > 0 {
		for _, s := range c.dirty {
			m.logValkeyOnly("Deleting keys in dirty slot %d on node %s", s, m.labelWithShard(m.me))
		}
		m.emitLostSlots()
		m.emit(SlotsMoved{Slots: c.dirty, Delete: true})
	}
}

// claimResult is what a master's claim has changed.
type claimResult struct {
	claimed int // slots that it claims
	taken   int // how many of them were ours or our master's
	moved   slot.Set
	dirty   []int // lost slots that still have keys here
}

// assignClaimed gives a master those of its slots for which we know no newer owner.
func (m *Machine) assignClaimed(by *node, epoch uint64, slots *slot.Set) (c claimResult) {
	was, tracked := m.me.masterOrSelf(), m.tracksMoves() && len(m.migrating)+len(m.importing) > 0
	for s := range slot.Count {
		owner := m.slots[s]
		if !slots.Has(s) {
			if owner == by {
				m.unclaimed.Add(s, s)
			}
			if tracked {
				m.updateMovesOnUnclaim(s, by, epoch)
			}
			continue
		}
		c.claimed++
		if owner == by {
			m.unclaimed.Remove(s)
			continue
		}
		held := owner != nil && !m.unclaimed.Has(s)
		if m.importing[s] != nil && !tracked || held && owner.configEpoch >= epoch {
			continue
		}
		if held && owner.shard != by.shard && m.version.Behaves(valkeyLogsSince) {
			m.log(Notice, "Slot %d is migrated from node %s to node %s.", s, m.labelWithShard(owner), m.labelWithShard(by))
		}
		if tracked {
			m.updateMovesOnClaim(s, by)
		}
		if owner == m.me && m.data.KeysInSlot(s) > 0 {
			c.dirty = append(c.dirty, s)
		}
		if owner != nil && owner == was {
			c.taken++
		}
		m.unassign(s)
		m.assign(s, by)
		c.moved.Add(s, s)
	}
	return c
}

func (m *Machine) emitSlotsEvent(owner *node, moved *slot.Set) {
	m.emitEvent(event.ClusterSlots, "node", owner.id, "slots", moved.String(), "epoch", strconv.FormatUint(owner.configEpoch, 10))
}
