package lab

import (
	"os"
	"strings"

	"redislab/lab/base/output"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/node/base/files"
)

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
	if err := output.Replace(path, append(old, text...), files.Private); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	saved := string(old) + text
	n.savedConfig.Store(&saved)
	n.lab.syncNodeFiles()
	text = n.lab.Shell().WithPlaceholders(strings.NewReplacer(topology.QuoteValue(n.dir), ".", n.dir, ".").Replace(text))
	n.lab.Record("", cmdline.Call{Input: text, Redirect: redirect, File: program.ConfigName(n)}.String())
	return nil
}

// startSettings returns the settings with which the node would start from its file and the options.
func (n *Node) startSettings(options []string) nodeconf.Settings {
	return nodeconf.ParseSettings(n.readConfig(), options)
}

// directiveValue returns the value that the node's configuration file has for a directive with one value.
func (n *Node) directiveValue(name, fallback string) string {
	return nodeconf.Value(n.readConfig(), name, fallback)
}
