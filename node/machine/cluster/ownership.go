package cluster

import (
	"redislab/node/redis/event"
	"redislab/node/redis/slot"
)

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
		m.configChanged(false) // without an fsync: after a power failure, the owner tells us again
		m.slots.emitMoved(by, &c.moved)
	}
	emptied := c.takenFromOurShard > 0 && was.slotCount == 0
	failover := byVersion(m.version, replicatedMovesSince, by.shardID == m.me.shardID, c.claimedCount == c.takenFromOurShard)
	switch {
	case emptied && (m.options.AllowReplicaMigration || failover):
		m.followNewOwner(by)
		return
	case emptied:
		m.slots.logLastSlotLost(by)
	}
	if !m.leaveReplicaChain() && len(c.lostSlotsWithKeys) > 0 {
		for _, s := range c.lostSlotsWithKeys {
			m.logValkeyOnly("Deleting keys in dirty slot %d on node %s", s, m.labelWithShard(m.me))
		}
		m.slots.emitLost()
		m.emit(SlotsMoved{Slots: c.lostSlotsWithKeys, Delete: true})
	}
}

// followNewOwner makes us a replica of the master that has taken our place, or our master's.
func (m *Machine) followNewOwner(by *node) {
	m.logRoutine("Configuration change detected. Reconfiguring myself as a replica of %s%s",
		byVersion(m.version, valkeyLogsSince, "node ", ""), m.labelWithShard(by))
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
	was, tracked := m.me.masterOrSelf(), m.slots.tracksOpenSlots() && len(m.slots.migrating)+len(m.slots.importing) > 0
	changed := slots.Differences(by.slots) // during a reshard, most claims change only a few slots
	confirmed := slots.Without(&changed)
	m.slots.unclaimed, c.claimedCount = m.slots.unclaimed.Without(&confirmed), slots.Len()
	if tracked { // an open slot may also depend on a claim that leaves it out
		changed.Add(0, slot.Count-1)
		changed = changed.Without(&confirmed)
	}
	var run migratedRun
	for s := range changed.All() {
		owner := m.slots.owners.of(s)
		if !slots.Has(s) {
			if owner == by {
				m.slots.unclaimed.Add(s, s)
			}
			if tracked {
				m.updateOpenSlotOnUnclaim(s, by, epoch)
			}
			continue
		}
		held := owner != nil && !m.slots.unclaimed.Has(s)
		yielded := owner == m.me && m.slots.hasYielded(s, by)
		if !yielded && (m.slots.importing[s] != nil && !tracked || held && owner.configEpoch >= epoch) {
			continue
		}
		if !yielded && m.slots.isStaleClaim(s, by) {
			m.bumpEpoch()
			continue
		}
		if held && owner.shardID != by.shardID && m.version.Behaves(valkeyLogsSince) {
			run = m.slots.logMigratedSlot(run, s, owner, by)
		}
		if tracked {
			m.slots.updateOpenSlotOnClaim(s, by)
		}
		if owner == m.me && m.data.KeysInSlot(s) > 0 {
			c.lostSlotsWithKeys = append(c.lostSlotsWithKeys, s)
		}
		if owner != nil && owner == was {
			c.takenFromOurShard++
		}
		m.slots.move(s, by)
		c.moved.Add(s, s)
	}
	m.slots.logMigratedRun(run, by)
	return c
}

// migratedRun is a range of slots that have left one master.
type migratedRun struct {
	slot.Range
	from *node // nil for no slots
}

// logMigratedSlot logs a slot that has gone to another shard. Valkey 9.1 logs whole ranges, so it returns the range that is not logged yet.
func (st *slotTable) logMigratedSlot(run migratedRun, s int, from, to *node) migratedRun {
	switch {
	case !st.version.Behaves(valkey9RepliesSince):
		st.log(Notice, "Slot %d is migrated from node %s to node %s.", s, st.labelWithShard(from), st.labelWithShard(to))
	case run.from == from && run.Last == s-1:
		run.Last = s
	default:
		st.logMigratedRun(run, to)
		run = migratedRun{slot.Range{First: s, Last: s}, from}
	}
	return run
}

func (st *slotTable) logMigratedRun(run migratedRun, to *node) {
	if run.from != nil {
		st.log(Notice, "Slot range [%d, %d] is migrated from node %s to node %s.", run.First, run.Last, st.labelWithShard(run.from), st.labelWithShard(to))
	}
}
