package startup

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/view"
)

// Outsiders returns the nodes that run beside a cluster with slots, but have no slots and know no other node, and that
// no other node knows. It returns none until all nodes in cluster mode have answered.
func Outsiders(v view.View) (ids []string) {
	if !hasAllClusterViews(v) || len(v.SlotOwners()) == 0 {
		return nil
	}
	members := v.WithoutOutsiders()
	for _, n := range view.ClusterNodes(v) {
		if members.Node(n.ID).ID == "" && len(n.Cluster.Members) == 1 {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func hasAllClusterViews(v view.View) bool {
	return !slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
		return n.ClusterMode && (n.Cluster == nil || !n.Answers())
	})
}

// OrphanedSlots returns the slots that all nodes give to nobody, or to a node that the lab doesn't have. Waiting won't
// change that. It returns none until all nodes in cluster mode have answered.
func OrphanedSlots(v view.View) []view.Owned {
	if !hasAllClusterViews(v) {
		return nil
	}
	return lists.Filter(v.SlotMap(), func(o view.Owned) bool { return o.Agree == o.Of && v.Node(o.Node).ID == "" })
}

// ClaimedSlots returns how many slots the nodes that answer consider their own, and whether two claim the same one.
func ClaimedSlots(v view.View) (count int, isContested bool) {
	var isClaimed [view.SlotCount]bool
	for _, n := range view.ClusterNodes(v) {
		for _, r := range cmp.Or(n.Cluster.Me(), &view.Member{}).Slots {
			for slot := r.First; slot <= r.Last; slot++ {
				if isClaimed[slot] {
					isContested = true
					continue
				}
				isClaimed[slot] = true
				count++
			}
		}
	}
	return count, isContested
}

// Rivals returns the nodes that claim slots although the cluster's other nodes, which serve those slots, don't know
// them. Clients could then write the same key to two masters.
func Rivals(v view.View) (ids []string) {
	nodes := view.ClusterNodes(v)
	for _, o := range v.SlotMap() {
		owner := v.Node(o.Node).Cluster
		for _, n := range nodes {
			me := n.Cluster.Me()
			isStranger := owner != nil && owner.Member(n.ID) == nil
			if isStranger && me != nil && view.HasSlot(me.Slots, o.First) {
				ids = lists.AppendNew(ids, n.ID)
			}
		}
	}
	return ids
}
