package cli

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
)

// infoAndCheck carries out check and fix.
func (m *clusterManager) infoAndCheck() error {
	if err := m.printKeyCounts(); err != nil {
		return err
	}
	return m.check()
}

// discoverNodes connects to the node at an address, and to those that it knows.
func (m *clusterManager) discoverNodes(at address) error {
	first, err := m.open(at)
	if err != nil {
		return err
	}
	m.nodes = []*clusterMember{first}
	for _, e := range first.knownNodes {
		if e.Is("myself", "handshake") {
			continue
		}
		if at, ok := parseAddress(e.Addr); ok && !e.Is("noaddr") {
			n, err := m.open(at)
			if m.printError(m.reportReply(err)); err == nil && !e.Is("fail") {
				m.nodes = append(m.nodes, n)
				continue
			}
		}
		if e.MasterID == "" {
			m.unreachableMasters++
		}
	}
	for _, n := range m.nodes {
		if n.MasterID != "" && findMember(m.nodes, n.MasterID) == nil {
			m.printColored(colorWarning, "*** WARNING: %s claims to be slave of unknown node ID %s.", n.addr, n.MasterID)
		}
	}
	return nil
}

// printKeyCounts prints a line for each master, and the sum.
func (m *clusterManager) printKeyCounts() error {
	var masters, keys int64
	for _, n := range m.masters() {
		size, err := m.countKeys(n)
		if err != nil {
			return err
		}
		m.printColored(colorPlain, "%s (%.8s...) -> %d keys | %d slots | %d slaves.", n.addr, n.ID, size, n.Slots.Len(), countReplicas(m.nodes, n))
		masters, keys = masters+1, keys+size
	}
	m.printColored(colorOK, "[OK] %d keys in %d masters.", keys, masters)
	m.printColored(colorPlain, "%.2f keys per slot on average.", float64(keys)/slot.Count)
	return nil
}

// check prints the nodes and all that is wrong with their slots. For fix, it also repairs them, and the last repair decides the result.
func (m *clusterManager) check() (result error) {
	fix := m.cluster.command == "fix"
	m.printColored(colorHeading, ">>> Performing Cluster Check (using node %s)", m.nodes[0].addr)
	if m.cluster.command != "rebalance" {
		m.printMembers("", m.nodes...)
	}
	if agreeOnSlotOwners(m.nodes) {
		m.printColored(colorOK, "[OK] All nodes agree about slots configuration.")
	} else {
		result = m.fail("[ERR] Nodes don't agree about configuration!")
	}
	if open := m.findOpenSlots(); len(open) > 0 {
		result = m.fail("[WARNING] The following slots are open: %s.", joinInts(open))
		if fix {
			if err := m.announceOwners(open); err != nil {
				return err
			}
		}
		for i := 0; fix && i < len(open); i++ {
			if result = m.fixOpenSlot(open[i]); result != nil {
				return result
			}
		}
	}
	m.printColored(colorHeading, ">>> Check slots coverage...")
	if uncovered := m.uncoveredSlots(); len(uncovered) == 0 {
		m.printColored(colorOK, "[OK] All %d slots covered.", slot.Count)
	} else if result = m.fail("[ERR] Not all %d slots are covered by nodes.\n", slot.Count); fix {
		return m.fixCoverage(uncovered)
	}
	return result
}

func (m *clusterManager) findOpenSlots() (open []int) {
	m.printColored(colorHeading, ">>> Check for open slots...")
	for _, n := range m.nodes {
		migrating, importing := slices.Sorted(maps.Keys(n.Migrating)), slices.Sorted(maps.Keys(n.Importing))
		if len(migrating) > 0 {
			m.printColored(colorError, "[WARNING] Node %s has slots in migrating state %s.", n.addr, joinInts(migrating))
		}
		if len(importing) > 0 {
			m.printColored(colorError, "[WARNING] Node %s has slots in importing state %s.", n.addr, joinInts(importing))
		}
		open = slices.Concat(open, migrating, importing)
	}
	slices.Sort(open)
	return slices.Compact(open)
}

func (m *clusterManager) uncoveredSlots() (uncovered []int) {
	for s := range slot.Count {
		if !slices.ContainsFunc(m.nodes, func(n *clusterMember) bool { return n.Slots.Has(s) }) {
			uncovered = append(uncovered, s)
		}
	}
	return uncovered
}

func joinInts(numbers []int) string {
	words := make([]string, len(numbers))
	for i, n := range numbers {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ",")
}
