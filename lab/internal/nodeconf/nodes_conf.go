package nodeconf

import (
	"fmt"
	"slices"
	"strings"

	"redislab/node/version"
)

// NodesConf returns a nodes.conf with which a node of the given version knows the whole cluster.
func (d Deployment) NodesConf(n Node, v version.Version) string {
	epoch := map[string]int{} // of masters, by ID
	for _, o := range d.Nodes {
		if o.Cluster && !o.Alone && o.Follows == "" {
			epoch[o.ID] = len(epoch) + 1
		}
	}
	var b strings.Builder
	known := 0
	for _, o := range d.Nodes {
		if !o.Cluster || o.Alone {
			continue
		}
		known++
		flags, master, head := "master", "-", o.ID
		if o.Follows != "" {
			m, _ := d.node(o.Follows)
			flags, master, head = "slave", m.ClusterID, o.Follows // the file's word
		}
		if o.ID == n.ID {
			flags = "myself," + flags
		}
		addr := o.busAddr()
		// Without these IDs each node makes up its own, and Redis 7.2.6 may then save a file that it refuses at its next start.
		if v.Writes(version.Redis72) {
			addr += ",,shard-id=" + d.UniqueID("shard of "+head)
		}
		fmt.Fprintf(&b, "%s %s %s %s 0 0 %d connected", o.ClusterID, addr, flags, master, epoch[head])
		for _, r := range o.Slots {
			b.WriteString(" " + r.String())
		}
		b.WriteString("\n")
	}
	fmt.Fprintf(&b, "vars currentEpoch %d lastVoteEpoch 0\n", known)
	return b.String()
}

// UpdateNodesConf returns a kept nodes.conf with the nodes' present addresses. It also removes the marks of failure: all nodes start
// again, and a replica would replace a master that is marked.
func (d Deployment) UpdateNodesConf(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		for _, n := range d.Nodes {
			f := strings.SplitN(line, " ", 3)
			if len(f) < 3 || f[0] != n.ClusterID {
				continue
			}
			addr := n.busAddr()
			if _, name, named := strings.Cut(f[1], ","); named {
				addr += "," + name
			}
			flags, rest, _ := strings.Cut(f[2], " ")
			flags = strings.NewReplacer(",fail?", "", ",fail", "").Replace(flags)
			lines[i] = strings.Join([]string{f[0], addr, flags, rest}, " ")
		}
	}
	return strings.Join(lines, "\n")
}

// OwnClusterID returns the ID of the node that a nodes.conf belongs to, or "".
func OwnClusterID(text string) (id string) {
	for line := range strings.Lines(text) {
		if f := strings.Fields(line); len(f) > 2 && slices.Contains(strings.Split(f[2], ","), "myself") {
			id = f[0]
		}
	}
	return id
}

// busAddr returns the node's address in the form that nodes.conf uses: host:port@busport.
func (n Node) busAddr() string { return n.Place.Addr + "@" + n.busPort() }
