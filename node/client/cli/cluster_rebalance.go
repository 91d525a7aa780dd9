package cli

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"redislab/node/client/clusteradmin"
	"redislab/node/redis/slot"
)

// share is a master that takes part in a rebalance.
type share struct {
	*clusterMember
	weight  float32 // redis-cli's precision decides who gets the odd slot
	surplus int     // negative if it lacks slots
}

// rebalance moves slots until each master has its share.
func (m *clusterManager) rebalance() error {
	shares, total, err := m.weighMasters()
	switch {
	case err != nil:
		return err
	case m.check() != nil:
		return m.fail("*** Please fix your cluster problems before rebalancing")
	case total < 1e-9:
		return m.fail("*** At least one master needs a weight above 0.")
	case !planRebalance(shares, total, m.cluster.threshold):
		m.printColored(colorWarning, "*** No rebalancing needed! All nodes are within the %.2f%% threshold.", m.cluster.threshold)
		return nil
	}
	m.printColored(colorHeading, ">>> Rebalancing across %d nodes. Total weight = %.2f", len(shares), total)
	for _, to := range shares {
		for _, from := range slices.Backward(shares) {
			count := min(-to.surplus, from.surplus)
			if count <= 0 {
				continue
			}
			m.printColored(colorPlain, "Moving %d slots from %s to %s", count, from.addr, to.addr)
			for _, s := range clusteradmin.SlotNumbers(from.Slots.Ranges())[:count] {
				if !m.cluster.simulate {
					if _, err := m.moveSlot(s, from.clusterMember, to.clusterMember); err != nil {
						return err
					}
				}
				fmt.Fprint(m.env.Stdout, "#")
			}
			m.printColored(colorPlain, "")
			to.surplus, from.surplus = to.surplus+count, from.surplus-count
		}
	}
	return nil
}

func (m *clusterManager) weighMasters() (shares []*share, total float32, err error) {
	weights := map[*clusterMember]float32{}
	for _, word := range m.cluster.weights {
		id, number, _ := strings.Cut(word, "=")
		weight, err := strconv.ParseFloat(number, 32)
		named := filter(m.nodes, func(n *clusterMember) bool { return strings.HasPrefix(n.ID, strings.ToLower(id)) })
		switch {
		case err != nil || !(weight >= 0 && weight < 1e30):
			return nil, 0, m.fail("*** Write a weight as ID=NUMBER with a number from 0 up, not '%s'.", word)
		case len(named) == 0:
			return nil, 0, m.fail("*** No such master node %s", id)
		case len(named) > 1:
			return nil, 0, m.fail("*** Several node IDs begin with '%s'. Write more of the ID.", id)
		}
		weights[named[0]] = float32(weight)
	}
	for _, n := range filter(m.masters(), func(n *clusterMember) bool { return n.Slots.Len() > 0 || m.cluster.useEmptyMasters }) {
		weight, given := weights[n]
		if !given {
			weight = 1
		}
		shares, total = append(shares, &share{clusterMember: n, weight: weight}), total+weight
	}
	return shares, total, nil
}

// planRebalance sets each surplus and sorts by it. It reports whether a master is more than threshold percent off its share.
func planRebalance(shares []*share, total float32, threshold float64) (needed bool) {
	var takers []*share
	odd := 0 // slots that rounding leaves over
	for _, s := range shares {
		has, due := s.Slots.Len(), int(slot.Count/total*s.weight)
		s.surplus, odd = has-due, odd+has-due
		needed = needed || has == 0 && due > 1 || has > 0 && math.Abs(100-100*float64(due)/float64(has)) > threshold
		if s.surplus <= 0 {
			takers = append(takers, s)
		}
	}
	for i := 0; i < odd && len(takers) > 0; i++ {
		takers[i%len(takers)].surplus--
	}
	slices.SortStableFunc(shares, func(a, b *share) int { return a.surplus - b.surplus })
	return needed && threshold > 0
}
