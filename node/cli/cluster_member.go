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

// member is a node of a cluster, with a connection to it.
type member struct {
	entry         // what it says of itself
	at    address // where it was reached
	conn  *conn
	known []entry // all nodes that it knows, itself included
}

// entry is a line of CLUSTER NODES.
type entry struct {
	id                   string
	addr                 address
	busPort              string
	flags                []string
	master               string // the master's ID; "" for a master
	slots                slot.Set
	migrating, importing []int
}

func (e *entry) has(flags ...string) bool {
	return slices.ContainsFunc(flags, func(f string) bool { return slices.Contains(e.flags, f) })
}

// open connects to a node, logs in and reads its view of the cluster.
func (m *manager) open(at address) (*member, error) {
	c, err := m.dial(at)
	if err != nil {
		return nil, err
	}
	m.opened = append(m.opened, c)
	n := &member{at: at, conn: c}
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
	return n, m.refresh(n)
}

// call sends a command to a node. An error reply is an error.
func (m *manager) call(n *member, args ...string) (resp.Value, error) {
	v, err := n.conn.do(args...)
	if err != nil {
		return v, fmt.Errorf("Node %s: %w", n.at, err)
	}
	if v.Err() != nil {
		return v, m.fail("Node %s replied with error:\n%s", n.at, v.Text)
	}
	return v, nil
}

// refresh reads a node's view of the cluster again.
func (m *manager) refresh(n *member) error {
	v, err := m.call(n, "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	n.known = nil
	for line := range strings.Lines(v.Raw()) {
		e, err := parseEntry(line)
		if err != nil {
			return m.fail("[ERR] Node %s has %s in CLUSTER NODES: %s", n.at, err, strings.TrimSpace(line))
		}
		if n.known = append(n.known, e); e.has("myself") {
			n.entry = e
		}
	}
	return nil
}

func parseEntry(line string) (entry, error) {
	f := strings.Fields(line)
	if len(f) < 8 {
		return entry{}, errors.New("too few fields")
	}
	e := entry{id: f[0], flags: strings.Split(f[2], ","), master: strings.TrimPrefix(f[3], "-")}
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

// owners returns who has which slots in the node's view. Nodes that agree return the same text.
func (n *member) owners() string {
	var lines []string
	for _, e := range n.known {
		if e.slots.Len() > 0 {
			lines = append(lines, e.id+" "+e.slots.String())
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// agree reports whether all nodes name the same owner for each slot.
func agree(nodes []*member) bool {
	first := nodes[0].owners()
	return !slices.ContainsFunc(nodes[1:], func(n *member) bool { return n.owners() != first })
}

func countReplicas(nodes []*member, master *member) (count int) {
	for _, n := range nodes {
		if n.master == master.id {
			count++
		}
	}
	return count
}

// showMember prints a node's role, address and slots.
func (m *manager) showMember(n *member) {
	if n.master != "" {
		m.printColored(plain, "S: %s %s\n   slots: (0 slots) slave\n   replicates %s", n.id, n.at, n.master)
		return
	}
	var ranges []string
	for _, r := range n.slots.Ranges() {
		ranges = append(ranges, "["+r.String()+"]")
	}
	m.printColored(plain, "M: %s %s\n   slots:%s (%d slots) master", n.id, n.at, strings.Join(ranges, ","), n.slots.Len())
}
