package cli

import (
	"math"
	"slices"

	"redislab/node/slot"
)

// plan says what the nodes of a new cluster become.
type plan struct {
	masters  []*member
	slots    []slot.Range // of each master
	replicas []pairing
	regular  int // so many replicas were asked for; the others are nodes that were left over
}

type pairing struct{ replica, master *member }

// newPlan chooses the same masters and slots as redis-cli. There must be enough nodes for a master with its replicas.
func newPlan(nodes []*member, replicas int) plan {
	nodes = alternateHosts(nodes)
	count := len(nodes) / (replicas + 1)
	p := plan{masters: nodes[:count], slots: shareSlots(count), regular: count * replicas}
	rest := slices.Clone(nodes[count:])
	if len(rest) > 0 { // with as many hosts as masters, the first of them is on the first master's host
		rest = append(rest[1:], rest[0])
	}
	for i := 0; len(rest) > 0; i++ {
		master, next := p.masters[i%count], 0
		if i < p.regular {
			master = p.masters[i/replicas]
			next = max(0, slices.IndexFunc(rest, func(n *member) bool { return n.at.host != master.at.host }))
		}
		p.replicas = append(p.replicas, pairing{rest[next], master})
		rest = slices.Delete(rest, next, next+1)
	}
	return p
}

// alternateHosts returns the first node of each host, then the second of each, and so on.
func alternateHosts(nodes []*member) []*member {
	hosts, count, rank := map[string]int{}, map[string]int{}, map[*member]int{}
	for _, n := range nodes {
		host := n.at.host
		if count[host] == 0 {
			hosts[host] = len(hosts)
		}
		rank[n] = count[host]*len(nodes) + hosts[host]
		count[host]++
	}
	return slices.SortedFunc(slices.Values(nodes), func(a, b *member) int { return rank[a] - rank[b] })
}

func shareSlots(masters int) []slot.Range {
	ranges := make([]slot.Range, masters)
	first := 0
	for i := range ranges {
		next := int(math.Round(float64(i+1) * slot.Count / float64(masters)))
		ranges[i], first = slot.Range{First: first, Last: next - 1}, next
	}
	return ranges
}

// owners returns what member.owners returns once the plan is carried out.
func (p plan) owners() string {
	var all member
	for i, r := range p.slots {
		e := entry{id: p.masters[i].id}
		e.slots.Add(r.First, r.Last)
		all.known = append(all.known, e)
	}
	return all.owners()
}

// withMaster is the cost of a replica on its master's host. It outweighs any number of replicas that share a host with each other.
const withMaster = 1 << 20

// cost measures how much the failure of one host can take from a shard; 0 is best.
func (p plan) cost() (cost int) {
	type place struct {
		master *member
		host   string
	}
	seen := map[place]int{}
	for _, r := range p.replicas {
		if r.replica.at.host == r.master.at.host {
			cost += withMaster
		}
		at := place{r.master, r.replica.at.host}
		cost += seen[at]
		seen[at]++
	}
	return cost
}

// spread swaps the masters of two replicas as long as that lowers the cost, and returns the cost that remains.
func (p plan) spread() int {
	best := p.cost()
	for before := math.MaxInt; best > 0 && best < before; {
		before = best
		for i := range p.replicas {
			for j := range i {
				a, b := &p.replicas[i], &p.replicas[j]
				a.master, b.master = b.master, a.master
				if cost := p.cost(); cost < best {
					best = cost
				} else {
					a.master, b.master = b.master, a.master
				}
			}
		}
	}
	return best
}
