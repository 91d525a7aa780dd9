package topology

import (
	"cmp"
	"slices"

	"redislab/lab/view"
	"redislab/node/redis/why"
)

// View returns a picture of the topology before it runs.
func (t Plan) View() view.View {
	watchers := map[string]int{}
	for _, s := range t.Nodes {
		for _, w := range s.Watches {
			watchers[w.Name]++
		}
	}
	var v view.View
	for _, s := range t.Nodes {
		n := view.NodeView{ID: s.ID, Role: s.Role(), Host: s.Host, State: view.StatePlanned, MasterID: s.Follows, Lag: -1}
		if s.Sentinel {
			n.Sentinel = &view.SentinelView{}
		}
		for _, w := range s.Watches {
			n.Sentinel.Masters = append(n.Sentinel.Masters, view.WatchView{Name: w.Name, NodeID: w.Master, Quorum: w.Quorum, Voters: watchers[w.Name]})
		}
		v.Nodes = append(v.Nodes, n)
	}
	return v
}

// Incumbents returns the masters with which the topology starts, as far as a failover can replace them.
func (t Plan) Incumbents() (all []view.Incumbent) {
	for _, n := range t.Nodes {
		if len(n.Slots) > 0 {
			all = append(all, view.Incumbent{ID: n.ID})
		}
		for _, w := range n.Watches {
			if m := (view.Incumbent{ID: w.Master, Name: w.Name}); !slices.Contains(all, m) {
				all = append(all, m)
			}
		}
	}
	return all
}

// Readiness returns the conditions for the topology to be ready, as a view shows them.
func (t Plan) Readiness(v view.View) []view.Predicate {
	watches, hasPriorityZero := view.Watches{}, map[string]bool{}
	for _, s := range t.Nodes {
		hasPriorityZero[s.ID] = cmp.Or(s.Setting("replica-priority"), s.Setting("slave-priority")) == "0"
		if s.Sentinel {
			watches[s.ID] = nil
		}
		for _, w := range s.Watches {
			watches[s.ID] = append(watches[s.ID], w.Name)
		}
	}
	return ignorePriorities(v, hasPriorityZero).Readiness(watches)
}

// ignorePriorities returns a view in which a master's replicas count as promotable if each has priority 0 on purpose, and no other fault.
func ignorePriorities(v view.View, isOnPurpose map[string]bool) view.View {
	v.Nodes = slices.Clone(v.Nodes)
	for i, n := range v.Nodes {
		if n.Sentinel == nil {
			continue
		}
		own := *n.Sentinel
		own.Masters, v.Nodes[i].Sentinel = slices.Clone(own.Masters), &own
		for j, w := range own.Masters {
			if len(w.Replicas) > 0 && !slices.ContainsFunc(w.Replicas, func(r view.SeenNode) bool { return !isOnPurpose[r.NodeID] || r.WhyNot.Code != why.PriorityZero }) {
				own.Masters[j].Replicas = slices.Clone(w.Replicas)
				own.Masters[j].Replicas[0].WhyNot = why.Phrase{}
			}
		}
	}
	return v
}
