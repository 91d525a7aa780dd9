package cli

import (
	"math"
	"slices"

	"redislab/node/slot"
)

// clusterPlan says what the nodes of a new cluster become.
type clusterPlan struct {
	masters           []*clusterMember
	slots             []slot.Range // of each master
	replicas          []replicaAssignment
	requestedReplicas int // so many replicas were asked for; the others are nodes that were left over
}

type replicaAssignment struct{ replica, master *clusterMember }

// newPlan chooses the same masters and slots as redis-cli. There must be enough nodes for a master with its replicas.
func newPlan(nodes []*clusterMember, replicas int) clusterPlan {
	nodes = interleaveByHost(nodes)
	count := len(nodes) / (replicas + 1)
	p := clusterPlan{masters: nodes[:count], slots: splitSlotsEvenly(count), requestedReplicas: count * replicas}
	rest := slices.Clone(nodes[count:])
	if len(rest) > 0 { // with as many hosts as masters, the first of them is on the first master's host
		rest = append(rest[1:], rest[0])
	}
	for i := 0; len(rest) > 0; i++ {
		master, next := p.masters[i%count], 0
		if i < p.requestedReplicas {
			master = p.masters[i/replicas]
			next = max(0, slices.IndexFunc(rest, func(n *clusterMember) bool { return n.addr.host != master.addr.host }))
		}
		p.replicas = append(p.replicas, replicaAssignment{rest[next], master})
		rest = slices.Delete(rest, next, next+1)
	}
	return p
}

// interleaveByHost returns the first node of each host, then the second of each, and so on.
func interleaveByHost(nodes []*clusterMember) []*clusterMember {
	hosts, count, rank := map[string]int{}, map[string]int{}, map[*clusterMember]int{}
	for _, n := range nodes {
		host := n.addr.host
		if count[host] == 0 {
			hosts[host] = len(hosts)
		}
		rank[n] = count[host]*len(nodes) + hosts[host]
		count[host]++
	}
	return slices.SortedFunc(slices.Values(nodes), func(a, b *clusterMember) int { return rank[a] - rank[b] })
}

func splitSlotsEvenly(masters int) []slot.Range {
	ranges := make([]slot.Range, masters)
	first := 0
	for i := range ranges {
		next := int(math.Round(float64(i+1) * slot.Count / float64(masters)))
		ranges[i], first = slot.Range{First: first, Last: next - 1}, next
	}
	return ranges
}

// slotOwners returns what member.slotOwners returns once the plan is carried out.
func (p clusterPlan) slotOwners() string {
	var all clusterMember
	for i, r := range p.slots {
		e := nodesLine{id: p.masters[i].id}
		e.slots.Add(r.First, r.Last)
		all.knownNodes = append(all.knownNodes, e)
	}
	return all.slotOwners()
}

// sameHostPenalty is the cost of a replica on its master's host. It outweighs any number of replicas that share a host with each other.
const sameHostPenalty = 1 << 20

// antiAffinityCost measures how much the failure of one host can take from a shard; 0 is best.
func (p clusterPlan) antiAffinityCost() (cost int) {
	type place struct {
		master *clusterMember
		host   string
	}
	seen := map[place]int{}
	for _, r := range p.replicas {
		if r.replica.addr.host == r.master.addr.host {
			cost += sameHostPenalty
		}
		at := place{r.master, r.replica.addr.host}
		cost += seen[at]
		seen[at]++
	}
	return cost
}

// optimizeAntiAffinity swaps the masters of two replicas as long as that lowers the cost, and returns the cost that remains.
func (p clusterPlan) optimizeAntiAffinity() int {
	best := p.antiAffinityCost()
	for before := math.MaxInt; best > 0 && best < before; {
		before = best
		for i := range p.replicas {
			for j := range i {
				a, b := &p.replicas[i], &p.replicas[j]
				a.master, b.master = b.master, a.master
				if cost := p.antiAffinityCost(); cost < best {
					best = cost
				} else {
					a.master, b.master = b.master, a.master
				}
			}
		}
	}
	return best
}
