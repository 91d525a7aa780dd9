package explore

import (
	"maps"
	"slices"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// Budget limits the damage that a schedule does at a time. A node counts as damaged from its fault until all faults are repaired and the lab is ready
// again. A fault of a link counts for the node at one end. Faults of clients don't count.
// The failure of a zone or host fits every budget if nothing else is damaged.
type Budget string

// The budgets.
const (
	// OneNode damages one node at a time. A master loses its files only after another node has replaced it.
	OneNode Budget = "one-node"
	// Minority damages fewer than half of the sentinels, of the masters of a cluster, and of each master with its replicas, but at least one of each. A
	// master loses its files only after another node has replaced it.
	Minority Budget = "minority"
	// Anything has no limit. No service keeps its data under it; it is for what must hold anyway, such as never running a job twice.
	Anything Budget = "anything"
)

// Budgets returns all budgets, the smallest first.
func Budgets() []Budget { return []Budget{OneNode, Minority, Anything} }

// damagedNodes holds the damaged nodes, with the roles that they had when they were hit.
type damagedNodes map[string]view.Role

// afterStrike returns the damage after a strike.
func (d damagedNodes) afterStrike(s Strike, v view.View) damagedNodes {
	after := damagedNodes{}
	for _, n := range v.Nodes {
		if slices.Contains(s.Damages, n.ID) {
			after[n.ID] = n.Role
		}
	}
	maps.Copy(after, d)
	return after
}

// allows reports whether a strike may come on top of the damage that is there.
func (b Budget) allows(s Strike, there damagedNodes, v view.View, t lab.Topology) bool {
	after := there.afterStrike(s, v)
	switch {
	case b == Anything || len(s.Damages) == 0:
		return true
	case faultKindOf(s.Fault).isOneEvent: // nobody reshards during an outage, and a zone or host fails as one
		return len(there) == 0
	case b == OneNode:
		return len(after) <= 1
	}
	size, hit := map[string]int{}, map[string]int{}
	for _, n := range t.Nodes {
		role, damaged := after[n.ID]
		group := redundancyGroupOf(n, t)
		if size[group]++; damaged {
			hit[group]++
		}
		if n.Cluster && n.Follows == "" {
			size["masters"]++
		}
		if n.Cluster && role == view.Master {
			hit["masters"]++
		}
	}
	for group, n := range hit {
		if n > max(1, (size[group]-1)/2) {
			return false
		}
	}
	return true
}

// redundancyGroupOf names the nodes that stand in for each other: the sentinels, or a master with its replicas.
func redundancyGroupOf(n backend.NodeSpec, t lab.Topology) string {
	if n.Sentinel {
		return "sentinels"
	}
	for n.Follows != "" {
		n = t.Nodes[slices.IndexFunc(t.Nodes, func(o backend.NodeSpec) bool { return o.ID == n.Follows })]
	}
	return "of " + n.ID
}
