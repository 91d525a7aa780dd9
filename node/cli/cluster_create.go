package cli

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	minMasters  = 3
	joinTimeout = 2 * time.Minute // for each thing that new nodes must learn from each other
	joinPoll    = 50 * time.Millisecond
)

// create makes a cluster of empty nodes. It returns when all of them serve it, so the next line of a script can use the cluster.
func (m *manager) create() error {
	replicas := m.cluster.replicas
	if replicas < 0 || replicas > 1<<16 {
		return fmt.Errorf("A master cannot have %d replicas.", replicas)
	}
	nodes, err := m.openEmpty()
	if err != nil {
		return err
	}
	if len(nodes)/(replicas+1) < minMasters {
		return m.fail("*** ERROR: Invalid configuration for cluster creation.\n*** Redis Cluster requires at least %d master nodes.\n"+
			"*** This is not possible with %d nodes and %d replicas per node.\n*** At least %d nodes are required.",
			minMasters, len(nodes), replicas, minMasters*(replicas+1))
	}
	p := m.propose(nodes)
	if !m.confirmed() {
		return nil
	}
	if err := m.assignAndMeet(nodes, p); err != nil {
		return err
	}
	if err := m.join(nodes, p); err != nil {
		return err
	}
	if nodes, err = m.discover(nodes[0].at); err != nil {
		return err
	}
	return m.check(nodes)
}

// openEmpty connects to the nodes on the command line, and checks that they are new.
func (m *manager) openEmpty() (nodes []*member, err error) {
	for _, word := range m.words {
		at, _, ok := parseNodeAddress(word)
		if !ok {
			return nil, errors.New("Invalid address format: " + word)
		}
		n, err := m.open(at)
		if err != nil {
			return nil, err
		}
		size, err := m.call(n, "DBSIZE")
		if err != nil {
			return nil, err
		}
		if size.Int > 0 || len(n.known) != 1 {
			return nil, m.fail("[ERR] Node %s is not empty. Either the node already knows other nodes (check with CLUSTER NODES) or contains some key in database 0.", at)
		}
		if i := slices.IndexFunc(nodes, func(o *member) bool { return o.id == n.id }); i >= 0 {
			return nil, m.fail("[ERR] %s and %s are the same node.", nodes[i].at, at)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// propose makes a plan and prints it.
func (m *manager) propose(nodes []*member) plan {
	p := newPlan(nodes, m.cluster.replicas)
	m.printColored(heading, ">>> Performing hash slots allocation on %d nodes...", len(nodes))
	for i, r := range p.slots {
		m.printColored(plain, "Master[%d] -> Slots %d - %d", i, r.First, r.Last)
		p.masters[i].slots.Add(r.First, r.Last)
	}
	for i, r := range p.replicas {
		if i == p.regular {
			m.printColored(plain, "Adding extra replicas...")
		}
		m.printColored(plain, "Adding replica %s to %s", r.replica.at, r.master.at)
	}
	if p.cost() > 0 {
		m.printColored(heading, ">>> Trying to optimize slaves allocation for anti-affinity")
		switch cost := p.spread(); {
		case cost == 0:
			m.printColored(good, "[OK] Perfect anti-affinity obtained!")
		case cost >= withMaster:
			m.printColored(warning, "[WARNING] Some slaves are in the same host as their master")
		default:
			m.printColored(warning, "[WARNING] Some slaves of the same master are in the same host")
		}
	}
	for _, n := range nodes {
		if i := slices.IndexFunc(p.replicas, func(r pairing) bool { return r.replica == n }); i >= 0 {
			m.printColored(plain, "S: %s %s\n   replicates %s", n.id, n.at, p.replicas[i].master.id)
		} else {
			m.showMember(n)
		}
	}
	return p
}

func (m *manager) confirmed() bool {
	if m.cluster.yes {
		return true
	}
	fmt.Fprint(m.stdout, "Can I set the above configuration? (type 'yes' to accept): ")
	line, _ := m.stdin.ReadString('\n') // no answer means no
	return strings.TrimSpace(line) == "yes"
}

// assignAndMeet gives the nodes their slots and epochs, and makes each of them meet the first one.
func (m *manager) assignAndMeet(nodes []*member, p plan) error {
	for i, r := range p.slots {
		args := []string{"CLUSTER", "ADDSLOTS"} // servers before 7.0 have no ADDSLOTSRANGE
		for s := r.First; s <= r.Last; s++ {
			args = append(args, strconv.Itoa(s))
		}
		if _, err := m.call(p.masters[i], args...); err != nil {
			return err
		}
	}
	m.printColored(heading, ">>> Nodes configuration updated")
	m.printColored(heading, ">>> Assign a different config epoch to each node")
	for i, n := range nodes {
		// A node that was reset refuses this, because it has kept its epoch. The cluster resolves equal epochs by itself.
		if _, err := n.conn.do("CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1)); err != nil {
			return fmt.Errorf("Node %s: %w", n.at, err)
		}
	}
	m.printColored(heading, ">>> Sending CLUSTER MEET messages to join the cluster")
	ip, port, err := net.SplitHostPort(nodes[0].conn.RemoteAddr().String()) // MEET takes no host names
	if err != nil {
		return err
	}
	for _, n := range nodes[1:] {
		if _, err := m.call(n, "CLUSTER", "MEET", ip, port, nodes[0].busPort); err != nil {
			return err
		}
	}
	return nil
}

// join waits until the nodes know each other, attaches the replicas, and waits until all nodes serve.
func (m *manager) join(nodes []*member, p plan) error {
	m.printColored(plain, "Waiting for the cluster to join")
	err := m.await(nodes, "has not met all other nodes; check that they can reach each other's bus ports", func(n *member) (bool, error) {
		err := m.refresh(n)
		return len(n.known) == len(nodes) && !slices.ContainsFunc(n.known, func(e entry) bool { return e.has("handshake") }), err
	})
	if err != nil {
		return err
	}
	for _, r := range p.replicas {
		if _, err := m.call(r.replica, "CLUSTER", "REPLICATE", r.master.id); err != nil {
			return err
		}
	}
	err = m.await(nodes, "does not report cluster_state:ok", func(n *member) (bool, error) {
		info, err := m.call(n, "CLUSTER", "INFO")
		if err == nil {
			err = m.refresh(n)
		}
		return strings.Contains(info.Text, "cluster_state:ok") && n.owners() == p.owners(), err
	})
	if err == nil {
		m.printColored(plain, "")
	}
	return err
}

// await waits until each node is ready, and prints a dot a second. problem describes a node that never is.
func (m *manager) await(nodes []*member, problem string, ready func(*member) (bool, error)) error {
	start, dots := time.Now(), 0
	for len(nodes) > 0 {
		ok, err := ready(nodes[0])
		waited := time.Since(start)
		switch {
		case err != nil:
			return err
		case ok:
			nodes = nodes[1:]
			continue
		case waited > joinTimeout:
			return m.fail("\n[ERR] Node %s %s.", nodes[0].at, problem)
		case dots < int(waited.Seconds()):
			dots++
			fmt.Fprint(m.stdout, ".")
		}
		time.Sleep(joinPoll)
	}
	return nil
}
