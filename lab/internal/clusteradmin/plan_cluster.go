package clusteradmin

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
)

// minMasters is how many masters redis-cli --cluster create requires: with fewer, no majority is left after one has died.
const minMasters = 3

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
	if count < minMasters {
		return say.Errorf("%d nodes are too few: %d masters with their replicas are %d nodes",
			"%d 个节点太少：%d 个主节点加上各自的从节点，共需 %d 个节点", len(nodes), minMasters, minMasters*(1+replicas))
	}
	nodes = interleaveHosts(nodes)
	masters, rest := nodes[:count], nodes[count:]
	for i, m := range masters {
		m.Slots = []view.Slots{SlotsOfMaster(i, count)}
	}
	assignReplicas(masters, rest, replicas)
	SpreadReplicas(all)
	return nil
}

// SlotsOfMaster returns the slots of master n, counted from 0, when the masters divide the slots as redis-cli --cluster create does.
func SlotsOfMaster(n, masters int) view.Slots {
	first := func(n int) int { return (2*n*view.SlotCount + masters) / (2 * masters) }
	return view.Slots{First: first(n), Last: first(n+1) - 1}
}

// interleaveHosts orders nodes so that hosts take turns: the first node of each host, then the second of each …
func interleaveHosts(nodes []*backend.NodeSpec) []*backend.NodeSpec {
	type turn struct{ round, host int }
	turns := map[*backend.NodeSpec]turn{}
	count, place := map[string]int{}, map[string]int{}
	for _, s := range nodes {
		if count[s.Host] == 0 {
			place[s.Host] = len(place)
		}
		turns[s] = turn{count[s.Host], place[s.Host]}
		count[s.Host]++
	}
	return slices.SortedStableFunc(slices.Values(nodes), func(a, b *backend.NodeSpec) int {
		return cmp.Or(turns[a].round-turns[b].round, turns[a].host-turns[b].host)
	})
}

// assignReplicas gives each master its replicas, from other hosts as long as there are any. Nodes that are left over become replicas too.
func assignReplicas(masters, rest []*backend.NodeSpec, replicas int) {
	if len(rest) > 0 {
		rest = append(slices.Clone(rest[1:]), rest[0]) // as redis-cli does: the first is often on the first master's host
	}
	for len(rest) > 0 {
		for _, m := range masters {
			for range min(replicas, len(rest)) {
				i := max(0, slices.IndexFunc(rest, func(s *backend.NodeSpec) bool { return s.Host != m.Host }))
				rest[i].Follows = m.ID
				rest = slices.Delete(rest, i, i+1)
			}
		}
	}
}

// SpreadReplicas swaps the masters of a cluster's replicas until each replica is as far from its own master as possible.
func SpreadReplicas(nodes []backend.NodeSpec) {
	var replicas []*backend.NodeSpec
	on := map[string]string{}
	for i := range nodes {
		s := &nodes[i]
		on[s.ID] = s.Host
		if s.Cluster && s.Follows != "" {
			replicas = append(replicas, s)
		}
	}
	for better := true; better; {
		better = false
		for i, a := range replicas {
			for _, b := range replicas[i+1:] {
				now := hostRackDistance(a.Host, on[a.Follows]) + hostRackDistance(b.Host, on[b.Follows])
				if hostRackDistance(a.Host, on[b.Follows])+hostRackDistance(b.Host, on[a.Follows]) > now {
					a.Follows, b.Follows = b.Follows, a.Follows
					better = true
				}
			}
		}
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
