package topo

import (
	"maps"
	"slices"

	"redislab/lab/view"
)

// Stage remembers what no single view shows: which nodes belong together, and what moves. The zero value is ready to use.
type Stage struct {
	traffic traffic
	// shard numbers the groups of nodes that hold the same data. A node keeps its number when its master dies or it becomes one, so the
	// number decides its place and its colour.
	shard map[string]int
	move  reshardState
}

// Add takes the next view of the lab.
func (s *Stage) Add(v view.View) {
	s.traffic.add(v)
	s.updateShards(v)
	s.trackReshard(v)
}

// sentinelGroup updates the shards.
func (s *Stage) updateShards(v view.View) {
	data, _ := splitSentinels(v)
	before := s.shard
	s.shard = map[string]int{} // copies of the Stage keep theirs
	for _, n := range data {
		if number, known := before[n.ID]; known {
			s.shard[n.ID] = number
		}
	}
	for _, n := range data {
		if _, known := s.shard[n.ID]; !known && n.MasterID == "" || known && s.hasLeftShard(n, data) {
			s.shard[n.ID] = s.unused()
		}
	}
	for range data { // once for each link of a chain
		for _, n := range data {
			_, known := s.shard[n.ID]
			if number, ok := s.shard[n.MasterID]; ok && (!known || isRunning(n)) {
				s.shard[n.ID] = number
			}
		}
	}
	for _, n := range data {
		if _, known := s.shard[n.ID]; !known { // nodes that follow each other in a circle
			s.shard[n.ID] = s.unused()
		}
	}
}

// hasLeftShard reports whether a master of a cluster no longer belongs to its shard: another one has the shard's slots, and it claims none of them.
func (s *Stage) hasLeftShard(n view.NodeView, nodes []view.NodeView) bool {
	return n.Cluster != nil && n.Role == view.Master && isRunning(n) && slices.ContainsFunc(nodes, func(o view.NodeView) bool {
		number, known := s.shard[o.ID]
		return known && number == s.shard[n.ID] && o.ID != n.ID && isRunning(o) && len(claimedSlots(o)) > 0 && !overlap(claimedSlots(o), claimedSlots(n))
	})
}

func (s *Stage) unused() (number int) {
	for used := slices.Collect(maps.Values(s.shard)); slices.Contains(used, number); {
		number++
	}
	return number
}

// shards returns the nodes that keep data, grouped and in the order in which they are drawn.
func (s Stage) shards(v view.View) [][]view.NodeView {
	data, _ := splitSentinels(v)
	groups := map[int][]view.NodeView{}
	for _, n := range data {
		groups[s.shard[n.ID]] = append(groups[s.shard[n.ID]], n)
	}
	var out [][]view.NodeView
	for _, number := range slices.Sorted(maps.Keys(groups)) {
		out = append(out, groups[number])
	}
	return out
}

// rivalMasters returns the masters that take writes to the same data as another master. A cluster's node that answers CLUSTERDOWN takes none.
func (s Stage) rivalMasters(v view.View) (ids []string) {
	for _, shard := range s.shards(v) {
		for _, n := range shard {
			if slices.ContainsFunc(shard, func(o view.NodeView) bool {
				return o.ID != n.ID && isActiveMaster(n) && isActiveMaster(o) && (n.Cluster == nil || n.Cluster.OK && o.Cluster != nil && o.Cluster.OK && overlap(claimedSlots(n), claimedSlots(o)))
			}) {
				ids = append(ids, n.ID)
			}
		}
	}
	return ids
}

func isActiveMaster(n view.NodeView) bool { return n.Role == view.Master && isRunning(n) }

// claimedSlots returns the slots that a node of a cluster says it owns.
func claimedSlots(n view.NodeView) []view.Slots {
	if me := n.Cluster.Me(); me != nil {
		return me.Slots
	}
	return nil
}

func overlap(a, b []view.Slots) bool {
	return slices.ContainsFunc(a, func(x view.Slots) bool {
		return slices.ContainsFunc(b, func(y view.Slots) bool { return x.First <= y.Last && y.First <= x.Last })
	})
}

func count(slots []view.Slots) (n int) {
	for _, r := range slots {
		n += r.Last - r.First + 1
	}
	return n
}
