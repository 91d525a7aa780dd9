package cluster

import (
	"fmt"
	"strings"

	"redislab/node/redis/slot"
)

// OpenSlotsAuxName is the field of an RDB file in which Valkey tells a new replica which slots its master is moving.
const OpenSlotsAuxName = "cluster-slot-states"

// OpenSlotsAux returns the value of [OpenSlotsAuxName]: "7<source," for each importing slot and "8>target," for each migrating one. It
// returns "" if there is nothing to tell.
func (m *Machine) OpenSlotsAux() string {
	if !m.version.Writes(replicatedMovesSince) {
		return ""
	}
	var b strings.Builder
	for _, o := range m.slots.openSlots() {
		direction := '>'
		if o.Importing {
			direction = '<'
		}
		fmt.Fprintf(&b, "%d%c%s,", o.Slot, direction, o.Node)
	}
	return b.String()
}

// AdoptOpenSlots marks the slots that our master has named in a full sync. It skips malformed entries.
func (m *Machine) AdoptOpenSlots(aux string) {
	if !m.version.Offers(replicatedMovesSince) {
		return
	}
	for entry := range strings.SplitSeq(aux, ",") {
		marks, direction := m.slots.migrating, ">"
		if strings.Contains(entry, "<") {
			marks, direction = m.slots.importing, "<"
		}
		number, id, _ := strings.Cut(entry, direction)
		if s, ok := parseStrictInt(number); ok && s >= 0 && s < slot.Count && validID(id) {
			marks[int(s)] = m.find(id)
			m.scheduleSave(false)
		}
	}
}
