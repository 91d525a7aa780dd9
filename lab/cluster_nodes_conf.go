package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/version"
)

const nodesConfName = "nodes.conf"

// writeNodesConfs writes a nodes.conf for each node of the cluster, so that it knows the others when it starts. A node that has one from an
// earlier lab, in a reused folder, keeps it, with updated addresses.
func (l *Lab) writeNodesConfs() error {
	previous := map[string][]string{}
	for _, n := range l.Nodes() {
		text, err := os.ReadFile(filepath.Join(n.dir, nodesConfName))
		if errors.Is(err, fs.ErrNotExist) || !n.spec.Cluster {
			continue
		}
		if err != nil {
			return say.Errorf("node %s: reading what it knows of the cluster: %w", "%s：读取它保存的集群信息：%w", n.spec.ID, err)
		}
		previous[n.spec.ID] = strings.Split(string(text), "\n")
		for _, line := range previous[n.spec.ID] {
			if f := strings.Fields(line); len(f) > 2 && slices.Contains(strings.Split(f[2], ","), "myself") {
				n.setClusterID(f[0])
			}
		}
	}
	for _, n := range l.Nodes() {
		lines := l.updateNodesConfAddrs(previous[n.spec.ID])
		if lines == nil && n.spec.Cluster && !n.spec.Alone {
			lines = n.nodesConfLines()
		}
		if lines == nil {
			continue
		}
		if err := os.WriteFile(filepath.Join(n.dir, nodesConfName), []byte(strings.Join(lines, "\n")), 0o644); err != nil {
			return say.Errorf("node %s: introducing it to the cluster: %w", "%s：写入集群信息：%w", n.spec.ID, err)
		}
	}
	return nil
}

// updateNodesConfAddrs updates the addresses in the lines of a kept nodes.conf and returns them. It also removes the marks of failure: all
// nodes start again, and a replica would replace a master that is marked.
func (l *Lab) updateNodesConfAddrs(lines []string) []string {
	for i, line := range lines {
		for _, n := range l.Nodes() {
			if f := strings.SplitN(line, " ", 3); len(f) == 3 && f[0] == n.ClusterID() {
				_, name, named := strings.Cut(f[1], ",")
				if f[1] = n.busAddr(); named {
					f[1] += "," + name
				}
				flags, rest, _ := strings.Cut(f[2], " ")
				f[2] = strings.NewReplacer(",fail?", "", ",fail", "").Replace(flags) + " " + rest
				lines[i] = strings.Join(f, " ")
			}
		}
	}
	return lines
}

// nodesConfLines returns the lines of a nodes.conf with which a node knows the topology's whole cluster.
func (n *Node) nodesConfLines() []string {
	epoch := map[string]int{} // of masters, by ID
	var lines []string
	known := 0
	// Without these IDs each node makes up its own, and Redis 7.2.6 may then save a file that it refuses at its next start.
	withShards := n.Version().Writes(version.Redis72)
	for _, o := range n.lab.Nodes() {
		if o.spec.Cluster && !o.spec.Alone && o.spec.Follows == "" {
			epoch[o.spec.ID] = len(epoch) + 1
		}
	}
	for _, o := range n.lab.Nodes() {
		if !o.spec.Cluster || o.spec.Alone {
			continue
		}
		known++
		flags, master, head := "master", "-", o.spec.ID
		if o.spec.Follows != "" {
			head = o.spec.Follows
			flags, master = "slave", n.lab.MustNode(head).ClusterID() // the file's word
		}
		if o == n {
			flags = "myself," + flags
		}
		addr := o.busAddr()
		if withShards {
			addr += ",,shard-id=" + n.lab.clusterOrSentinelID("shard of "+head)
		}
		line := fmt.Sprintf("%s %s %s %s 0 0 %d connected", o.ClusterID(), addr, flags, master, epoch[head])
		for _, r := range o.spec.Slots {
			line += " " + r.String()
		}
		lines = append(lines, line)
	}
	return append(lines, fmt.Sprintf("vars currentEpoch %d lastVoteEpoch 0", known), "")
}

// busAddr returns the node's address in the form that nodes.conf uses: host:port@busport.
func (n *Node) busAddr() string {
	_, bus, _ := net.SplitHostPort(n.lease.Place().Bus)
	return n.Addr() + "@" + bus
}
