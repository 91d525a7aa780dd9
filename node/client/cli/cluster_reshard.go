package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"redislab/node/client/clusteradmin"
	"redislab/node/redis/slot"
)

// slotMove is a line of a resharding plan.
type slotMove struct {
	slot int
	from *clusterMember
}

// reshard moves slots to one master. It asks for what the options leave open.
func (m *clusterManager) reshard() error {
	if m.check() != nil {
		return errors.New("*** Please fix your cluster problems before resharding")
	}
	count, target, err := m.chooseCountAndTarget()
	if err != nil {
		return err
	}
	sources, err := m.chooseSources(target)
	if err != nil {
		return err
	}
	if len(sources) == 0 {
		return errors.New("*** No source nodes given, operation aborted.")
	}
	m.printColored(colorPlain, "\nReady to move %d slots.\n  Source nodes:", count)
	m.printMembers("    ", sources...)
	m.printColored(colorPlain, "  Destination node:")
	m.printMembers("    ", target)
	m.printColored(colorPlain, "  Resharding plan:")
	plan := planReshard(sources, count)
	for _, move := range plan {
		m.printColored(colorPlain, "    Moving slot %d from %s", move.slot, move.from.ID)
	}
	if !m.cluster.yes {
		if answer, err := m.ask("Do you want to proceed with the proposed reshard plan (yes/no)? "); answer != "yes" {
			return cmp.Or(err, errAlreadyReported)
		}
	}
	for _, move := range plan {
		if err := m.moveAndPrint(move.slot, move.from, target, m.moveSlot); err != nil {
			return err
		}
	}
	return nil
}

func (m *clusterManager) chooseCountAndTarget() (count int, target *clusterMember, err error) {
	count, id := m.cluster.slots, m.cluster.to
	for m.cluster.slots == 0 && (count < 1 || count > slot.Count) && err == nil {
		var answer string
		answer, err = m.ask(fmt.Sprintf("How many slots do you want to move (from 1 to %d)? ", slot.Count))
		count, _ = strconv.Atoi(answer) // other answers repeat the question
	}
	if id == "" && err == nil {
		id, err = m.ask("What is the receiving node ID? ")
	}
	if err == nil {
		target, err = m.namedMaster(id)
	}
	return count, target, err
}

func (m *clusterManager) namedMaster(id string) (*clusterMember, error) {
	if n := findMember(m.masters(), id); n != nil {
		return n, nil
	}
	return nil, m.fail("*** The specified node (%s) is not known or not a master, please retry.", id)
}

func (m *clusterManager) chooseSources(target *clusterMember) (sources []*clusterMember, err error) {
	given := append(strings.Split(strings.TrimSuffix(m.cluster.from, ","), ","), "done")
	if m.cluster.from == "" {
		m.printColored(colorPlain, "Please enter all the source node IDs.\n"+
			"  Type 'all' to use all the nodes as source nodes for the hash slots.\n  Type 'done' once you entered all the source nodes IDs.")
	}
	for {
		var id string
		if m.cluster.from != "" {
			id, given = given[0], given[1:]
		} else if id, err = m.ask(fmt.Sprintf("Source node #%d: ", len(sources)+1)); err != nil {
			return nil, err
		}
		switch id {
		case "done":
			return sources, nil
		case "all":
			return without(m.masters(), target), nil
		}
		switch n, err := m.namedMaster(id); {
		case err != nil:
			return nil, err
		case n == target:
			m.printColored(colorError, "*** It is not possible to use the target node as source node.")
		case !slices.Contains(sources, n):
			sources = append(sources, n)
		}
	}
}

// planReshard takes the lowest slots of each source, in proportion to its size. As in redis-cli, only the largest source's share
// is rounded up, so the plan may be a few slots short.
func planReshard(sources []*clusterMember, count int) (plan []slotMove) {
	slices.SortStableFunc(sources, func(a, b *clusterMember) int { return b.Slots.Len() - a.Slots.Len() })
	total, round := 0, math.Ceil
	for _, n := range sources {
		total += n.Slots.Len()
	}
	for _, n := range sources {
		own := clusteradmin.SlotNumbers(n.Slots.Ranges())
		share := int(round(float64(float32(min(count, total)) / float32(max(total, 1)) * float32(len(own)))))
		for _, s := range own[:max(0, min(share, len(own), count-len(plan)))] {
			plan = append(plan, slotMove{s, n})
		}
		round = math.Floor
	}
	return plan
}
