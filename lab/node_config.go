package lab

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/certs"
	"redislab/lab/internal/topology"
	"redislab/lab/output"
	"redislab/lab/say"
	"redislab/node/files"
	"redislab/node/resp"
)

// checkConfigsAreOwn returns an error if a node's folder has a configuration file that no lab has written.
func (l *Lab) checkConfigsAreOwn() error {
	for _, n := range l.Nodes() {
		if text, _ := os.ReadFile(n.ConfigFile()); len(text) > 0 && !strings.Contains(string(text), " of a Redis Lab") {
			return say.Errorf("%w %s, which no lab has written: name another folder, or move the file away",
				"%w %s：它不是实验环境写入的，请指定其他文件夹，或把该文件移走", output.ErrRefused, n.ConfigFile())
		}
	}
	return nil
}

// writeConfig writes the node's configuration file. Later starts use the file as the node left it (CONFIG REWRITE).
func (n *Node) writeConfig() error {
	return n.writeConfigWith(startConfig{sentinelLines: n.sentinelKnownLines})
}

func (n *Node) writeConfigWith(c startConfig) error {
	path := n.ConfigFile()
	if _, err := os.Stat(path); err == nil && !n.lab.isTempDir {
		// A reused folder is the node's disk, and its data stays. But the configuration must be written again, since addresses may have
		// changed.
		if err := files.Remove(path); err != nil {
			return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
		}
	}
	text := n.configText(c)
	if n.lab.clientTLS != nil {
		if err := certs.CopyFiles(n.lab.dir, n.dir); err != nil {
			return say.Errorf("node %s: copying its certificate: %w", "%s：复制证书：%w", n.spec.ID, err)
		}
	}
	return n.storeConfig(path, text)
}

func (n *Node) storeConfig(path, text string) error {
	n.savedConfig.Store(&text)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	return nil
}

// SavedConfig returns the configuration as the lab or [Node.SaveConfig] last wrote it. Redis may have rewritten the file since.
func (n *Node) SavedConfig() string { return *cmp.Or(n.savedConfig.Load(), new(string)) }

func (n *Node) configText(c startConfig) string {
	var b strings.Builder
	line := func(name, value string) { fmt.Fprintf(&b, "%s %s\n", name, value) }
	fmt.Fprintf(&b, "# node %s of a Redis Lab\n", n.spec.ID)
	for _, d := range n.addressDirectives() {
		line(d.Name, d.Value)
	}
	if n.spec.HasOwnIP() {
		line("protected-mode", "no") // as in the official image: it would refuse the other nodes
	}
	line("dir", topology.QuoteValue(n.dir))
	line("logfile", filepath.Base(n.defaultLogFile()))
	if n.spec.Sentinel {
		return n.finishSentinelConfig(&b, c)
	}
	line("repl-diskless-sync-delay", "0") // a full sync begins at once, unless a later line says otherwise
	if n.spec.Cluster {
		n.writeClusterDirectives(line)
	}
	n.writeDirectives(&b)
	if master := c.replicaOf(n); master != "" {
		line("replicaof", master)
	}
	return b.String()
}

// addressDirectives returns the directives that follow from the node's place. They come first in its file, so that its own override them.
func (n *Node) addressDirectives() (list []Directive) {
	place, port := n.lease.Place(), strconv.Itoa(n.Port())
	add := func(name, value string) { list = append(list, Directive{Name: name, Value: value}) }
	if listenPort := strconv.Itoa(cmp.Or(place.ListenPort, n.Port())); n.lab.clientTLS == nil {
		add("port", listenPort)
	} else {
		certs.WriteDirectives(listenPort, add)
	}
	list = append(list, place.Directives...)
	announce := func(what, value string) {
		if n.spec.Sentinel {
			add("sentinel", "announce-"+what+" "+value)
			return
		}
		add("replica-announce-"+what, value)
		if n.spec.Cluster && what == "port" && n.lab.clientTLS != nil {
			what = "tls-port"
		}
		if n.spec.Cluster {
			add("cluster-announce-"+what, value)
		}
	}
	if place.Announce != "" {
		announce("ip", place.Announce)
	}
	if place.ListenPort != 0 {
		announce("port", port)
	}
	if _, busPort, _ := net.SplitHostPort(place.Bus); place.ListenPort != 0 && n.spec.Cluster {
		add("cluster-announce-bus-port", busPort)
	}
	return list
}

