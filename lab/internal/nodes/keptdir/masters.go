package keptdir

import (
	"maps"
	"slices"

	"redislab/lab/view"
)

// Follows has the ID of each replica's master, by the replica's ID.
type Follows map[string]string

// TopOf returns the node at the top of a node's chain, or "" for a master.
func (f Follows) TopOf(id string) (top string) {
	for range f { // replicas may form a circle
		if f[id] == "" {
			break
		}
		top, id = f[id], f[id]
	}
	return top
}

// AddCluster adds whom the nodes of a cluster will follow once they have met. nodesConfs has each node's nodes.conf.
// A node's own line counts. But a master whose slots have all gone to a higher epoch becomes a replica.
func (f Follows) AddCluster(nodesConfs map[string]string) {
	own, nodeIDs := map[string]*view.Member{}, map[string]string{} // by the lab's ID, and by the cluster's
	for id, text := range nodesConfs {
		if me := view.ParseCluster("", text).Me(); me != nil {
			own[id], nodeIDs[me.ID] = me, id
		}
	}
	for id, me := range own {
		if me.Role == view.Replica {
			f[id] = nodeIDs[me.MasterID]
		} else {
			f[id] = successorOf(me, own)
		}
	}
}

// successorOf returns the node that has taken a master's slots, or "" if the master keeps some.
func successorOf(master *view.Member, all map[string]*view.Member) (successor string) {
	ids := slices.Sorted(maps.Keys(all))
	for _, r := range master.Slots {
		for slot := r.First; slot <= r.Last; slot++ {
			i := slices.IndexFunc(ids, func(id string) bool {
				return all[id].Epoch > master.Epoch && view.HasSlot(all[id].Slots, slot)
			})
			if i < 0 {
				return ""
			}
			successor = ids[i]
		}
	}
	return successor
}
