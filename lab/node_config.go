package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/certs"
	"redislab/lab/internal/cmdline"
	"redislab/lab/internal/program"
	"redislab/lab/internal/topology"
	"redislab/lab/output"
	"redislab/lab/say"
	"redislab/node/files"
	"redislab/node/resp"
	"redislab/node/version"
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

// startConfig is the part of a node's configuration that may differ from one start to the next.
type startConfig struct {
	masters       map[string]string // "host port" of the present master, by the ID of the first one
	sentinelLines []string
}

// prepareRestart acts on the settings disk and rejoin before any start of the node but its first. With a lost disk, only the log stays.
// With the topology's configuration, a node has its first role, and a sentinel has a new ID and knows only its first master.
func (n *Node) prepareRestart(ctx context.Context, isNewPod bool) error {
	labHasStarted := n.lab.orchestrator.HasStarted()
	disk := n.spec.Setting(backend.DiskSetting)
	losesDisk := disk == "lost" || disk == "emptydir" && isNewPod
	if life, _ := n.processStateLocked(); !labHasStarted || life == 0 || !losesDisk && !n.spec.Uses(backend.RejoinSetting) {
		return nil
	}
	var config startConfig
	text := say.Textf("%s gets an empty disk and its first configuration", "%s 换上了空磁盘和最初的配置", n.ID())
	if n.spec.Setting(backend.RejoinSetting) == "sentinels" {
		config = startConfig{n.askSentinels(ctx), n.sentinelIDLines()}
		text = say.Textf("%s gets an empty disk", "%s 换上了空磁盘", n.ID())
	}
	if losesDisk {
		if err := n.deleteFiles(); err != nil {
			return err
		}
		n.setSelfMember(Member{})
		n.lab.publishEvent(n.ID(), EventDiskLost, text, nil)
	}
	defer n.lab.syncNodeFiles()
	return n.writeConfigWith(config)
}

// askSentinels returns [startConfig.masters]. For each master, the first sentinel that the node can reach decides.
func (n *Node) askSentinels(ctx context.Context) map[string]string {
	masters := map[string]string{}
	for _, s := range n.lab.Sentinels() {
		for _, w := range s.spec.Watches {
			if masters[w.Master] != "" || !n.canAsk(s) {
				continue
			}
			if replies, err := asOrchestrated(s).SendProbe(ctx, []string{"SENTINEL", "GET-MASTER-ADDR-BY-NAME", w.Name}); err == nil {
				masters[w.Master] = strings.Join(replies[0].Strings(), " ")
			}
		}
	}
	return masters
}

// canAsk reports whether a script on the node's host reaches the sentinel.
func (n *Node) canAsk(sentinel *Node) bool {
	return sentinel.State() == StateUp && !n.lab.isCut(n.ID(), sentinel.ID(), SentinelLink)
}

// sentinelIDLines returns the line with the ID in a sentinel's configuration file, if there is one.
func (n *Node) sentinelIDLines() []string {
	text, _ := os.ReadFile(n.ConfigFile()) // without a file, the sentinel gets a new ID
	for line := range strings.Lines(string(text)) {
		if id, ok := strings.CutPrefix(line, "sentinel myid "); ok {
			return []string{"myid " + strings.TrimSpace(id)}
		}
	}
	return nil
}

// replicaOf returns the value of replicaof for a data node; "" for a master.
func (c startConfig) replicaOf(n *Node) string {
	addr := c.masters[n.firstMasterID()]
	switch {
	case n.spec.Cluster, n.hasAddr(addr): // in a cluster nodes.conf says it
		return ""
	case addr == "":
		return n.addrOfID(n.spec.Follows)
	}
	return addr
}

// addrOfID is addrOf for an ID; "" if the lab has no such node.
func (n *Node) addrOfID(id string) string {
	if other := n.lab.Node(id); other != nil {
		return n.addrOf(other)
	}
	return ""
}

