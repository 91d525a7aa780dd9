package nodeconf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/node/redis/confline"
)

// sentinelDirectives returns the lines that only a sentinel's configuration file has.
func (d Deployment) sentinelDirectives(n Node, start Start) (list directives) {
	for _, w := range n.Watches {
		master := cmp.Or(start.Masters[w.Master], d.addrOfID(n, w.Master))
		if master == "" {
			continue // it was removed from the lab
		}
		list.add("sentinel", fmt.Sprintf("monitor %s %s %d", w.Name, master, w.Quorum))
		for _, s := range w.Settings {
			list.add("sentinel", s.Name+" "+w.Name+" "+s.Value)
		}
	}
	for _, line := range start.SentinelLines {
		list.add("sentinel", line)
	}
	return list
}

// KnownLines returns the [Start.SentinelLines] that tell a sentinel what it would find out within seconds: the replicas of its masters,
// and the other sentinels. It leaves out nodes that are to be Alone, or that have a name of their own in the network: sentinels discover
// these themselves.
func (d Deployment) KnownLines(n Node) []string {
	if n.isSelfAnnounced() {
		return nil
	}
	lines := []string{"myid " + d.UniqueID(n.ID)}
	for _, w := range n.Watches {
		for _, o := range d.Nodes {
			switch {
			case o.ID == n.ID || o.isSelfAnnounced():
			case o.Follows == w.Master:
				lines = append(lines, fmt.Sprintf("known-replica %s %s", w.Name, n.addrOf(o)))
			case slices.ContainsFunc(o.Watches, func(x backend.Watch) bool { return x.Name == w.Name && x.Master == w.Master }):
				lines = append(lines, fmt.Sprintf("known-sentinel %s %s %s", w.Name, n.addrOf(o), d.UniqueID(o.ID)))
			}
		}
	}
	return lines
}

// isSelfAnnounced reports whether the lab must not tell others about the node: it is to be Alone, or others know it by a name that the
// topology doesn't show.
func (n Node) isSelfAnnounced() bool {
	for _, d := range n.Directives {
		if line := strings.ToLower(d.Name + " " + d.Value); strings.Contains(line, "announce-") || strings.Contains(line, "sentinel myid") {
			return true
		}
	}
	return n.Alone || n.Setting(backend.NamesSetting) == "resolve-only"
}

// SentinelIDLines returns the [Start.SentinelLines] that keep the ID in a sentinel's configuration, if there is one.
func SentinelIDLines(text string) []string {
	for line := range confline.All(text) {
		if line.Name() == "sentinel myid" {
			return []string{"myid " + cmp.Or(line.Args()...)}
		}
	}
	return nil
}
