package node

import (
	"redislab/node/cluster"
	"redislab/node/persist"
)

// openSlotsAux returns the field of an RDB file that tells a new replica which slots are being moved, if there is one.
func (n *Node) openSlotsAux(purpose persist.Purpose) [][2]string {
	if n.cluster == nil || purpose != persist.ForReplicas || n.cluster.machine.OpenSlotsAux() == "" {
		return nil
	}
	return [][2]string{{cluster.OpenSlotsAuxName, n.cluster.machine.OpenSlotsAux()}}
}

// adoptOpenSlots marks the slots that the master was moving at the time of a full sync.
func (n *Node) adoptOpenSlots(aux map[string]string) {
	if n.cluster != nil {
		n.cluster.machine.AdoptOpenSlots(aux[cluster.OpenSlotsAuxName]) // the next tick saves nodes.conf
	}
}
