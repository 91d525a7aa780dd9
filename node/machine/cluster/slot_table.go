package cluster

import (
	"slices"
	"strconv"
	"unique"
	"unsafe"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/slot"
)

// slotTable says who owns which slot, as far as we know.
type slotTable struct {
	*core
	owners         ownerTable
	unclaimed      slot.Set // the owner no longer claims these, but keeps them until another node does
	migrating      map[int]*node
	importing      map[int]*node
	lostSlots      []int // served here until this step
	yielded, taken []*handover
	usage          []Usage // by slot; nil until Options.SlotStats is set
}

// assign gives a slot to a node, unless the slot already has an owner.
func (st *slotTable) assign(s int, n *node) {
	if st.owners.of(s) != nil {
		return
	}
	st.unclaimed.Remove(s)
	st.resetUsageOf(s)
	st.owners.give(s, n)
	n.mutableSlots().Add(s, s)
	if n.slotCount == 1 && st.replicasExist() {
		n.flags |= bus.MigrateTo // a new master in a cluster with replicas gets one by migration
	}
}

// unassign takes a slot from its owner, if it has one.
func (st *slotTable) unassign(s int) {
	n := st.owners.of(s)
	if n == nil {
		return
	}
	if n == st.me.masterOrSelf() {
		st.lostSlots = append(st.lostSlots, s)
	}
	st.unclaimed.Remove(s)
	st.resetUsageOf(s)
	st.owners.take(s, n)
	n.mutableSlots().Remove(s)
}

// move gives a slot to a node, whoever owns it now.
func (st *slotTable) move(s int, to *node) {
	st.unassign(s)
	st.assign(s, to)
}

// isOurs reports whether we, or the master that we replicate, serve a slot.
func (st *slotTable) isOurs(s int) bool {
	return st.owners.of(s) != nil && st.owners.of(s) == st.me.masterOrSelf()
}

// mutableSlots returns the slots of a node, ready to be changed. Packets that were sent with them keep the old ones.
func (n *node) mutableSlots() *slot.Set {
	if n.slotsShared {
		c := *n.slots
		n.slots, n.slotsShared = &c, false
	}
	return n.slots
}

// restore gives a node its saved slots. Until they change, all machines of the process share one set for them: a set takes 2 KB, and
// each machine has one for each master. restore uses the room of scratch.
func (st *slotTable) restore(n *node, saved, scratch *slot.Set) {
	*scratch = *n.slots
	n.slots, n.slotsShared = scratch, false
	for _, r := range saved.Ranges() {
		for s := r.First; s <= r.Last; s++ {
			st.assign(s, n)
		}
	}
	n.savedSlots = unique.Make(string(scratch[:]))
	// Package unique gives out no pointers, except to the bytes of a string. Nobody writes to a shared set.
	n.slots, n.slotsShared = (*slot.Set)(unsafe.Pointer(unsafe.StringData(n.savedSlots.Value()))), true
}

// shareSlots returns the slots of a node for a packet, which may keep them.
func (n *node) shareSlots() *slot.Set {
	n.slotsShared = true
	return n.slots
}

func (st *slotTable) unassignAll(n *node) {
	if n.slotCount == 0 {
		return
	}
	for s := range slot.Count {
		if st.owners.of(s) == n {
			st.unassign(s)
		}
	}
}

// transfer gives all of a master's slots to the node that has replaced it.
func (st *slotTable) transfer(old, heir *node) {
	moved := *old.slots
	for s := range slot.Count {
		if moved.Has(s) {
			st.move(s, heir)
		}
	}
	st.emitMoved(heir, &moved)
}

// cancelMigrations ends all migrations and imports.
func (st *slotTable) cancelMigrations() {
	clear(st.migrating)
	clear(st.importing)
}

// replacePeer makes the slots that are moving from or to a node use its heir instead. A nil heir ends these moves.
func (st *slotTable) replacePeer(old, heir *node) {
	for _, marks := range []map[int]*node{st.importing, st.migrating} {
		for s, peer := range marks {
			if peer == old && heir == nil {
				delete(marks, s)
			} else if peer == old {
				marks[s] = heir
			}
		}
	}
}

// openSlots returns the slots that are being moved, lowest first.
func (st *slotTable) openSlots() (open []OpenSlot) {
	for s, to := range st.migrating {
		open = append(open, OpenSlot{Slot: s, Node: to.id})
	}
	for s, from := range st.importing {
		open = append(open, OpenSlot{Slot: s, Importing: true, Node: from.id})
	}
	slices.SortFunc(open, func(a, b OpenSlot) int { return a.Slot - b.Slot })
	return open
}

func (st *slotTable) replicasExist() bool {
	return slices.ContainsFunc(st.nodes, func(n *node) bool { return !n.isReplica() && len(n.replicas) > 0 })
}

// slotWithNewerOwner returns a slot that the candidate's master has lost to a node with a newer epoch, or -1.
func (st *slotTable) slotWithNewerOwner(p *bus.Packet) int {
	for s := range slot.Count {
		if owner := st.owners.of(s); owner != nil && owner.configEpoch > p.ConfigEpoch && p.Slots.Has(s) && !st.unclaimed.Has(s) {
			return s
		}
	}
	return -1
}

// leaveMasterChannels ends the subscriptions to the shard channels of the master that we are leaving.
func (st *slotTable) leaveMasterChannels() {
	for s := range slot.Count {
		if st.owners.of(s) == st.me.master {
			st.lostSlots = append(st.lostSlots, s)
		}
	}
}

// emitLost reports the slots that this node or its master has lost, even if the node also serves the new owner's slots.
func (st *slotTable) emitLost() {
	if len(st.lostSlots) > 0 {
		st.emit(SlotsMoved{Slots: st.lostSlots})
		st.lostSlots = nil
	}
}

func (st *slotTable) emitMoved(owner *node, moved *slot.Set) {
	st.emitEvent(event.ClusterSlots, "node", owner.id, "slots", moved.String(), "epoch", strconv.FormatUint(owner.configEpoch, 10))
}
