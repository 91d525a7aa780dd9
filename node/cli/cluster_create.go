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
	minMasters       = 3
	joinTimeout      = 2 * time.Minute // for each thing that new nodes must learn from each other
	joinPollInterval = 50 * time.Millisecond
)

// create makes a cluster of empty nodes. It returns when all of them serve it, so the next line of a script can use the cluster.
func (m *clusterManager) create() error {
	replicas := m.cluster.replicas
	if replicas < 0 || replicas > 1<<16 {
		return fmt.Errorf("A master cannot have %d replicas.", replicas)
	}
	nodes, err := m.connectEmptyNodes()
	if err != nil {
		return err
	}
	if len(nodes)/(replicas+1) < minMasters {
		return m.fail("*** ERROR: Invalid configuration for cluster creation.\n*** Redis Cluster requires at least %d master nodes.\n"+
			"*** This is not possible with %d nodes and %d replicas per node.\n*** At least %d nodes are required.",
			minMasters, len(nodes), replicas, minMasters*(replicas+1))
	}
	p := m.proposePlan(nodes)
	if !m.askConfirmation() {
		return nil
	}
	if err := m.assignAndMeet(nodes, p); err != nil {
		return err
	}
	if err := m.joinNodes(nodes, p); err != nil {
		return err
	}
	if nodes, err = m.discoverNodes(nodes[0].addr); err != nil {
		return err
	}
	return m.check(nodes)
}

// connectEmptyNodes connects to the nodes on the command line, and checks that they are new.
func (m *clusterManager) connectEmptyNodes() (nodes []*clusterMember, err error) {
	for _, word := range m.positionalArgs {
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
		if size.Int > 0 || len(n.knownNodes) != 1 {
			return nil, m.fail("[ERR] Node %s is not empty. Either the node already knows other nodes (check with CLUSTER NODES) or contains some key in database 0.", at)
		}
		if i := slices.IndexFunc(nodes, func(o *clusterMember) bool { return o.id == n.id }); i >= 0 {
			return nil, m.fail("[ERR] %s and %s are the same node.", nodes[i].addr, at)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// proposePlan makes a plan and prints it.
func (m *clusterManager) proposePlan(nodes []*clusterMember) clusterPlan {
	p := newPlan(nodes, m.cluster.replicas)
	m.printColored(colorHeading, ">>> Performing hash slots allocation on %d nodes...", len(nodes))
	for i, r := range p.slots {
		m.printColored(colorPlain, "Master[%d] -> Slots %d - %d", i, r.First, r.Last)
		p.masters[i].slots.Add(r.First, r.Last)
	}
	for i, r := range p.replicas {
		if i == p.requestedReplicas {
			m.printColored(colorPlain, "Adding extra replicas...")
		}
		m.printColored(colorPlain, "Adding replica %s to %s", r.replica.addr, r.master.addr)
	}
	if p.antiAffinityCost() > 0 {
		m.printColored(colorHeading, ">>> Trying to optimize slaves allocation for anti-affinity")
		switch cost := p.optimizeAntiAffinity(); {
		case cost == 0:
			m.printColored(colorOK, "[OK] Perfect anti-affinity obtained!")
		case cost >= sameHostPenalty:
			m.printColored(colorWarning, "[WARNING] Some slaves are in the same host as their master")
		default:
			m.printColored(colorWarning, "[WARNING] Some slaves of the same master are in the same host")
		}
	}
	for _, n := range nodes {
		if i := slices.IndexFunc(p.replicas, func(r replicaAssignment) bool { return r.replica == n }); i >= 0 {
			m.printColored(colorPlain, "S: %s %s\n   replicates %s", n.id, n.addr, p.replicas[i].master.id)
		} else {
			m.printMember(n)
		}
	}
	return p
}

func (m *clusterManager) askConfirmation() bool {
	if m.cluster.yes {
		return true
	}
	fmt.Fprint(m.env.Stdout, "Can I set the above configuration? (type 'yes' to accept): ")
	line, _ := m.stdin.ReadString('\n') // no answer means no
	return strings.TrimSpace(line) == "yes"
}

// assignAndMeet gives the nodes their slots and epochs, and makes each of them meet the first one.
func (m *clusterManager) assignAndMeet(nodes []*clusterMember, p clusterPlan) error {
	for i, r := range p.slots {
		args := []string{"CLUSTER", "ADDSLOTS"} // servers before 7.0 have no ADDSLOTSRANGE
		for s := r.First; s <= r.Last; s++ {
			args = append(args, strconv.Itoa(s))
		}
		if _, err := m.call(p.masters[i], args...); err != nil {
			return err
		}
	}
	m.printColored(colorHeading, ">>> Nodes configuration updated")
	m.printColored(colorHeading, ">>> Assign a different config epoch to each node")
	for i, n := range nodes {
		// A node that was reset refuses this, because it has kept its epoch. The cluster resolves equal epochs by itself.
		if _, err := n.conn.do("CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1)); err != nil {
			return fmt.Errorf("Node %s: %w", n.addr, err)
		}
	}
	m.printColored(colorHeading, ">>> Sending CLUSTER MEET messages to join the cluster")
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

// joinNodes waits until the nodes know each other, attaches the replicas, and waits until all nodes serve.
func (m *clusterManager) joinNodes(nodes []*clusterMember, p clusterPlan) error {
	m.printColored(colorPlain, "Waiting for the cluster to join")
	err := m.await(nodes, "has not met all other nodes; check that they can reach each other's bus ports", func(n *clusterMember) (bool, error) {
		err := m.refreshView(n)
		return len(n.knownNodes) == len(nodes) && !slices.ContainsFunc(n.knownNodes, func(e nodesLine) bool { return e.hasFlag("handshake") }), err
	})
	if err != nil {
		return err
	}
	for _, r := range p.replicas {
		if _, err := m.call(r.replica, "CLUSTER", "REPLICATE", r.master.id); err != nil {
			return err
		}
	}
	err = m.await(nodes, "does not report cluster_state:ok", func(n *clusterMember) (bool, error) {
		info, err := m.call(n, "CLUSTER", "INFO")
		if err == nil {
			err = m.refreshView(n)
		}
		return strings.Contains(info.Text, "cluster_state:ok") && n.slotOwners() == p.slotOwners(), err
	})
	if err == nil {
		m.printColored(colorPlain, "")
	}
	return err
}

// await waits until each node is ready, and prints a dot a second. problem describes a node that never is.
func (m *clusterManager) await(nodes []*clusterMember, problem string, ready func(*clusterMember) (bool, error)) error {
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
			return m.fail("\n[ERR] Node %s %s.", nodes[0].addr, problem)
		case dots < int(waited.Seconds()):
			dots++
			fmt.Fprint(m.env.Stdout, ".")
		}
		if err := m.sleep(joinPollInterval); err != nil {
			return err
		}
	}
	return nil
}
