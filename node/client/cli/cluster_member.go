package cli

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"redislab/node/client/clusteradmin"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// clusterMember is a node of a cluster, with a connection to it.
type clusterMember struct {
	clusteradmin.Member         // what it says of itself
	addr                address // where it was reached
	conn                *conn
	admin               clusteradmin.Node
	knownNodes          clusteradmin.Members
	databases           []clusteradmin.Database // that had keys when it was reached
}

func (n *clusterMember) knows(o *clusterMember) bool {
	return n.knownNodes.Find(o.ID).Is("master", "slave")
}

func filter(nodes []*clusterMember, keep func(*clusterMember) bool) []*clusterMember {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *clusterMember) bool { return !keep(n) })
}

func without(nodes []*clusterMember, except ...*clusterMember) []*clusterMember {
	return filter(nodes, func(n *clusterMember) bool { return !slices.Contains(except, n) })
}

// findMember returns the node with an ID, or nil.
func findMember(nodes []*clusterMember, id string) *clusterMember {
	return cmp.Or(filter(nodes, func(n *clusterMember) bool { return strings.EqualFold(n.ID, id) })...)
}

func adminNodes(nodes []*clusterMember) (all []clusteradmin.Node) {
	for _, n := range nodes {
		all = append(all, n.admin)
	}
	return all
}

func (m *clusterManager) masters() []*clusterMember {
	return filter(m.nodes, func(n *clusterMember) bool { return n.MasterID == "" })
}

// open connects to a node, logs in and reads its view of the cluster.
func (m *clusterManager) open(at address) (*clusterMember, error) {
	c, err := m.dial(at)
	if err != nil {
		return nil, err
	}
	m.openConns = append(m.openConns, c)
	n := &clusterMember{addr: at, conn: c}
	ip, ok := parseAddress(c.RemoteAddr().String()) // MEET takes no host names
	if !ok || net.ParseIP(at.host) != nil {
		ip = at
	}
	n.admin = clusteradmin.Node{Name: at.String(), Host: ip.host, Port: ip.port,
		Send: func(_ context.Context, commands ...[]string) ([]resp.Value, error) { return m.send(n, commands) }}
	if m.password != nil {
		if n.admin.Auth = m.authCommand(); m.user != nil {
			n.admin.Auth[0] = "AUTH2"
		}
		if _, err := m.call(n, m.authCommand()...); err != nil {
			return nil, err
		}
	}
	info, err := c.do("INFO")
	switch {
	case err != nil:
		return nil, fmt.Errorf("Node %s: %w", at, err)
	case info.Err() != nil:
		return nil, m.fail("[ERR] Node %s %s", at, info.Text)
	case !strings.Contains(info.Text, "cluster_enabled:1"):
		return nil, m.fail("[ERR] Node %s is not configured as a cluster node.", at)
	}
	n.admin.Version, _ = version.Of(info.Text) // an unknown server is taken for a recent one
	n.databases = clusteradmin.ParseDatabases(info.Text)
	return n, m.refreshView(n)
}

// countKeys returns how many keys a node has in all databases.
func (m *clusterManager) countKeys(n *clusterMember) (int64, error) {
	size, err := m.call(n, "DBSIZE")
	for _, db := range n.databases {
		if db.Number != 0 {
			size.Int += db.Keys
		}
	}
	return size.Int, err
}

// call sends a command to a node. An error reply is an error.
func (m *clusterManager) call(n *clusterMember, args ...string) (resp.Value, error) {
	return n.admin.Do(m.ctx, args...)
}

// send is clusteradmin.Node.Send. It gives a node a second to finish loading, since the manager's own steps cause full resyncs.
func (m *clusterManager) send(n *clusterMember, commands [][]string) (replies []resp.Value, err error) {
	m.poll(time.Second, func() bool {
		replies, err = n.conn.pipeline(commands)
		return len(replies) == 0 || !clusteradmin.Refused(replies[0].Err(), "LOADING")
	})
	if err != nil {
		return nil, fmt.Errorf("Node %s: %w", n.addr, err)
	}
	if err := firstError(replies); err != nil {
		return nil, fmt.Errorf("Node %s replied with error:\n%w", n.addr, err)
	}
	return replies, nil
}

// refreshView reads a node's view of the cluster again.
func (m *clusterManager) refreshView(n *clusterMember) error {
	v, err := m.call(n, "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	if n.knownNodes, err = clusteradmin.ParseMembers(v.Raw()); err != nil {
		return m.fail("[ERR] Node %s has %s", n.addr, err)
	}
	for _, e := range n.knownNodes {
		if e.Is("myself") {
			n.Member, n.admin.ID, n.admin.BusPort = *e, e.ID, e.BusPort
		}
	}
	return nil
}

// slotOwners returns who has which slots in the node's view. Nodes that agree return the same text.
func (n *clusterMember) slotOwners() string {
	var lines []string
	for _, e := range n.knownNodes {
		if e.Slots.Len() > 0 {
			lines = append(lines, e.ID+" "+e.Slots.String())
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

func countReplicas(nodes []*clusterMember, master *clusterMember) int {
	return len(filter(nodes, func(n *clusterMember) bool { return n.MasterID == master.ID }))
}

// printMembers prints each node's role, address, slots and number of replicas.
func (m *clusterManager) printMembers(indent string, nodes ...*clusterMember) {
	for _, n := range nodes {
		text := fmt.Sprintf("M: %s %s\n   slots:%s (%d slots) master", n.ID, n.addr, formatSlots(&n.Slots), n.Slots.Len())
		if n.MasterID != "" {
			text = fmt.Sprintf("S: %s %s\n   slots: (0 slots) slave\n   replicates %s", n.ID, n.addr, n.MasterID)
		}
		if count := countReplicas(m.nodes, n); count > 0 {
			text += fmt.Sprintf("\n   %d additional replica(s)", count)
		}
		m.printColored(colorPlain, "%s%s", indent, strings.ReplaceAll(text, "\n", "\n"+indent))
	}
}

func formatSlots(set *slot.Set) string {
	var ranges []string
	for _, r := range set.Ranges() {
		ranges = append(ranges, "["+r.String()+"]")
	}
	return strings.Join(ranges, ",")
}
