package topo

import (
	"maps"
	"slices"

	"redislab/lab/view"
)

// Stage remembers what no single view shows: which nodes belong together, and what moves. The zero value is ready to use.
type Stage struct {
	// MayMissCuts is for views of other people's networks. There, a replica that was promoted behind a partition looks
	// like one that was detached, so any two masters of a shard count as a split brain.
	MayMissCuts bool

	traffic  traffic
	services services
	settling settling
	// shardByNode numbers the groups of nodes that hold the same data. A node keeps its number when its master dies or it becomes one, so the
	// number decides its place.
	shardByNode  map[string]int
	hueByShard   map[int]int // the index of each shard's colour, which wraps around
	reshard      reshardState
	deepestShard int // the most nodes that a shard has had
	deployment
}

// AddView takes the next view of the lab.
func (s *Stage) AddView(v view.View) {
	s.traffic.add(v)
	isFirstLive := isPlanned(s.services.previous) && !isPlanned(v)
	s.services.add(v)
	s.settling.add(v)
	s.trackReshard(v) // first, because a source that gives its last slot away joins the target's shard
	s.updateShards(v)
	if isFirstLive {
		s.orderShardsBySlots(v)
	}
	s.deepestShard = max(s.deepestShard, maxShardSize(s.shards(v)))
}

// updateShards updates the shards.
func (s *Stage) updateShards(v view.View) {
	data, _ := splitSentinels(v)
	before := s.shardByNode
	s.shardByNode = map[string]int{} // copies of the Stage keep theirs
	for _, n := range data {
		if number, known := before[n.ID]; known && !n.Unstarted { // it has none of its planned master's data
			s.shardByNode[n.ID] = number
		}
	}
	for _, n := range data {
		if _, known := s.shardByNode[n.ID]; !known && n.MasterID == "" || known && s.hasLeftShard(n, data) {
			s.shardByNode[n.ID] = firstUnused(s.shardByNode)
		}
	}
	for range data { // once for each link of a chain
		for _, n := range data {
			_, known := s.shardByNode[n.ID]
			if number, ok := s.shardByNode[n.MasterID]; ok && (!known || n.Answers()) {
				s.shardByNode[n.ID] = number
			}
		}
	}
	for _, n := range data {
		if _, known := s.shardByNode[n.ID]; !known { // nodes that follow each other in a circle
			s.shardByNode[n.ID] = firstUnused(s.shardByNode)
		}
	}
	s.updateHues()
}

func isPlanned(v view.View) bool { return len(v.Nodes) > 0 && v.Nodes[0].State == view.StatePlanned }

// orderShardsBySlots puts each shard above its part of the slot bar. Restored nodes have other roles than their plan.
func (s *Stage) orderShardsBySlots(v view.View) {
	var bySlots []int
	for _, owner := range v.SlotOwners() {
		number, ok := s.shardByNode[owner.Node]
		if ok && !slices.Contains(bySlots, number) {
			bySlots = append(bySlots, number)
		}
	}
	places := slices.Sorted(slices.Values(bySlots))
	for id, number := range s.shardByNode {
		i := slices.Index(bySlots, number)
		if i >= 0 {
			s.shardByNode[id] = places[i]
		}
	}
}

// updateHues gives each new shard the first colour that no other has. Shard numbers can't serve for that, since
// replicas leave gaps in them.
func (s *Stage) updateHues() {
	shards := slices.Compact(slices.Sorted(maps.Values(s.shardByNode)))
	hues := map[int]int{}
	for _, shard := range shards {
		if hue, ok := s.hueByShard[shard]; ok {
			hues[shard] = hue
		}
	}
	for _, shard := range shards {
		if _, ok := hues[shard]; !ok {
			hues[shard] = firstUnused(hues)
		}
	}
	s.hueByShard = hues
}

// hasLeftShard reports whether a master of a cluster no longer belongs to its shard: another one has the shard's slots, and it claims none of them.
func (s *Stage) hasLeftShard(n view.NodeView, nodes []view.NodeView) bool {
	return n.Cluster != nil && n.Role == view.Master && n.Answers() && slices.ContainsFunc(nodes, func(o view.NodeView) bool {
		number, known := s.shardByNode[o.ID]
		return known && number == s.shardByNode[n.ID] && o.ID != n.ID && o.Answers() && len(claimedSlots(o)) > 0 && !slotsOverlap(claimedSlots(o), claimedSlots(n))
	})
}

// firstUnused returns the lowest number, from 0 on, that is not a value of the map.
func firstUnused[K comparable](numbers map[K]int) (number int) {
	for used := slices.Collect(maps.Values(numbers)); slices.Contains(used, number); {
		number++
	}
	return number
}

// shards returns the nodes that keep data, grouped and in the order in which they are drawn.
func (s Stage) shards(v view.View) [][]view.NodeView {
	data, _ := splitSentinels(v)
	groups := map[int][]view.NodeView{}
	for _, n := range data {
		groups[s.shardByNode[n.ID]] = append(groups[s.shardByNode[n.ID]], n)
	}
	var out [][]view.NodeView
	for _, number := range slices.Sorted(maps.Keys(groups)) {
		out = append(out, groups[number])
	}
	return out
}

func isActiveMaster(n view.NodeView) bool {
	return n.Role == view.Master && n.Answers() && n.LoadedPercent == 0
}

// claimedSlots returns the slots that a node of a cluster says it owns.
func claimedSlots(n view.NodeView) []view.Slots {
	if me := n.Cluster.Me(); me != nil {
		return me.Slots
	}
	return nil
}

func slotsOverlap(a, b []view.Slots) bool {
	return slices.ContainsFunc(a, func(x view.Slots) bool {
		return slices.ContainsFunc(b, func(y view.Slots) bool { return x.First <= y.Last && y.First <= x.Last })
	})
}

func countSlots(slots []view.Slots) (n int) {
	for _, r := range slots {
		n += r.Last - r.First + 1
	}
	return n
}
