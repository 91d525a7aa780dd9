package cluster

import (
	"slices"
	"time"

	"redislab/node/redis/slot"
)

// handover is the end of an atomic migration, which package slotsync runs. The target chooses its new epoch without asking. The source
// may have a higher one by then, so between these two nodes the handover counts for more than the epochs.
type handover struct {
	slots slot.Set
	peer  string
	until int64 // on the target, the time until which claims of the source may still be on their way
}

// staleClaimMs is how long the target of a handover considers the source's claims outdated.
const staleClaimMs = 2000

// Owner returns the ID of a slot's master, or "" if it has none.
func (m *Machine) Owner(s int) string {
	if n := m.slots.owners.of(s); n != nil {
		return n.id
	}
	return ""
}

// ClientAddr returns a node's address for clients with or without TLS. ok is false for an unknown node.
func (m *Machine) ClientAddr(id string, tls bool) (ip string, port int, ok bool) {
	n := m.byID[id]
	if n == nil {
		return "", 0, false
	}
	port = n.port
	if tls != m.options.TLS && n.otherPort != 0 {
		port = n.otherPort
	}
	return n.ip, port, true
}

// OpenSlots returns how many slots CLUSTER SETSLOT has marked.
func (m *Machine) OpenSlots() (importing, migrating int) {
	return len(m.slots.importing), len(m.slots.migrating)
}

// YieldSlots makes the machine accept a node's claim to the slots, whatever its epoch. An empty ID withdraws that.
func (m *Machine) YieldSlots(slots *slot.Set, to string) {
	m.slots.yielded = slices.DeleteFunc(m.slots.yielded, func(h *handover) bool { return h.slots == *slots })
	if to != "" {
		m.slots.yielded = append(m.slots.yielded, &handover{slots: *slots, peer: to})
	}
}

// TakeSlots takes the slots that a node has yielded, and tells all nodes.
func (m *Machine) TakeSlots(now time.Time, slots *slot.Set, from string) {
	m.beginStep(now)
	m.bumpEpoch()
	for s := range slot.Count {
		if slots.Has(s) {
			m.slots.move(s, m.me)
		}
	}
	m.slots.taken = append(slices.DeleteFunc(m.slots.taken, func(h *handover) bool { return h.until < m.now }), &handover{*slots, from, m.now + staleClaimMs})
	m.configChanged(true)
	m.slots.emitMoved(m.me, slots)
	m.broadcastPong()
	m.endStep()
}

func (st *slotTable) hasYielded(s int, to *node) bool {
	return slices.ContainsFunc(st.yielded, func(h *handover) bool { return h.peer == to.id && h.slots.Has(s) })
}

// isStaleClaim reports whether a node claims a slot that it has just handed over to us. Accepting that would delete the keys on both nodes.
func (st *slotTable) isStaleClaim(s int, by *node) bool {
	return st.owners.of(s) == st.me &&
		slices.ContainsFunc(st.taken, func(h *handover) bool { return h.peer == by.id && st.now <= h.until && h.slots.Has(s) })
}

// forgetTakenSlot must be called when a slot begins to move by CLUSTER SETSLOT, because it may go back to where it came from.
func (st *slotTable) forgetTakenSlot(s int) {
	for _, h := range st.taken {
		h.slots.Remove(s)
	}
}
