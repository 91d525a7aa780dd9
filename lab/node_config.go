package lab

import (
	"cmp"
	"os"
	"strings"

	"redislab/lab/base/output"
	"redislab/lab/base/seal"
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// conf returns what the node's configuration depends on.
func (n *Node) conf() nodeconf.Node { return n.confAs(n.planned()) }

func (n *Node) confAs(s NodeSpec) nodeconf.Node {
	return nodeconf.Node{NodeSpec: s, Place: n.lease.Place(), Dir: n.dir, TLS: n.lab.clientTLS != nil,
		ClusterID: n.ClusterID()}
}

// conf returns what the configurations of all nodes depend on.
func (l *Lab) conf() nodeconf.Deployment {
	nodes, specs := l.roster.NodesAndSpecs()
	confs := make([]nodeconf.Node, len(nodes))
	for i, n := range nodes {
		confs[i] = n.confAs(specs[i])
	}
	return nodeconf.Deployment{Nodes: confs, Capabilities: l.backend.Capabilities(), UniqueID: l.clusterOrSentinelID}
}

// readConfig returns the text of the node's configuration file; "" if the file can't be read.
func (n *Node) readConfig() string {
	text, _ := os.ReadFile(n.ConfigFile())
	return string(text)
}

// checkConfigsAreOwn returns an error if a node's folder has a configuration file that no lab has written.
func (l *Lab) checkConfigsAreOwn() error {
	for _, n := range l.Nodes() {
		if text := n.readConfig(); text != "" && !nodeconf.IsOwn(text) {
			return say.Errorf("%w %s, which no lab has written: name another folder, or move the file away",
				"%w %s：它不是实验环境写入的，请指定其他文件夹，或把该文件移走", output.ErrRefused, n.ConfigFile())
		}
	}
	return nil
}

// writeConfig writes the node's configuration file. Later starts use the file as the node left it (CONFIG REWRITE).
func (n *Node) writeConfig() error {
	return n.writeConfigWith(nodeconf.Start{SentinelLines: n.sentinelKnownLines})
}

func (n *Node) writeConfigWith(start nodeconf.Start) error {
	path := n.ConfigFile()
	if _, err := os.Stat(path); err == nil && !n.lab.isTempDir {
		// A reused folder is the node's disk, and its data stays. But the configuration must be written again, since addresses may have
		// changed.
		if err := seal.BackUp(path); err != nil {
			return say.Errorf("node %s: backing up its configuration file: %w", "%s：备份配置文件：%w", n.spec.ID, err)
		}
	}
	text := n.lab.conf().Config(n.conf(), start)
	if !n.lab.isTempDir {
		text = seal.Add(text)
	}
	if n.lab.clientTLS != nil {
		if err := certs.CopyFiles(n.lab.dir, n.dir); err != nil {
			return say.Errorf("node %s: copying its certificate: %w", "%s：复制证书：%w", n.spec.ID, err)
		}
	}
	return n.storeConfig(path, text)
}

// storeConfig replaces the configuration file. The file is private even without a password, since CONFIG REWRITE can
// add one.
func (n *Node) storeConfig(path, text string) error {
	n.savedConfig.Store(&text)
	opts := files.ReplaceOptions{Perm: files.Private, NoSync: n.lab.isTempDir}
	if err := files.Replace(path, strings.NewReader(text), opts); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	return nil
}

// SavedConfig returns the configuration as the lab or [Node.SaveConfig] last wrote it. Redis may have rewritten the file since.
func (n *Node) SavedConfig() string { return *cmp.Or(n.savedConfig.Load(), new(string)) }

// replaceDirectives edits the configuration file of a node that has ended: see [nodeconf.Replace].
func (n *Node) replaceDirectives(old, new []Directive) error {
	text, err := os.ReadFile(n.ConfigFile())
	if err != nil {
		return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
	}
	return n.storeConfig(n.ConfigFile(), nodeconf.Replace(string(text), old, new))
}

// seedSentinelKnownNodes tells the topology's sentinels what they would find out within seconds.
func (l *Lab) seedSentinelKnownNodes() {
	d := l.conf()
	for _, n := range l.Sentinels() {
		n.sentinelKnownLines = d.KnownLines(n.conf())
	}
}
