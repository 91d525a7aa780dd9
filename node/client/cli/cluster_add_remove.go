package cli

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"redislab/node/resp"
)

// gossipTimeout is how long add-node waits for all nodes to hear of the new one.
const gossipTimeout = 10 * time.Second

// addNode carries out add-node. Unlike redis-cli, it waits for the gossip, so the next line of a script can use the node.
func (m *clusterManager) addNode() error {
	at, ok1 := parseNodeAddress(m.positionalArgs[0])
	entry, ok2 := parseNodeAddress(m.positionalArgs[1])
	if !ok1 || !ok2 {
		return errInvalidAddress
	}
	m.printColored(colorHeading, ">>> Adding node %s to cluster %s", at, entry)
	if err := m.discoverNodes(entry); err != nil {
		return err
	}
	if err := m.check(); err != nil {
		return err
	}
	var master *clusterMember
	if id := m.cluster.masterID; m.cluster.asReplica && id == "" {
		master = m.withFewestReplicas(m.masters())
		m.printColored(colorPlain, "Automatically selected master %s", master.addr)
	} else if master = findMember(m.masters(), id); m.cluster.asReplica && master == nil {
		return m.fail("[ERR] No such master ID %s", id)
	}
	n, err := m.openEmpty(at)
	if err == nil && !m.cluster.asReplica {
		err = m.copyFunctions(n)
	}
	if err != nil {
		return err
	}
	m.printColored(colorHeading, ">>> Send CLUSTER MEET to node %s to make it join the cluster.", at)
	if err = n.admin.Meet(m.ctx, m.nodes[0].admin); err == nil && m.cluster.asReplica {
		err = m.attachReplica(n, master)
	}
	if err != nil {
		return err
	}
	m.awaitGossip(n)
	m.printColored(colorOK, "[OK] New node added correctly.")
	return nil
}

func (m *clusterManager) attachReplica(n, master *clusterMember) error {
	m.printColored(colorPlain, "Waiting for the cluster to join")
	if err := m.await([]*clusterMember{n}, notMet, func(n *clusterMember) bool { return n.knows(master) }); err != nil {
		return err
	}
	m.printColored(colorHeading, "\n>>> Configure node as replica of %s.", master.addr)
	return n.admin.Replicate(m.ctx, master.ID)
}

func (m *clusterManager) awaitGossip(n *clusterMember) {
	isBehind := func(o *clusterMember) bool {
		return m.refreshView(o) != nil || !o.knows(n) || !n.knows(o) || o.slotOwners() != n.slotOwners()
	}
	if !m.poll(gossipTimeout, func() bool { return !isBehind(n) && !slices.ContainsFunc(m.nodes, isBehind) && m.serves(n) }) {
		m.printColored(colorWarning, "[WARNING] Not all nodes work with %s yet. Run --cluster check before you use it.", n.addr)
	}
}

// copyFunctions gives a new master the cluster's function libraries.
func (m *clusterManager) copyFunctions(n *clusterMember) error {
	m.printColored(colorHeading, ">>> Getting functions from cluster")
	dump, err := m.call(m.nodes[0], "FUNCTION", "DUMP")
	if reply := resp.Error(""); errors.As(err, &reply) {
		m.printColored(colorHeading, ">>> Skipping the functions: %s", reply)
		return nil
	}
	m.printColored(colorHeading, ">>> Send FUNCTION LIST to %s to verify there is no functions in it", n.addr)
	own, listErr := m.call(n, "FUNCTION", "LIST")
	if err = cmp.Or(err, listErr); err != nil {
		return err
	}
	if len(own.Items) > 0 {
		return m.fail(">>> New node already contains functions and can not be added to the cluster. Use FUNCTION FLUSH and try again.")
	}
	m.printColored(colorHeading, ">>> Send FUNCTION RESTORE to %s", n.addr)
	_, err = m.call(n, "FUNCTION", "RESTORE", dump.Text)
	return err
}

func (m *clusterManager) withFewestReplicas(masters []*clusterMember) *clusterMember {
	return slices.MinFunc(masters, func(a, b *clusterMember) int { return countReplicas(m.nodes, a) - countReplicas(m.nodes, b) })
}

// deleteNode carries out del-node. The node keeps running, alone.
func (m *clusterManager) deleteNode() error {
	id := m.positionalArgs[1]
	m.printColored(colorHeading, ">>> Removing node %s from cluster %s", id, m.nodes[0].addr)
	n := findMember(m.nodes, id)
	if n == nil {
		return m.fail("[ERR] No such node ID %s", id)
	}
	if n.Slots.Len() > 0 {
		return m.fail("[ERR] Node %s is not empty! Reshard data away and try again.", n.addr)
	}
	if n.MasterID == "" { // an interrupted move leaves keys on a master without slots
		keys, err := m.countKeys(n)
		if err != nil {
			return err
		}
		if keys > 0 {
			return m.fail("[ERR] Node %s has no slots, but %d keys. If a slot is half moved, run --cluster fix first.", n.addr, keys)
		}
	}
	m.printColored(colorHeading, ">>> Sending CLUSTER FORGET messages to the cluster...")
	masters := without(m.masters(), n)
	for _, o := range filter(m.nodes, func(o *clusterMember) bool { return o.MasterID == n.ID }) {
		if len(masters) == 0 {
			return m.fail("[ERR] No other master can take the replica %s. Remove the replica first.", o.addr)
		}
		master := m.withFewestReplicas(masters)
		m.printColored(colorHeading, ">>> %s as replica of %s", o.addr, master.addr)
		if err := o.admin.Replicate(m.ctx, master.ID); err != nil {
			return err
		}
	}
	m.printColored(colorHeading, ">>> Sending CLUSTER RESET SOFT to the deleted node.")
	return n.admin.Leave(m.ctx, adminNodes(without(m.nodes, n)))
}
