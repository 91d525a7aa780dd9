package nodeconf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/version"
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

// nodeLineFields is how many fields a node's line in nodes.conf has before its slots.
const nodeLineFields = 8

// NodesConfFromPeers returns a nodes.conf for a node that has lost its own, made from the files of other nodes. Of
// those that know its ID, the one with its highest epoch counts. ok is false if none knows the ID.
func NodesConfFromPeers(peers []string, id string) (text string, ok bool) {
	highest := -1
	for _, peer := range peers {
		for line := range strings.Lines(peer) {
			f := strings.Fields(line)
			if len(f) < nodeLineFields || f[0] != id {
				continue
			}
			epoch, err := strconv.Atoi(f[6])
			if err == nil && epoch > highest {
				text, highest = peer, epoch
			}
		}
	}
	return withOwner(text, id), highest >= 0
}

// withOwner returns another node's nodes.conf as the node with the ID would have it.
func withOwner(text, id string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		if len(f) >= nodeLineFields {
			isOpenSlot := func(word string) bool { return strings.HasPrefix(word, "[") }
			f = append(f[:nodeLineFields], slices.DeleteFunc(f[nodeLineFields:], isOpenSlot)...)
			f[2] = strings.TrimPrefix(f[2], "myself,")
			if f[0] == id {
				f[2] = "myself," + strings.ReplaceAll(f[2], ",noaddr", "")
			}
		}
		b.WriteString(strings.Join(f, " ") + "\n")
	}
	return b.String()
}

// HasSlots reports whether a nodes.conf gives slots to any node.
func HasSlots(text string) bool {
	for line := range strings.Lines(text) {
		if len(strings.Fields(line)) > nodeLineFields {
			return true
		}
	}
	return false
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
