package cluster

import "redislab/node/redis/slot"

func (st *slotTable) cmdAddSlots(a *replyBuilder, args []string) { st.addOrDeleteSlots(a, args, false) }
func (st *slotTable) cmdDelSlots(a *replyBuilder, args []string) { st.addOrDeleteSlots(a, args, true) }

// addOrDeleteSlots gives single slots to this node, or takes them from their owners. It changes either all of them or none.
func (st *slotTable) addOrDeleteSlots(a *replyBuilder, args []string, remove bool) {
	slots := make([]int, len(args))
	for i, arg := range args {
		var ok bool
		if slots[i], ok = a.parseSlot(arg); !ok {
			return
		}
	}
	var chosen slot.Set
	for _, s := range slots {
		if !st.selectSlots(a, &chosen, s, s, remove) {
			return
		}
	}
	st.applySlots(a, &chosen, remove)
}

func (st *slotTable) cmdAddSlotsRange(a *replyBuilder, args []string) {
	st.addOrDeleteSlotRanges(a, "addslotsrange", args, false)
}

func (st *slotTable) cmdDelSlotsRange(a *replyBuilder, args []string) {
	st.addOrDeleteSlotRanges(a, "delslotsrange", args, true)
}

// addOrDeleteSlotRanges is addOrDeleteSlots for pairs of a first and a last slot.
func (st *slotTable) addOrDeleteSlotRanges(a *replyBuilder, name string, args []string, remove bool) {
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
		if !st.selectSlots(a, &chosen, first, last, remove) {
			return
		}
	}
	st.applySlots(a, &chosen, remove)
}

// selectSlots adds slots to those that will change. If one of them can't, it replies with an error and returns false.
func (st *slotTable) selectSlots(a *replyBuilder, chosen *slot.Set, first, last int, remove bool) bool {
	for s := first; s <= last; s++ {
		switch {
		case remove && st.owners.of(s) == nil:
			a.err("Slot %d is already unassigned", s)
			return false
		case !remove && st.owners.of(s) != nil:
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

func (st *slotTable) applySlots(a *replyBuilder, chosen *slot.Set, remove bool) {
	for s := range slot.Count {
		if !chosen.Has(s) {
			continue
		}
		delete(st.importing, s)
		if remove {
			st.unassign(s)
		} else {
			st.assign(s, st.me)
		}
	}
	if !remove {
		st.emitMoved(st.me, chosen)
	}
	st.finishSlotCommand(a)
}

// finishSlotCommand ends a command that may have changed who owns which slot.
func (st *slotTable) finishSlotCommand(a *replyBuilder) {
	st.configChanged(false)
	a.OK()
}

func (st *slotTable) cmdFlushSlots(a *replyBuilder, _ []string) {
	if !st.data.Empty() {
		a.err("DB must be empty to perform CLUSTER FLUSHSLOTS.")
		return
	}
	st.unassignAll(st.me)
	st.finishSlotCommand(a)
}

func singleSlot(s int) *slot.Set {
	var set slot.Set
	set.Add(s, s)
	return &set
}
