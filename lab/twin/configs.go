package twin

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lineends"
	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

// config is the configuration of a node. It has the real passwords, so no report may quote it.
type config struct {
	configcheck.Config
	ID   string
	File string // "" if it comes from deployment files, or must not be named
}

// takeConfig records a member's configuration, if the input has all of it.
func (b *builder) takeConfig(n *Node, from *original) {
	if b.report != nil && from.directives != nil { // it has started with its deployment files
		return
	}
	c := config{ID: n.ID, Config: configcheck.Config{Version: from.Version, IsSentinel: n.isSentinel()}}
	for _, words := range from.directives {
		c.Lines = append(c.Lines, confline.Line{Words: words}.String())
	}
	if c.Lines != nil && c.IsSentinel { // package deploy judges the addresses, since images and charts write their own
		c.Lines = append(c.Lines, configcheck.TakeHostNames)
	}
	if !hasConfig(from) && b.sharedConfig != nil && !slices.Contains(b.members, b.sharedConfig) {
		from = b.sharedConfig
	}
	if c.Lines == nil {
		c.File, c.Lines = b.readConfig(from)
	}
	if b.Anonymize {
		c.File = ""
	}
	if c.Lines != nil && !n.IsDown {
		b.origin.configs = append(b.origin.configs, c)
	}
}

// takeStrayConfig records the file of a node that is left out: a misspelt line may be why it seems to be no part of the deployment.
func (b *builder) takeStrayConfig(n *original) {
	file, lines := b.readConfig(n)
	if lines == nil || b.Master != "" {
		return
	}
	c := config{ID: b.title(n), Config: configcheck.Config{Version: cmp.Or(n.Version, b.members[0].Version),
		IsSentinel: configcheck.HasSentinelLines(lines), MayBeUnused: true, Lines: lines}}
	if !b.Anonymize {
		c.File = file
	}
	b.origin.configs = append(b.origin.configs, c)
}

// readConfig returns the file that has a node's configuration and nothing else. A paste may have prose, and several configurations.
func (b *builder) readConfig(n *original) (file string, lines []string) {
	if len(n.FileSettings) == 0 {
		return "", nil
	}
	file = n.FileSettings[0].Quote.File
	isShared := slices.ContainsFunc(b.all, func(o *original) bool { return o != n && slices.Contains(o.Files, file) })
	if isShared || !b.isInputFile(file) {
		return "", nil
	}
	// textfile.Read would drop a byte order mark, which Redis refuses, and refuse a comment in GBK, which Redis accepts.
	data, _ := textfile.ReadBytes(file, textfile.MaxSize) // one that is too large for a configuration has no lines
	text, _ := io.ReadAll(textfile.NewReader(bytes.NewReader(data)))
	withLF, _ := lineends.ToLF(string(text)) // the report has a finding about such line ends
	return file, configcheck.FileLines(file, withLF)
}

// isInputFile reports whether a name is the path of a regular file of the input, which can be read a second time.
func (b *builder) isInputFile(name string) bool {
	isInside := slices.ContainsFunc(b.paths, func(path string) bool {
		rest, err := filepath.Rel(path, name)
		return err == nil && filepath.IsLocal(rest)
	})
	info, err := os.Stat(name)
	return isInside && err == nil && info.Mode().IsRegular()
}

// checkConfigs is the trial that asks the backend's parser. It returns the refusals of each configuration.
func checkConfigs(b backend.Backend, configs []configcheck.Config) (result, error) {
	checker, ok := b.(backend.ConfigChecker)
	if !ok {
		return result{}, cmp.Or(b.Close(), say.Errorf("the backend %s can't check a configuration", "后端 %s 无法检查配置", b.Name()))
	}
	return result{BadLines: lists.Map(configs, func(c configcheck.Config) []view.ConfigError { return c.Refusals(checker) })}, b.Close()
}

// badLine is a line that the configurations of some nodes have, and that our node refuses.
type badLine struct {
	configcheck.BadLine
	place string // FILE:LINE in the first of the nodes, or ""
	ids   []string
}

func (c config) badLine(e view.ConfigError) badLine {
	bad := badLine{BadLine: c.Describe(e)}
	if c.File != "" && e.Line > 0 {
		bad.place = fmt.Sprint(c.File, ":", e.Line)
	}
	return bad
}

func (bad badLine) text() evidence.Text {
	return evidence.Text(bad.Text(strings.Join(bad.ids, ", "), bad.place))
}

// findBadLines returns what our node's parser refuses in a twin's configurations.
func (e *examiner) findBadLines(t *Twin) (found []badLine, _ error) {
	if len(t.origin.configs) == 0 {
		return nil, nil
	}
	r, err := e.players[0](trial{Configs: lists.Map(t.origin.configs, config.Masked)})
	for i, refused := range r.BadLines {
		c := t.origin.configs[i]
		for _, bad := range lists.Map(refused, c.badLine) {
			j := slices.IndexFunc(found, func(o badLine) bool { return o.BadLine == bad.BadLine })
			if j < 0 {
				j, found = len(found), append(found, bad)
			}
			found[j].ids = lists.AppendNew(found[j].ids, c.ID)
		}
	}
	return found, err
}

// fix corrects a switch, and removes a line that means nothing. Only the owner knows what another value was meant to be.
func (bad badLine) fix(processes []string) []deploy.Change {
	name, isOfSentinel := strings.CutPrefix(bad.Name, "sentinel ")
	isMeant := carry.IsKnown(name)
	if isOfSentinel {
		isMeant = !carry.IsKnown(name) || name == "rename-command" // as with `sentinel logfile`
	}
	switch {
	case bad.SwitchValue() != "":
		return []deploy.Change{{Kind: deploy.SetDirective, On: processes, Directive: bad.Name, Value: bad.SwitchValue()}}
	case bad.Name != "" && !isMeant:
		return []deploy.Change{{Kind: deploy.RemoveDirective, On: processes, Directive: bad.Name}}
	}
	return nil
}
