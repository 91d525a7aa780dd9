package clusteradmin

import (
	"math"
	"slices"

	"redislab/node/redis/slot"
)

// MinMasters is how many masters redis-cli --cluster create requires: with fewer, no majority is left after one has died.
const MinMasters = 3

// Plan says what the nodes of a new cluster become. SlotsOfMaster has the masters' slots.
type Plan[N comparable] struct {
	Masters  []N
	Replicas []Pair[N] // those that were asked for, then the nodes that were left over
}

// Pair is a replica and its master.
type Pair[N comparable] struct{ Replica, Master N }

// NewPlan chooses the same masters and replicas as redis-cli. There must be enough nodes for a master with its replicas.
func NewPlan[N comparable](nodes []N, replicas int, host func(N) string) Plan[N] {
	nodes = interleaveByHost(nodes, host)
	count := len(nodes) / (replicas + 1)
	p, rest := Plan[N]{Masters: nodes[:count]}, slices.Clone(nodes[count:])
	if len(rest) > 0 { // with as many hosts as masters, the first of them is on the first master's host
		rest = append(rest[1:], rest[0])
	}
	for i := 0; len(rest) > 0; i++ {
		master := p.Masters[i%count]
		if i < count*replicas {
			master = p.Masters[i/replicas]
		}
		next := max(0, slices.IndexFunc(rest, func(n N) bool { return host(n) != host(master) }))
		p.Replicas = append(p.Replicas, Pair[N]{rest[next], master})
		rest = slices.Delete(rest, next, next+1)
	}
	return p
}

// interleaveByHost returns the first node of each host, then the second of each, and so on.
func interleaveByHost[N comparable](nodes []N, hostOf func(N) string) []N {
	hosts, count, rank := map[string]int{}, map[string]int{}, map[N]int{}
	for _, n := range nodes {
		host := hostOf(n)
		if count[host] == 0 {
			hosts[host] = len(hosts)
		}
		rank[n] = count[host]*len(nodes) + hosts[host]
		count[host]++
	}
	return slices.SortedFunc(slices.Values(nodes), func(a, b N) int { return rank[a] - rank[b] })
}

// SlotsOfMaster returns the slots of master n, counted from 0, when the masters divide the slots as redis-cli --cluster create does.
func SlotsOfMaster(n, masters int) slot.Range {
	first := func(n int) int { return (2*n*slot.Count + masters) / (2 * masters) }
	return slot.Range{First: first(n), Last: first(n+1) - 1}
}

// Spread swaps the masters of two replicas as long as that lowers the cost, and returns the cost that remains; 0 is best.
func Spread[N comparable](pairs []Pair[N], cost func([]Pair[N]) int) int {
	best := cost(pairs)
	for before := math.MaxInt; best > 0 && best < before; {
		before = best
		for i := range pairs {
			for j := i + 1; j < len(pairs); j++ {
				a, b := &pairs[i], &pairs[j]
				a.Master, b.Master = b.Master, a.Master
				if now := cost(pairs); now < best {
					best = now
				} else {
					a.Master, b.Master = b.Master, a.Master
				}
			}
		}
	}
	return best
}
