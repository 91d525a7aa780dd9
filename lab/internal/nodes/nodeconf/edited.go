package nodeconf

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// The functions in this file take a configuration that a user may have edited, or that the node may have rewritten.

// Replace returns a configuration without the lines that say the same as one of old, and with the new ones first.
func Replace(text string, old, new []backend.Directive) string {
	var b strings.Builder
	b.WriteString(directives(new).String())
	for line := range strings.Lines(text) {
		words := confline.Parse(line).Fields()
		if !slices.ContainsFunc(old, func(d backend.Directive) bool { return strings.Join(words, " ") == d.Name+" "+d.Value }) {
			b.WriteString(line)
		}
	}
	return b.String()
}

// Value returns the last value that a configuration has for a directive with one value, or else fallback.
func Value(text, name, fallback string) string {
	for line := range confline.All(text) {
		if len(line.Words) == 2 && line.HasPrefix(name) {
			fallback = line.Words[1]
		}
	}
	return fallback
}

// Speaks returns the version to which a configuration limits our node, if it names one.
func Speaks(text string) (v version.Version, named bool) {
	var list directives
	for line := range confline.All(text) {
		if len(line.Words) == 2 {
			list.add(line.Words[0], line.Words[1])
		}
	}
	return backend.NodeSpec{Directives: list}.Speaks()
}

// Settings has the first argument of each directive, by the directive's name in lower case.
type Settings map[string]string

// Value returns the value of a directive, or "".
func (s Settings) Value(name string) string { return s[name] }

// ParseSettings returns the settings of a server that starts with a configuration and command-line options. The last line wins.
func ParseSettings(text string, options []string) Settings {
	for _, o := range options {
		if name, ok := strings.CutPrefix(o, "--"); ok {
			text += "\n" + name
		} else {
			text += " " + resp.Quote(o)
		}
	}
	settings := Settings{}
	for line := range confline.All(text) {
		if len(line.Words) > 1 {
			settings[line.Words[0]] = line.Words[1]
		}
	}
	return settings
}

// LogLevel returns the level at which a node with these settings writes to the file that [LogName] names.
func (n Node) LogLevel(settings Settings) string {
	if own := settings["logfile"]; own != "" && filepath.Base(own) != LogName(n.NodeSpec) {
		return "nothing"
	}
	return cmp.Or(settings["loglevel"], "notice")
}

// LabOptions returns the command-line options that keep a node with these settings in the lab: at its address, in its folder, with a log,
// and not as a daemon.
func (n Node) LabOptions(settings Settings) (options []string) {
	if strings.EqualFold(settings["daemonize"], "yes") {
		options = append(options, "--daemonize", "no")
	}
	if dir := settings["dir"]; !filepath.IsAbs(dir) { // a node in the lab's process would start from the process's folder
		options = append(options, "--dir", filepath.Join(n.Dir, dir))
	}
	if settings["logfile"] == "" {
		options = append(options, "--logfile", filepath.Join(n.Dir, LogName(n.NodeSpec)))
	}
	for _, d := range n.AddressDirectives() {
		if settings["bind"] == "" && (settings[d.Name] == "" || d.Name == "sentinel") {
			options = append(options, "--"+d.Name+" "+d.Value)
		}
	}
	return options
}
