package topo

import (
	"slices"

	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// services tells apart the masters of a shard that serve different clients. A replica that is detached from a working
// master begins a service of its own. One that replaces a lost master stays in that master's service.
type services struct {
	byNode   map[string]int // 0 is the service to which sentinels and the endpoint send clients
	count    int
	previous view.View
}

func (s *services) add(v view.View) {
	byNode := map[string]int{} // copies of the Stage keep theirs
	for _, n := range v.Nodes {
		switch {
		case n.Cluster != nil || isAdvertised(v, n.ID):
		case wasDetached(s.previous, v, n):
			s.count++
			byNode[n.ID] = s.count
		default:
			byNode[n.ID] = s.byNode[n.ID]
		}
	}
	for range v.Nodes { // once for each link of a chain
		for _, n := range v.Nodes {
			if n.Cluster == nil && n.MasterID != "" {
				byNode[n.ID] = byNode[n.MasterID]
			}
		}
	}
	s.byNode, s.previous = byNode, v
}

// isAdvertised reports whether a sentinel or the endpoint sends clients to a node.
func isAdvertised(v view.View, id string) bool {
	if v.Endpoint != nil && slices.Contains(v.Endpoint.Targets, id) {
		return true
	}
	namesNode := func(w view.WatchView) bool { return w.NodeID == id || w.Promoted == id }
	return slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
		return n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, namesNode)
	})
}

// wasDetached reports whether a replica has become a master between two views, although it hadn't lost its master.
func wasDetached(before, now view.View, n view.NodeView) bool {
	was := before.Node(n.ID)
	if n.Role != view.Master || was.MasterID == "" {
		return false
	}
	master := now.Node(was.MasterID)
	hadItsData := was.ReplID != "" && was.ReplID == before.Node(master.ID).ReplID
	hadLostLink := was.LinkStatus == "down" && hadItsData && !was.SyncInProgress
	return master.Answers() && !hadLostLink && !isCutBetween(now, n.ID, master.ID)
}

func isCutBetween(v view.View, a, b string) bool {
	separates := func(i view.Island) bool { return slices.Contains(i.Nodes, a) != slices.Contains(i.Nodes, b) }
	cuts := func(f view.Fault) bool {
		ends := []string{f.From, f.To}
		return f.Kind == rule.Cut && slices.Contains(ends, a) && slices.Contains(ends, b)
	}
	return slices.ContainsFunc(v.Islands, separates) || slices.ContainsFunc(v.Faults, cuts)
}

// rivalMasters returns the masters that compete with another master for the same clients or slots.
func (s Stage) rivalMasters(v view.View) (ids []string) {
	for _, shard := range s.shards(v) {
		for _, n := range shard {
			if slices.ContainsFunc(shard, func(o view.NodeView) bool { return s.areRivals(v, n, o) }) {
				ids = append(ids, n.ID)
			}
		}
	}
	return ids
}

func (s Stage) areRivals(v view.View, a, b view.NodeView) bool {
	if a.ID == b.ID || !isActiveMaster(a) || !isActiveMaster(b) {
		return false
	}
	if a.Cluster == nil {
		return s.MayMissCuts || s.services.byNode[a.ID] == s.services.byNode[b.ID]
	}
	if s.isHandingOver(v, a, b) || s.isHandingOver(v, b, a) {
		return false
	}
	bothServe := a.Cluster.OK && b.Cluster != nil && b.Cluster.OK // a node that answers CLUSTERDOWN takes no writes
	return bothServe && slotsOverlap(claimedSlots(a), claimedSlots(b))
}
