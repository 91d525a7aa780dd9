package lab

import (
	"fmt"
	"net"
	"strings"

	"redislab/lab/say"
)

// sentinelText adds the lines that only a sentinel's configuration file has, and returns the whole text.
func (n *Node) sentinelText(b *strings.Builder) (string, error) {
	if n.place.Announce != "" {
		fmt.Fprintf(b, "sentinel announce-ip %s\n", n.place.Announce)
	}
	n.writeDirectives(b)
	for _, w := range n.spec.Watches {
		host, port, err := net.SplitHostPort(n.lab.MustNode(w.Master).Addr())
		if err != nil {
			return "", say.Errorf("node %s: address of the master it watches: %w", "%s：它监控的主节点的地址：%w", n.spec.ID, err)
		}
		fmt.Fprintf(b, "sentinel monitor %s %s %s %d\n", w.Name, host, port, w.Quorum)
		for _, d := range w.Settings {
			fmt.Fprintf(b, "sentinel %s %s %s\n", d.Name, w.Name, d.Value)
		}
	}
	for _, line := range n.knows {
		fmt.Fprintf(b, "sentinel %s\n", line)
	}
	return b.String(), nil
}

// acquaint tells the topology's sentinels what they would find out within seconds: the replicas of their masters, and each other. It
// leaves out nodes that are to be Alone, or that have a name of their own in the network: sentinels discover these themselves.
func (l *Lab) acquaint() {
	for _, n := range l.Sentinels() {
		if n.ownName() {
			continue
		}
		n.knows = []string{"myid " + l.identity(n.spec.ID)}
		for _, w := range n.spec.Watches {
			for _, o := range l.Nodes() {
				host, port, err := net.SplitHostPort(o.Addr())
				if err != nil || o == n || o.ownName() {
					continue
				}
				switch {
				case o.spec.Follows == w.Master:
					n.knows = append(n.knows, fmt.Sprintf("known-replica %s %s %s", w.Name, host, port))
				case o.watches(w):
					n.knows = append(n.knows, fmt.Sprintf("known-sentinel %s %s %s %s", w.Name, host, port, l.identity(o.spec.ID)))
				}
			}
		}
	}
}

// watches reports whether the node monitors the same master as other, under the same name.
func (n *Node) watches(other Watch) bool {
	for _, w := range n.spec.Watches {
		if w.Name == other.Name && w.Master == other.Master {
			return true
		}
	}
	return false
}

// ownName reports whether the lab must not tell others about the node: it is to be Alone, or others know it by a name that the topology
// doesn't show.
func (n *Node) ownName() bool {
	for _, d := range n.spec.Directives {
		if line := strings.ToLower(d.Name + " " + d.Value); strings.Contains(line, "announce-") || strings.Contains(line, "sentinel myid") {
			return true
		}
	}
	return n.spec.Alone
}
