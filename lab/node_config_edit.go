package lab

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/internal/cmdline"
	"redislab/lab/internal/program"
	"redislab/lab/internal/topology"
	"redislab/lab/say"
	"redislab/node/files"
	"redislab/node/resp"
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

// directiveValue returns the value that the node's configuration file has for a directive with one value.
func (n *Node) directiveValue(name, fallback string) string {
	text, _ := os.ReadFile(n.ConfigFile()) // without a file, it has none
	for line := range strings.Lines(string(text)) {
		if words, _ := resp.SplitArgs(line); len(words) == 2 && strings.EqualFold(words[0], name) {
			fallback = words[1]
		}
	}
	return fallback
}
