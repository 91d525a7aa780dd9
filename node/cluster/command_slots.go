package cluster

import (
	"redislab/node/slot"
)

func (m *Machine) cmdAddSlots(a *replyBuilder, args []string) { m.addOrDeleteSlots(a, args, false) }
func (m *Machine) cmdDelSlots(a *replyBuilder, args []string) { m.addOrDeleteSlots(a, args, true) }

// addOrDeleteSlots gives single slots to this node, or takes them from their owners. It changes either all of them or none.
func (m *Machine) addOrDeleteSlots(a *replyBuilder, args []string, remove bool) {
	slots := make([]int, len(args))
	for i, arg := range args {
		var ok bool
		if slots[i], ok = a.parseSlot(arg); !ok {
			return
		}
	}
	var chosen slot.Set
	for _, s := range slots {
		if !m.selectSlots(a, &chosen, s, s, remove) {
			return
		}
	}
	m.applySlots(a, &chosen, remove)
}

func (m *Machine) cmdAddSlotsRange(a *replyBuilder, args []string) {
	m.addOrDeleteSlotRanges(a, "addslotsrange", args, false)
}

func (m *Machine) cmdDelSlotsRange(a *replyBuilder, args []string) {
	m.addOrDeleteSlotRanges(a, "delslotsrange", args, true)
}

// addOrDeleteSlotRanges is addOrDeleteSlots for pairs of a first and a last slot.
func (m *Machine) addOrDeleteSlotRanges(a *replyBuilder, name string, args []string, remove bool) {
	if len(args)%2 != 0 {
		a.wrongArity(name)
		return
	}
	var chosen slot.Set
	for i := 0; i < len(args); i += 2 {
		first, ok := a.parseSlot(args[i])
		if !ok {
			return
		}
		last, ok := a.parseSlot(args[i+1])
		if !ok {
			return
		}
		if first > last {
			a.err("start slot number %d is greater than end slot number %d", first, last)
			return
		}
		if !m.selectSlots(a, &chosen, first, last, remove) {
			return
		}
	}
	m.applySlots(a, &chosen, remove)
}

// selectSlots adds slots to those that will change. If one of them can't, it replies with an error and returns false.
func (m *Machine) selectSlots(a *replyBuilder, chosen *slot.Set, first, last int, remove bool) bool {
	for s := first; s <= last; s++ {
		switch {
		case remove && m.slots[s] == nil:
			a.err("Slot %d is already unassigned", s)
			return false
		case !remove && m.slots[s] != nil:
			a.err("Slot %d is already busy", s)
			return false
		case chosen.Has(s):
			a.err("Slot %d specified multiple times", s)
			return false
		}
		chosen.Add(s, s)
	}
	return true
}

func (m *Machine) applySlots(a *replyBuilder, chosen *slot.Set, remove bool) {
	for s := range slot.Count {
		if !chosen.Has(s) {
			continue
		}
		delete(m.importing, s)
		if remove {
			m.unassignSlot(s)
		} else {
			m.assignSlot(s, m.me)
		}
	}
	if !remove {
		m.emitSlotsEvent(m.me, chosen)
	}
	m.finishSlotCommand(a)
}

// finishSlotCommand ends a command that may have changed who owns which slot.
func (m *Machine) finishSlotCommand(a *replyBuilder) {
	m.pending.updateHealth = true
	m.scheduleSave(false)
	a.OK()
}

func (m *Machine) cmdFlushSlots(a *replyBuilder, _ []string) {
	if !m.data.Empty() {
		a.err("DB must be empty to perform CLUSTER FLUSHSLOTS.")
		return
	}
	m.unassignAll(m.me)
	m.finishSlotCommand(a)
}

func singleSlot(s int) *slot.Set {
	var set slot.Set
	set.Add(s, s)
	return &set
}