// firstMasterID returns the master at the top of the node's chain in the topology, which may be the node itself.
func (n *Node) firstMasterID() string {
	id := n.ID()
	for range n.lab.Nodes() { // nodes that were removed and added again may form a loop
		if o := n.lab.Node(id); o != nil && o.spec.Follows != "" {
			id = o.spec.Follows
		}
	}
	return id
}

// hasAddr reports whether "host port" names the node.
func (n *Node) hasAddr(addr string) bool {
	host, port, _ := strings.Cut(addr, " ")
	return port == strconv.Itoa(n.Port()) && slices.Contains([]string{n.Host(), n.HostName()}, host)
}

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

const maxConfigBytes = 256 << 10

// SaveConfig atomically replaces the node's configuration file, and adds that to [Lab.Scenario]. The node reads and checks the text at its
// next start.
func (n *Node) SaveConfig(text string) error { return n.editConfig(">", text) }

// editConfig writes text to the configuration file as a shell's ">" or ">>" does.
func (n *Node) editConfig(redirect, text string) error {
	path, old := n.ConfigFile(), []byte(nil)
	if redirect == ">>" {
		old, _ = os.ReadFile(path) // a missing file is created
	}
	if len(old)+len(text) > maxConfigBytes {
		return say.Errorf("a configuration can have at most %d KB: shorten it", "配置最多 %d KB：请缩短", maxConfigBytes>>10)
	}
	tmp, err := os.CreateTemp(n.dir, "edited-*")
	if err == nil {
		defer files.Remove(tmp.Name())
		_, err = tmp.Write(append(old, text...))
		if err = errors.Join(err, tmp.Chmod(0o644), tmp.Close()); err == nil {
			err = files.Rename(tmp.Name(), path)
		}
	}
	if err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	saved := string(old) + text
	n.savedConfig.Store(&saved)
	n.lab.syncNodeFiles()
	text = n.lab.Shell().WithPlaceholders(strings.NewReplacer(topology.QuoteValue(n.dir), ".", n.dir, ".").Replace(text))
	n.lab.Record("", cmdline.Call{Input: text, Redirect: redirect, File: program.ConfigName(n)}.String())
	return nil
}

// startSettings returns the first argument of each directive in the node's file and in the options. The last line wins.
func (n *Node) startSettings(options []string) map[string]string {
	data, _ := os.ReadFile(n.ConfigFile()) // the server reports a missing file
	text, settings := string(data), map[string]string{}
	for _, o := range options {
		if name, ok := strings.CutPrefix(o, "--"); ok {
			text += "\n" + name
		} else {
			text += " " + resp.Quote(o)
		}
	}
	for line := range strings.Lines(text) {
		if words, _ := resp.SplitArgs(line); len(words) > 1 {
			settings[strings.ToLower(words[0])] = words[1]
		}
	}
	return settings
}

// logLevelIn returns the level at which a node with these settings writes to the log file that expect lines read.
func logLevelIn(settings map[string]string, logFile string) string {
	if own := settings["logfile"]; own != "" && filepath.Base(own) != filepath.Base(logFile) {
		return "nothing"
	}
	return cmp.Or(settings["loglevel"], "notice")
}

// withLabOptions adds the options that keep a node with an edited file in the lab: at its address, in its folder, with a log,
// and not as a daemon.
func (n *Node) withLabOptions(options []string) []string {
	settings := n.startSettings(options)
	if strings.EqualFold(settings["daemonize"], "yes") {
		options = append(options, "--daemonize", "no")
	}
	if dir := settings["dir"]; !filepath.IsAbs(dir) { // a node in this process would start from the process's folder
		options = append(options, "--dir", filepath.Join(n.dir, dir))
	}
	if settings["logfile"] == "" {
		options = append(options, "--logfile", n.defaultLogFile())
	}
	for _, d := range n.addressDirectives() {
		if settings["bind"] == "" && (settings[d.Name] == "" || d.Name == "sentinel") {
			options = append(options, "--"+d.Name+" "+d.Value)
		}
	}
	return options
}
