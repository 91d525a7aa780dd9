package cli

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/node/slot"
)

// inspect carries out --cluster info, and then --cluster check if that is asked for.
func (m *manager) inspect(check bool) error {
	at, _, ok := parseNodeAddress(strings.Join(m.words, ":"))
	if !ok || len(m.words) > 2 {
		return errors.New("[ERR] Invalid arguments: you need to pass either a valid address (ie. 120.0.0.1:7000) or space separated IP and port (ie. 120.0.0.1 7000)")
	}
	nodes, err := m.discover(at)
	if err != nil {
		return err
	}
	if err := m.showKeys(nodes); err != nil || !check {
		return err
	}
	return m.check(nodes)
}

// discover returns the node at an address, followed by those that it knows and that answer.
func (m *manager) discover(at address) ([]*member, error) {
	first, err := m.open(at)
	if err != nil {
		return nil, err
	}
	nodes := []*member{first}
	for _, e := range first.known {
		if e.has("myself", "noaddr", "handshake") {
			continue
		}
		n, err := m.open(e.addr)
		if m.report(err); err == nil && !e.has("fail") {
			nodes = append(nodes, n)
		}
	}
	for _, n := range nodes {
		if n.master != "" && !slices.ContainsFunc(nodes, func(o *member) bool { return o.id == n.master }) {
			m.printColored(warning, "*** WARNING: %s claims to be slave of unknown node ID %s.", n.at, n.master)
		}
	}
	return nodes, nil
}

// showKeys prints a line for each master, and the sum.
func (m *manager) showKeys(nodes []*member) error {
	var masters, keys int64
	for _, n := range nodes {
		if n.master != "" {
			continue
		}
		size, err := m.call(n, "DBSIZE")
		if err != nil {
			return err
		}
		m.printColored(plain, "%s (%.8s...) -> %d keys | %d slots | %d slaves.", n.at, n.id, size.Int, n.slots.Len(), countReplicas(nodes, n))
		masters, keys = masters+1, keys+size.Int
	}
	m.printColored(good, "[OK] %d keys in %d masters.", keys, masters)
	m.printColored(plain, "%.2f keys per slot on average.", float64(keys)/slot.Count)
	return nil
}

// check prints the nodes and all that is wrong with their slots.
func (m *manager) check(nodes []*member) error {
	m.printColored(heading, ">>> Performing Cluster Check (using node %s)", nodes[0].at)
	for _, n := range nodes {
		m.showMember(n)
		if count := countReplicas(nodes, n); count > 0 {
			m.printColored(plain, "   %d additional replica(s)", count)
		}
	}
	return errors.Join(m.checkAgreement(nodes), m.checkOpenSlots(nodes), m.checkCoverage(nodes))
}

func (m *manager) checkAgreement(nodes []*member) error {
	if !agree(nodes) {
		return m.fail("[ERR] Nodes don't agree about configuration!")
	}
	m.printColored(good, "[OK] All nodes agree about slots configuration.")
	return nil
}

func (m *manager) checkOpenSlots(nodes []*member) error {
	m.printColored(heading, ">>> Check for open slots...")
	var open []int
	for _, n := range nodes {
		if len(n.migrating) > 0 {
			m.printColored(bad, "[WARNING] Node %s has slots in migrating state %s.", n.at, joinInts(n.migrating))
		}
		if len(n.importing) > 0 {
			m.printColored(bad, "[WARNING] Node %s has slots in importing state %s.", n.at, joinInts(n.importing))
		}
		open = slices.Concat(open, n.migrating, n.importing)
	}
	if len(open) == 0 {
		return nil
	}
	slices.Sort(open)
	return m.fail("[WARNING] The following slots are open: %s.", joinInts(slices.Compact(open)))
}

func (m *manager) checkCoverage(nodes []*member) error {
	m.printColored(heading, ">>> Check slots coverage...")
	var covered slot.Set
	for _, n := range nodes {
		for _, r := range n.slots.Ranges() {
			covered.Add(r.First, r.Last)
		}
	}
	if covered.Len() < slot.Count {
		return m.fail("[ERR] Not all %d slots are covered by nodes.\n", slot.Count)
	}
	m.printColored(good, "[OK] All %d slots covered.", slot.Count)
	return nil
}

func joinInts(numbers []int) string {
	words := make([]string, len(numbers))
	for i, n := range numbers {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ",")
}
