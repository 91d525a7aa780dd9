package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/internal/certs"
	"redislab/lab/say"
	"redislab/node/files"
	"redislab/node/resp"
)

// writeConfig writes the node's configuration file. Later starts use the file as the node left it (CONFIG REWRITE).
func (n *Node) writeConfig() error {
	path := n.ConfigFile()
	if _, err := os.Stat(path); err == nil && !n.lab.isTempDir {
		// A reused folder is the node's disk, and its data stays. But the configuration must be written again, since addresses may have
		// changed.
		if err := files.Remove(path); err != nil {
			return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
		}
	}
	text := n.configText()
	if n.lab.clientTLS != nil {
		if err := certs.CopyFiles(n.lab.dir, n.dir); err != nil {
			return say.Errorf("node %s: copying its certificate: %w", "%s：复制证书：%w", n.spec.ID, err)
		}
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	return nil
}

func (n *Node) configText() string {
	port := strconv.Itoa(n.Port())
	var b strings.Builder
	line := func(name, value string) { fmt.Fprintf(&b, "%s %s\n", name, value) }
	fmt.Fprintf(&b, "# node %s of a Redis Lab\n", n.spec.ID)
	if n.lab.clientTLS == nil {
		line("port", port)
	} else {
		certs.WriteDirectives(port, line)
	}
	for _, d := range n.place.Directives {
		line(d.Name, d.Value)
	}
	line("dir", quoteConfigValue(n.dir))
	line("logfile", filepath.Base(n.LogFile()))
	if n.spec.Sentinel {
		return n.finishSentinelConfig(&b)
	}
	if n.place.Announce != "" {
		line("replica-announce-ip", n.place.Announce)
	}
	line("repl-diskless-sync-delay", "0") // a full sync begins at once, unless a later line says otherwise
	if n.spec.Cluster {
		n.writeClusterDirectives(line)
	}
	n.writeDirectives(&b)
	if n.spec.Follows != "" && !n.spec.Cluster { // in a cluster nodes.conf says it
		line("replicaof", n.lab.MustNode(n.spec.Follows).hostAndPort())
	}
	return b.String()
}

// writeClusterDirectives adds the lines that only a node of a cluster needs.
func (n *Node) writeClusterDirectives(line func(name, value string)) {
	line("cluster-enabled", "yes")
	line("cluster-config-file", nodesConfName)
	if n.place.Announce != "" {
		line("cluster-announce-ip", n.place.Announce)
	}
	if !n.lab.backend.Capabilities().Events {
		line("loglevel", "verbose") // the log must say which nodes consider which others down
	}
}

// quoteConfigValue returns a value as redis.conf needs it: in quotes if it contains blanks, quotes or backslashes.
func quoteConfigValue(s string) string {
	if !strings.ContainsAny(s, " \t\"'\\") {
		return s
	}
	return resp.Quote(s)
}

// writeDirectives writes the node's own directives, except those that a real server doesn't know and doesn't need.
func (n *Node) writeDirectives(b *strings.Builder) {
	c := n.lab.backend.Capabilities()
	for _, d := range n.spec.Directives {
		if !c.Omits(d) {
			fmt.Fprintf(b, "%s %s\n", d.Name, d.Value)
		}
	}
}

// finishSentinelConfig adds the lines that only a sentinel's configuration file has, and returns the whole text.
func (n *Node) finishSentinelConfig(b *strings.Builder) string {
	if n.place.Announce != "" {
		fmt.Fprintf(b, "sentinel announce-ip %s\n", n.place.Announce)
	}
	n.writeDirectives(b)
	for _, w := range n.spec.Watches {
		fmt.Fprintf(b, "sentinel monitor %s %s %d\n", w.Name, n.lab.MustNode(w.Master).hostAndPort(), w.Quorum)
		for _, d := range w.Settings {
			fmt.Fprintf(b, "sentinel %s %s %s\n", d.Name, w.Name, d.Value)
		}
	}
	for _, line := range n.sentinelKnownLines {
		fmt.Fprintf(b, "sentinel %s\n", line)
	}
	return b.String()
}

// seedSentinelKnownNodes tells the topology's sentinels what they would find out within seconds: the replicas of their masters, and each other. It
// leaves out nodes that are to be Alone, or that have a name of their own in the network: sentinels discover these themselves.
func (l *Lab) seedSentinelKnownNodes() {
	for _, n := range l.Sentinels() {
		if n.isSelfAnnounced() {
			continue
		}
		n.sentinelKnownLines = []string{"myid " + l.clusterOrSentinelID(n.spec.ID)}
		for _, w := range n.spec.Watches {
			for _, o := range l.Nodes() {
				if o == n || o.isSelfAnnounced() {
					continue
				}
				switch {
				case o.spec.Follows == w.Master:
					n.sentinelKnownLines = append(n.sentinelKnownLines, fmt.Sprintf("known-replica %s %s", w.Name, o.hostAndPort()))
				case slices.ContainsFunc(o.spec.Watches, func(x Watch) bool { return x.Name == w.Name && x.Master == w.Master }):
					n.sentinelKnownLines = append(n.sentinelKnownLines, fmt.Sprintf("known-sentinel %s %s %s", w.Name, o.hostAndPort(), l.clusterOrSentinelID(o.spec.ID)))
				}
			}
		}
	}
}

// isSelfAnnounced reports whether the lab must not tell others about the node: it is to be Alone, or others know it by a name that the topology
// doesn't show.
func (n *Node) isSelfAnnounced() bool {
	for _, d := range n.spec.Directives {
		if line := strings.ToLower(d.Name + " " + d.Value); strings.Contains(line, "announce-") || strings.Contains(line, "sentinel myid") {
			return true
		}
	}
	return n.spec.Alone
}

// hostAndPort returns the node's address as configuration files need it.
func (n *Node) hostAndPort() string { return n.Host() + " " + strconv.Itoa(n.Port()) }
