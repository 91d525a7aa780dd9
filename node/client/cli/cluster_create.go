package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/client/clusteradmin"
)

const (
	minMasters       = clusteradmin.MinMasters
	joinTimeout      = 2 * time.Minute // for each thing that new nodes must learn from each other
	joinPollInterval = 50 * time.Millisecond
	notMet           = "has not met all other nodes; check that they can reach each other's bus ports"

	// sameHostPenalty is the cost of a replica on its master's host. It outweighs any number of replicas that share a host with each other.
	sameHostPenalty = 1 << 20
)

type (
	clusterPlan       = clusteradmin.Plan[*clusterMember]
	replicaAssignment = clusteradmin.Pair[*clusterMember]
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
	if !m.cluster.yes && !m.confirm("Can I set the above configuration?") {
		return nil
	}
	if err := m.assignAndMeet(nodes); err != nil {
		return err
	}
	if err := m.joinNodes(nodes, p); err != nil {
		return err
	}
	if err := m.discoverNodes(nodes[0].addr); err != nil {
		return err
	}
	return m.check()
}

// connectEmptyNodes connects to the nodes on the command line, and checks that they are new.
func (m *clusterManager) connectEmptyNodes() (nodes []*clusterMember, err error) {
	for _, word := range m.positionalArgs {
		at, ok := parseNodeAddress(word)
		if !ok {
			return nil, errors.New("Invalid address format: " + word)
		}
		n, err := m.openEmpty(at)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(nodes, func(o *clusterMember) bool { return o.ID == n.ID }); i >= 0 {
			return nil, m.fail("[ERR] %s and %s are the same node.", nodes[i].addr, at)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// openEmpty is open for a node that is to join a cluster.
func (m *clusterManager) openEmpty(at address) (*clusterMember, error) {
	n, err := m.open(at)
	if err != nil {
		return nil, err
	}
	others, keys, err := n.admin.Contents(m.ctx)
	if others > 0 || keys > 0 {
		db := cmp.Or(n.databases...).Number
		return nil, m.fail("[ERR] Node %s is not empty. Either the node already knows other nodes (check with CLUSTER NODES) "+
			"or contains some key in database %d.", at, db)
	}
	return n, err
}

// proposePlan makes a plan and prints it.
func (m *clusterManager) proposePlan(nodes []*clusterMember) clusterPlan {
	p := clusteradmin.NewPlan(nodes, m.cluster.replicas, func(n *clusterMember) string { return n.addr.host })
	m.printColored(colorHeading, ">>> Performing hash slots allocation on %d nodes...", len(nodes))
	for i, n := range p.Masters {
		r := clusteradmin.SlotsOfMaster(i, len(p.Masters))
		m.printColored(colorPlain, "Master[%d] -> Slots %d - %d", i, r.First, r.Last)
		n.Slots.Add(r.First, r.Last)
	}
	for i, r := range p.Replicas {
		if i == len(p.Masters)*m.cluster.replicas {
			m.printColored(colorPlain, "Adding extra replicas...")
		}
		m.printColored(colorPlain, "Adding replica %s to %s", r.Replica.addr, r.Master.addr)
	}
	if antiAffinityCost(p.Replicas) > 0 {
		m.printColored(colorHeading, ">>> Trying to optimize slaves allocation for anti-affinity")
		switch cost := clusteradmin.Spread(p.Replicas, antiAffinityCost); {
		case cost == 0:
			m.printColored(colorOK, "[OK] Perfect anti-affinity obtained!")
		case cost >= sameHostPenalty:
			m.printColored(colorWarning, "[WARNING] Some slaves are in the same host as their master")
		default:
			m.printColored(colorWarning, "[WARNING] Some slaves of the same master are in the same host")
		}
	}
	for _, n := range nodes {
		if i := slices.IndexFunc(p.Replicas, func(r replicaAssignment) bool { return r.Replica == n }); i >= 0 {
			m.printColored(colorPlain, "S: %s %s\n   replicates %s", n.ID, n.addr, p.Replicas[i].Master.ID)
		} else {
			m.printMembers("", n)
		}
	}
	return p
}

// antiAffinityCost measures how much the failure of one host can take from a shard; 0 is best.
func antiAffinityCost(pairs []replicaAssignment) (cost int) {
	type place struct {
		master *clusterMember
		host   string
	}
	seen := map[place]int{}
	for _, r := range pairs {
		if r.Replica.addr.host == r.Master.addr.host {
			cost += sameHostPenalty
		}
		at := place{r.Master, r.Replica.addr.host}
		cost += seen[at]
		seen[at]++
	}
	return cost
}

// assignAndMeet gives the nodes their slots and epochs, and makes each of them meet the first one.
func (m *clusterManager) assignAndMeet(nodes []*clusterMember) error {
	for i, n := range nodes {
		if err := n.admin.Prepare(m.ctx, i+1, n.Slots.Ranges()...); err != nil {
			return err
		}
	}
	m.printColored(colorHeading, ">>> Nodes configuration updated")
	m.printColored(colorHeading, ">>> Assign a different config epoch to each node")
	m.printColored(colorHeading, ">>> Sending CLUSTER MEET messages to join the cluster")
	for _, n := range nodes[1:] {
		if err := n.admin.Meet(m.ctx, nodes[0].admin); err != nil {
			return err
		}
	}
	return nil
}

// joinNodes waits until the nodes know each other, attaches the replicas, and waits until all nodes serve.
func (m *clusterManager) joinNodes(nodes []*clusterMember, p clusterPlan) error {
	m.printColored(colorPlain, "Waiting for the cluster to join")
	if err := m.await(nodes, notMet, func(n *clusterMember) bool { return len(filter(nodes, n.knows)) == len(nodes) }); err != nil {
		return err
	}
	for _, r := range p.Replicas {
		if err := r.Replica.admin.Replicate(m.ctx, r.Master.ID); err != nil {
			return err
		}
	}
	err := m.await(nodes, "does not report cluster_state:ok", func(n *clusterMember) bool {
		return m.serves(n) && !slices.ContainsFunc(p.Masters, func(o *clusterMember) bool { return n.knownNodes.Find(o.ID).Slots != o.Slots })
	})
	if err == nil {
		m.printColored(colorPlain, "")
	}
	return err
}

func (m *clusterManager) serves(n *clusterMember) bool {
	info, err := m.call(n, "CLUSTER", "INFO")
	return err == nil && strings.Contains(info.Text, "cluster_state:ok")
}

// await reads each node's view until the node is ready, and prints a dot a second. problem describes a node that never is.
func (m *clusterManager) await(nodes []*clusterMember, problem string, ready func(*clusterMember) bool) (err error) {
	start, dots := time.Now(), 0
	for i := 0; i < len(nodes) && err == nil; i++ {
		if !m.poll(joinTimeout-time.Since(start), func() bool {
			for ; dots < int(time.Since(start).Seconds()); dots++ {
				fmt.Fprint(m.env.Stdout, ".")
			}
			err = m.refreshView(nodes[i])
			return err != nil || ready(nodes[i])
		}) {
			return m.fail("\n[ERR] Node %s %s.", nodes[i].addr, problem)
		}
	}
	return err
}