// replaceDirectives edits the configuration file of a node that has ended, which the node may have rewritten. It removes the lines that
// say the same as one of old, and puts the new ones first.
func (n *Node) replaceDirectives(old, new []Directive) error {
	text, err := os.ReadFile(n.ConfigFile())
	if err != nil {
		return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
	}
	var b strings.Builder
	for _, d := range new {
		fmt.Fprintf(&b, "%s %s\n", d.Name, d.Value)
	}
	for line := range strings.Lines(string(text)) {
		words, _ := resp.SplitArgs(line)
		if !slices.ContainsFunc(old, func(d Directive) bool { return strings.Join(words, " ") == d.Name+" "+d.Value }) {
			b.WriteString(line)
		}
	}
	return n.storeConfig(n.ConfigFile(), b.String())
}

// writeClusterDirectives adds the lines that only a node of a cluster needs.
func (n *Node) writeClusterDirectives(line func(name, value string)) {
	line("cluster-enabled", "yes")
	line("cluster-config-file", nodesConfName)
	if !n.lab.backend.Capabilities().Events {
		line("loglevel", "verbose") // the log must say which nodes consider which others down
	}
}

// writeDirectives writes the node's own directives, except those that a real server doesn't know and doesn't need.
func (n *Node) writeDirectives(b *strings.Builder) {
	c := n.lab.backend.Capabilities()
	for _, d := range slices.Concat(n.nameDirectives(), n.spec.Directives) {
		if !c.Omits(d) {
			fmt.Fprintf(b, "%s %s\n", d.Name, d.Value)
		}
	}
}

// finishSentinelConfig adds the lines that only a sentinel's configuration file has, and returns the whole text.
func (n *Node) finishSentinelConfig(b *strings.Builder, c startConfig) string {
	n.writeDirectives(b)
	for _, w := range n.spec.Watches {
		master := cmp.Or(c.masters[w.Master], n.addrOfID(w.Master))
		if master == "" {
			continue // it was removed from the lab
		}
		fmt.Fprintf(b, "sentinel monitor %s %s %d\n", w.Name, master, w.Quorum)
		for _, d := range w.Settings {
			fmt.Fprintf(b, "sentinel %s %s %s\n", d.Name, w.Name, d.Value)
		}
	}
	for _, line := range c.sentinelLines {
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
					n.sentinelKnownLines = append(n.sentinelKnownLines, fmt.Sprintf("known-replica %s %s", w.Name, n.addrOf(o)))
				case slices.ContainsFunc(o.spec.Watches, func(x Watch) bool { return x.Name == w.Name && x.Master == w.Master }):
					n.sentinelKnownLines = append(n.sentinelKnownLines, fmt.Sprintf("known-sentinel %s %s %s", w.Name, n.addrOf(o), l.clusterOrSentinelID(o.spec.ID)))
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
	return n.spec.Alone || n.spec.Setting(backend.NamesSetting) == "resolve-only"
}

// addrOf returns the address of another node as the node's configuration file needs it.
func (n *Node) addrOf(other *Node) string {
	_, port, _ := net.SplitHostPort(other.Addr()) // a backend has made it
	if n.spec.Uses(backend.NamesSetting) {
		return other.HostName() + " " + port
	}
	return other.Host() + " " + port
}

// nameDirectives returns the directives with which a node uses host names, as it does in a StatefulSet of Kubernetes.
func (n *Node) nameDirectives() []Directive {
	var list []Directive
	if n.spec.Sentinel && n.spec.Uses(backend.NamesSetting) {
		list = append(list, Set("sentinel", "resolve-hostnames yes"))
	}
	switch {
	case n.spec.Setting(backend.NamesSetting) != "yes":
		return list
	case n.spec.Sentinel:
		return slices.Concat(list, []Directive{Set("sentinel", "announce-hostnames yes"), Set("sentinel", "announce-ip "+n.HostName())})
	case n.spec.Cluster: // the bus uses IP addresses in any case
		return []Directive{Set("cluster-announce-hostname", n.HostName()), Set("cluster-preferred-endpoint-type", "hostname")}
	}
	return []Directive{Set("replica-announce-ip", n.HostName())}
}
