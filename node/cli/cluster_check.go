package cli

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/node/slot"
)

// runInfoOrCheck carries out --cluster info, and then --cluster check if that is asked for.
func (m *clusterManager) runInfoOrCheck(check bool) error {
	at, _, ok := parseNodeAddress(strings.Join(m.positionalArgs, ":"))
	if !ok || len(m.positionalArgs) > 2 {
		return errors.New("[ERR] Invalid arguments: you need to pass either a valid address (ie. 120.0.0.1:7000) or space separated IP and port (ie. 120.0.0.1 7000)")
	}
	nodes, err := m.discoverNodes(at)
	if err != nil {
		return err
	}
	if err := m.printKeyCounts(nodes); err != nil || !check {
		return err
	}
	return m.check(nodes)
}

// discoverNodes returns the node at an address, followed by those that it knows and that answer.
func (m *clusterManager) discoverNodes(at address) ([]*clusterMember, error) {
	first, err := m.open(at)
	if err != nil {
		return nil, err
	}
	nodes := []*clusterMember{first}
	for _, e := range first.knownNodes {
		if e.hasFlag("myself", "noaddr", "handshake") {
			continue
		}
		n, err := m.open(e.addr)
		if m.printError(err); err == nil && !e.hasFlag("fail") {
			nodes = append(nodes, n)
		}
	}
	for _, n := range nodes {
		if n.masterID != "" && !slices.ContainsFunc(nodes, func(o *clusterMember) bool { return o.id == n.masterID }) {
			m.printColored(colorWarning, "*** WARNING: %s claims to be slave of unknown node ID %s.", n.addr, n.masterID)
		}
	}
	return nodes, nil
}

// printKeyCounts prints a line for each master, and the sum.
func (m *clusterManager) printKeyCounts(nodes []*clusterMember) error {
	var masters, keys int64
	for _, n := range nodes {
		if n.masterID != "" {
			continue
		}
		size, err := m.call(n, "DBSIZE")
		if err != nil {
			return err
		}
		m.printColored(colorPlain, "%s (%.8s...) -> %d keys | %d slots | %d slaves.", n.addr, n.id, size.Int, n.slots.Len(), countReplicas(nodes, n))
		masters, keys = masters+1, keys+size.Int
	}
	m.printColored(colorOK, "[OK] %d keys in %d masters.", keys, masters)
	m.printColored(colorPlain, "%.2f keys per slot on average.", float64(keys)/slot.Count)
	return nil
}

// check prints the nodes and all that is wrong with their slots.
func (m *clusterManager) check(nodes []*clusterMember) error {
	m.printColored(colorHeading, ">>> Performing Cluster Check (using node %s)", nodes[0].addr)
	for _, n := range nodes {
		m.printMember(n)
		if count := countReplicas(nodes, n); count > 0 {
			m.printColored(colorPlain, "   %d additional replica(s)", count)
		}
	}
	return errors.Join(m.checkAgreement(nodes), m.checkOpenSlots(nodes), m.checkSlotCoverage(nodes))
}

func (m *clusterManager) checkAgreement(nodes []*clusterMember) error {
	if !agreeOnSlotOwners(nodes) {
		return m.fail("[ERR] Nodes don't agree about configuration!")
	}
	m.printColored(colorOK, "[OK] All nodes agree about slots configuration.")
	return nil
}

func (m *clusterManager) checkOpenSlots(nodes []*clusterMember) error {
	m.printColored(colorHeading, ">>> Check for open slots...")
	var open []int
	for _, n := range nodes {
		if len(n.migrating) > 0 {
			m.printColored(colorError, "[WARNING] Node %s has slots in migrating state %s.", n.addr, joinInts(n.migrating))
		}
		if len(n.importing) > 0 {
			m.printColored(colorError, "[WARNING] Node %s has slots in importing state %s.", n.addr, joinInts(n.importing))
		}
		open = slices.Concat(open, n.migrating, n.importing)
	}
	if len(open) == 0 {
		return nil
	}
	slices.Sort(open)
	return m.fail("[WARNING] The following slots are open: %s.", joinInts(slices.Compact(open)))
}

func (m *clusterManager) checkSlotCoverage(nodes []*clusterMember) error {
	m.printColored(colorHeading, ">>> Check slots coverage...")
	var covered slot.Set
	for _, n := range nodes {
		for _, r := range n.slots.Ranges() {
			covered.Add(r.First, r.Last)
		}
	}
	if covered.Len() < slot.Count {
		return m.fail("[ERR] Not all %d slots are covered by nodes.\n", slot.Count)
	}
	m.printColored(colorOK, "[OK] All %d slots covered.", slot.Count)
	return nil
}

func joinInts(numbers []int) string {
	words := make([]string, len(numbers))
	for i, n := range numbers {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ",")
}
