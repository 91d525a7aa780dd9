package view

import (
	"fmt"
	"slices"

	"redislab/lab/view/rule"
)

// Island is a group of nodes that can reach each other, but no node on any other island.
type Island struct {
	Nodes  []string `json:"nodes"`
	Writes int64    `json:"writes"` // changes that its masters have made since the network was split, as of their last answers
}

// findIslands returns the parts into which faults have split the network; nil when it is whole.
func findIslands(v View) []Island {
	var parts [][]int // of indices of nodes
	for i, n := range v.Nodes {
		if n.Ended() {
			continue
		}
		joined, apart := []int{i}, [][]int(nil)
		for _, part := range parts {
			if v.canReachAny(i, part) {
				joined = append(joined, part...)
				continue
			}
			apart = append(apart, part)
		}
		parts = append(apart, joined)
	}
	if len(parts) < 2 {
		return nil
	}
	for i, n := range v.Nodes { // dead nodes reach nobody: show them where they would be
		if n.Ended() {
			at := max(0, slices.IndexFunc(parts, func(part []int) bool { return v.canReachAny(i, part) }))
			parts[at] = append(parts[at], i)
		}
	}
	for _, part := range parts {
		slices.Sort(part)
	}
	slices.SortFunc(parts, slices.Compare)
	out := make([]Island, len(parts))
	for k, part := range parts {
		for _, i := range part {
			out[k].Nodes = append(out[k].Nodes, v.Nodes[i].ID)
		}
	}
	return out
}

// canReachAny reports whether a node can reach at least one of the others.
func (v View) canReachAny(node int, others []int) bool {
	return slices.ContainsFunc(others, func(o int) bool { return !isCutOff(v.Faults, v.Nodes[node].ID, v.Nodes[o].ID) })
}

// isCutOff reports whether all traffic between two nodes is cut.
func isCutOff(faults []Fault, a, b string) bool {
	cut := func(from, to string) bool {
		return slices.ContainsFunc(faults, func(f Fault) bool {
			return f.Kind == rule.Cut && f.Class == AnyClass && f.Touches(from, to, ReplicationLink)
		})
	}
	return cut(a, b) && cut(b, a)
}

// IslandCounter counts the changes that masters make while the network is split.
type IslandCounter struct {
	lastIslandsText string // the islands at the last look, as text
	changes         map[string]int64
	writes          map[string]int64
}

// Update returns the islands in a View, with the changes made on each since the network was split.
func (s *IslandCounter) Update(v View) []Island {
	found := findIslands(v)
	if where := fmt.Sprint(found); where != s.lastIslandsText {
		s.lastIslandsText, s.writes = where, map[string]int64{}
	}
	if s.changes == nil {
		s.changes = map[string]int64{}
	}
	for _, n := range v.Nodes {
		if was, known := s.changes[n.ID]; known && n.Role == Master && n.Changes > was { // the count falls when a node saves its data
			s.writes[n.ID] += n.Changes - was
		}
		s.changes[n.ID] = n.Changes
	}
	for i := range found {
		for _, id := range found[i].Nodes {
			found[i].Writes += s.writes[id]
		}
	}
	return found
}
