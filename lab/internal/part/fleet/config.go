package fleet

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/output"
	"redislab/lab/base/seal"
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/node/base/files"
	"redislab/node/redis/version"
)

// ConfigFile returns the path of the node's configuration file.
func (n *Node) ConfigFile() string { return filepath.Join(n.Dir(), nodeconf.FileName(n.spec)) }

// Version returns the version of the node's server, which is [version.All] for our own node unless it is limited to one.
func (n *Node) Version() version.Version {
	c := n.fleet.backend.Capabilities()
	if c.RealRedis {
		return c.Version
	}
	v, named := n.spec.Speaks()
	if text, err := os.ReadFile(n.ConfigFile()); err == nil { // the file decides, since it may have been edited to upgrade the node
		v, named = nodeconf.Speaks(string(text))
	}
	if named {
		return v
	}
	return c.Version
}

// Conf returns what the node's configuration depends on.
func (n *Node) Conf() nodeconf.Node { return n.confAs(n.Planned()) }

func (n *Node) confAs(s backend.NodeSpec) nodeconf.Node {
	return nodeconf.Node{NodeSpec: s, Place: n.Lease.Place(), Dir: n.dir, TLS: n.fleet.clientTLS != nil,
		ClusterID: n.ClusterID()}
}

// Conf returns what the configurations of all nodes depend on.
func (fl *Fleet) Conf() nodeconf.Deployment {
	nodes, specs := fl.Roster.NodesAndSpecs()
	confs := make([]nodeconf.Node, len(nodes))
	for i, n := range nodes {
		confs[i] = n.confAs(specs[i])
	}
	return nodeconf.Deployment{Nodes: confs, Capabilities: fl.backend.Capabilities(), UniqueID: fl.UniqueID}
}

// readConfig returns the text of the node's configuration file; "" if the file can't be read.
func (n *Node) readConfig() string {
	text, _ := os.ReadFile(n.ConfigFile())
	return string(text)
}

// CheckConfigsAreOwn returns an error if a node's folder has a configuration file that no lab has written.
func (fl *Fleet) CheckConfigsAreOwn() error {
	for _, n := range fl.Nodes() {
		if text := n.readConfig(); text != "" && !nodeconf.IsOwn(text) {
			return say.Errorf("%w %s, which no lab has written: name another folder, or move the file away",
				"%w %s：它不是实验环境写入的，请指定其他文件夹，或把该文件移走", output.ErrRefused, n.ConfigFile())
		}
	}
	return nil
}

// WriteConfig writes the node's configuration file. Later starts use the file as the node left it (CONFIG REWRITE).
func (n *Node) WriteConfig() error {
	return n.writeConfigWith(nodeconf.Start{SentinelLines: n.sentinelKnownLines})
}

func (n *Node) writeConfigWith(start nodeconf.Start) error {
	path := n.ConfigFile()
	if _, err := os.Stat(path); err == nil && !n.fleet.isTempDir {
		// A reused folder is the node's disk, and its data stays. But the configuration must be written again, since addresses may have
		// changed.
		if err := seal.BackUp(path); err != nil {
			return say.Errorf("node %s: backing up its configuration file: %w", "%s：备份配置文件：%w", n.spec.ID, err)
		}
	}
	text := n.fleet.Conf().Config(n.Conf(), start)
	if !n.fleet.isTempDir {
		text = seal.Add(text)
	}
	if n.fleet.clientTLS != nil {
		if err := certs.CopyFiles(n.fleet.dir, n.dir); err != nil {
			return say.Errorf("node %s: copying its certificate: %w", "%s：复制证书：%w", n.spec.ID, err)
		}
	}
	return n.storeConfig(path, text)
}

// storeConfig replaces the configuration file. The file is private even without a password, since CONFIG REWRITE can
// add one.
func (n *Node) storeConfig(path, text string) error {
	n.savedConfig.Store(&text)
	opts := files.ReplaceOptions{Perm: files.Private, NoSync: n.fleet.isTempDir}
	if err := files.Replace(path, strings.NewReader(text), opts); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	return nil
}

// SavedConfig returns the configuration as the lab or commands.Part.SaveConfig last wrote it. Redis may have rewritten the file since.
func (n *Node) SavedConfig() string { return *cmp.Or(n.savedConfig.Load(), new(string)) }

// replaceDirectives edits the configuration file of a node that has ended: see [nodeconf.Replace].
func (n *Node) replaceDirectives(old, new []backend.Directive) error {
	text, err := os.ReadFile(n.ConfigFile())
	if err != nil {
		return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
	}
	return n.storeConfig(n.ConfigFile(), nodeconf.Replace(string(text), old, new))
}

// SeedSentinelKnownNodes tells the topology's sentinels what they would find out within seconds.
func (fl *Fleet) SeedSentinelKnownNodes() {
	d := fl.Conf()
	for _, n := range fl.Sentinels() {
		n.sentinelKnownLines = d.KnownLines(n.Conf())
	}
}

// StartSettings returns the settings with which the node would start from its file and the options.
func (n *Node) StartSettings(options []string) nodeconf.Settings {
	return nodeconf.ParseSettings(n.readConfig(), options)
}

// DirectiveValue returns the value that the node's configuration file has for a directive with one value.
func (n *Node) DirectiveValue(name, fallback string) string {
	return nodeconf.Value(n.readConfig(), name, fallback)
}

// EditConfig appends text to the node's configuration file, or else replaces the file, as a user's shell does.
func (n *Node) EditConfig(text string, appends bool) error {
	path, old := n.ConfigFile(), []byte(nil)
	if appends {
		old, _ = os.ReadFile(path) // a missing file is created
	}
	if len(old)+len(text) > maxConfigBytes {
		return say.Errorf("a configuration can have at most %d KB: shorten it", "配置最多 %d KB：请缩短", maxConfigBytes>>10)
	}
	if err := output.Replace(path, append(old, text...), files.Private); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	n.savedConfig.Store(new(string(old) + text))
	n.fleet.SyncFiles()
	return nil
}

const maxConfigBytes = 256 << 10
