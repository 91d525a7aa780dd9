package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/resp"
	"redislab/node/slot"
)

// clusterMember is a node of a cluster, with a connection to it.
type clusterMember struct {
	nodesLine          // what it says of itself
	addr       address // where it was reached
	conn       *conn
	knownNodes []nodesLine // all nodes that it knows, itself included
}

// nodesLine is a line of CLUSTER NODES.
type nodesLine struct {
	id                   string
	addr                 address
	busPort              string
	flags                []string
	masterID             string // the master's ID; "" for a master
	slots                slot.Set
	migrating, importing []int
}

func (e *nodesLine) hasFlag(flags ...string) bool {
	return slices.ContainsFunc(flags, func(f string) bool { return slices.Contains(e.flags, f) })
}

// open connects to a node, logs in and reads its view of the cluster.
func (m *clusterManager) open(at address) (*clusterMember, error) {
	c, err := m.dial(at)
	if err != nil {
		return nil, err
	}
	m.openConns = append(m.openConns, c)
	n := &clusterMember{addr: at, conn: c}
	if m.password != nil {
		if _, err := m.call(n, m.authCommand()...); err != nil {
			return nil, err
		}
	}
	info, err := c.do("INFO", "cluster")
	switch {
	case err != nil:
		return nil, fmt.Errorf("Node %s: %w", at, err)
	case info.Err() != nil:
		return nil, m.fail("[ERR] Node %s %s", at, info.Text)
	case !strings.Contains(info.Text, "cluster_enabled:1"):
		return nil, m.fail("[ERR] Node %s is not configured as a cluster node.", at)
	}
	return n, m.refreshView(n)
}

// call sends a command to a node. An error reply is an error.
func (m *clusterManager) call(n *clusterMember, args ...string) (resp.Value, error) {
	v, err := n.conn.do(args...)
	if err != nil {
		return v, fmt.Errorf("Node %s: %w", n.addr, err)
	}
	if v.Err() != nil {
		return v, m.fail("Node %s replied with error:\n%s", n.addr, v.Text)
	}
	return v, nil
}

// refreshView reads a node's view of the cluster again.
func (m *clusterManager) refreshView(n *clusterMember) error {
	v, err := m.call(n, "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	n.knownNodes = nil
	for line := range strings.Lines(v.Raw()) {
		e, err := parseNodesLine(line)
		if err != nil {
			return m.fail("[ERR] Node %s has %s in CLUSTER NODES: %s", n.addr, err, strings.TrimSpace(line))
		}
		if n.knownNodes = append(n.knownNodes, e); e.hasFlag("myself") {
			n.nodesLine = e
		}
	}
	return nil
}

func parseNodesLine(line string) (nodesLine, error) {
	f := strings.Fields(line)
	if len(f) < 8 {
		return nodesLine{}, errors.New("too few fields")
	}
	e := nodesLine{id: f[0], flags: strings.Split(f[2], ","), masterID: strings.TrimPrefix(f[3], "-")}
	e.addr, e.busPort, _ = parseNodeAddress(f[1])
	for _, word := range f[8:] {
		from, to, isRange := strings.Cut(strings.TrimPrefix(word, "["), "-") // 5, 0-5460, [5->-ID] or [5-<-ID]
		open := strings.HasPrefix(word, "[")
		last := to
		if open || !isRange {
			last = from
		}
		a, err1 := strconv.Atoi(from)
		b, err2 := strconv.Atoi(last)
		switch {
		case err1 != nil || err2 != nil || a > b || b >= slot.Count:
			return e, errors.New("an invalid slot")
		case !open:
			e.slots.Add(a, b)
		case strings.HasPrefix(to, ">"):
			e.migrating = append(e.migrating, a)
		default:
			e.importing = append(e.importing, a)
		}
	}
	return e, nil
}

// slotOwners returns who has which slots in the node's view. Nodes that agree return the same text.
func (n *clusterMember) slotOwners() string {
	var lines []string
	for _, e := range n.knownNodes {
		if e.slots.Len() > 0 {
			lines = append(lines, e.id+" "+e.slots.String())
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// agreeOnSlotOwners reports whether all nodes name the same owner for each slot.
func agreeOnSlotOwners(nodes []*clusterMember) bool {
	first := nodes[0].slotOwners()
	return !slices.ContainsFunc(nodes[1:], func(n *clusterMember) bool { return n.slotOwners() != first })
}

func countReplicas(nodes []*clusterMember, master *clusterMember) (count int) {
	for _, n := range nodes {
		if n.masterID == master.id {
			count++
		}
	}
	return count
}

// printMember prints a node's role, address and slots.
func (m *clusterManager) printMember(n *clusterMember) {
	if n.masterID != "" {
		m.printColored(colorPlain, "S: %s %s\n   slots: (0 slots) slave\n   replicates %s", n.id, n.addr, n.masterID)
		return
	}
	var ranges []string
	for _, r := range n.slots.Ranges() {
		ranges = append(ranges, "["+r.String()+"]")
	}
	m.printColored(colorPlain, "M: %s %s\n   slots:%s (%d slots) master", n.id, n.addr, strings.Join(ranges, ","), n.slots.Len())
}
