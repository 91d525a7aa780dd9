package topology

import (
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// PlanSlotsAndReplicas sets Slots and Follows of the nodes in cluster mode, as redis-cli --cluster create would. Each master gets the given number of replicas.
func PlanSlotsAndReplicas(all []backend.NodeSpec, replicas int) error {
	var nodes []*backend.NodeSpec
	for i := range all {
		if s := &all[i]; s.Cluster {
			s.Slots, s.Follows = nil, ""
			nodes = append(nodes, s)
		}
	}
	count := len(nodes) / (1 + replicas)
	if count < admin.MinMasters {
		return say.Errorf("%d nodes are too few: %d masters with their replicas are %d nodes",
			"%d 个节点太少：%d 个主节点加上各自的从节点，共需 %d 个节点", len(nodes), admin.MinMasters, admin.MinMasters*(1+replicas))
	}
	plan := admin.NewPlan(nodes, replicas, func(s *backend.NodeSpec) string { return s.Host })
	for i, m := range plan.Masters {
		m.Slots = []view.Slots{admin.SlotsOfMaster(i, count)}
	}
	for _, p := range plan.Replicas {
		p.Replica.Follows = p.Master.ID
	}
	spreadReplicas(all)
	return nil
}

// spreadReplicas swaps the masters of a cluster's replicas until each replica is as far from its own master as possible.
func spreadReplicas(nodes []backend.NodeSpec) {
	var pairs []admin.Pair[int]
	for i, s := range nodes {
		master := slices.IndexFunc(nodes, func(m backend.NodeSpec) bool { return m.ID == s.Follows })
		if s.Cluster && s.Follows != "" && master >= 0 {
			pairs = append(pairs, admin.Pair[int]{Replica: i, Master: master})
		}
	}
	admin.Spread(pairs, func(pairs []admin.Pair[int]) (cost int) {
		for _, p := range pairs {
			cost += 2 - hostRackDistance(nodes[p.Replica].Host, nodes[p.Master].Host)
		}
		return cost
	})
	for _, p := range pairs {
		nodes[p.Replica].Follows = nodes[p.Master].ID
	}
}

// hostRackDistance returns 0 for the same host, 1 for another host in the same rack, and 2 for another rack.
func hostRackDistance(a, b string) int {
	rackA, _, _ := strings.Cut(a, "/")
	rackB, _, _ := strings.Cut(b, "/")
	switch {
	case a == b:
		return 0
	case rackA == rackB:
		return 1
	}
	return 2
}

// Planned returns the plan with the masters, slots and replicas that redis-cli --cluster create would choose.
func (p Plan) Planned(replicas int) (Plan, error) {
	p = p.Clone()
	if err := PlanSlotsAndReplicas(p.Nodes, replicas); err != nil {
		return Plan{}, err
	}
	return p, nil
}
