package evidence

import (
	"path/filepath"
	"slices"

	"redislab/lab/internal/configcheck"
	"redislab/lab/internal/lists"
	"redislab/lab/textfile"
	"redislab/lab/view"
	"redislab/node/version"
)

// ConfigChecker is a server's parser, such as new(inproc.Backend).
type ConfigChecker interface {
	// CheckConfig returns an error for each line that keeps a server of this version from starting. It must open no file.
	CheckConfig(v version.Version, isSentinel bool, lines []string) []view.ConfigError
}

// wholeConfig is a file that has a configuration and nothing else. The readers keep only the directives that rules ask for, while a
// server's parser needs every line.
type wholeConfig struct {
	configcheck.Config // without passwords
	sources            []*source
}

// refusedLine is a line of a node's file that keeps a server from starting.
type refusedLine struct {
	configcheck.BadLine
	node  *Node
	quote Quote
}

// fileText collects the text of a file for as long as it can be a configuration.
type fileText struct {
	bytes     []byte
	isDropped bool
}

func (t *fileText) add(line []byte) {
	if t.isDropped = t.isDropped || len(t.bytes)+len(line) > textfile.MaxSize; !t.isDropped {
		t.bytes = append(t.bytes, line...)
	}
}

// keepWholeConfig records the file that has just been read, if it is a whole configuration.
func (f *fileReader) keepWholeConfig() {
	if f.text.isDropped || f.file.Error.En != "" {
		return
	}
	sources := lists.Filter(f.in.sources, func(s *source) bool { return s.file == f.file.Name })
	hasOthers := slices.ContainsFunc(sources, func(s *source) bool { return s.kind != configSource || len(s.members) > 0 || s.label != "" })
	if len(sources) == 0 || hasOthers {
		return
	}
	hasSeveralPorts := len(lists.Filter(sources, func(s *source) bool { return s.port != "" })) > 1 // it may be several files in one
	lines := configcheck.FileLines(f.file.Name, string(f.text.bytes))
	if lines == nil || hasSeveralPorts && filepath.Ext(f.file.Name) != ".conf" {
		return
	}
	c := configcheck.Config{IsSentinel: configcheck.HasSentinelLines(lines), MayBeUnused: hasSeveralPorts, Lines: lines}
	f.in.wholeConfigs = append(f.in.wholeConfigs, wholeConfig{c.Masked(), sources})
	for _, s := range sources {
		s.isWholeConfig = true
	}
}

// findRefusedLines asks the parser about each file. It needs the nodes' versions, so it runs after the reducer.
func (st *state) findRefusedLines(checker ConfigChecker, configs []wholeConfig) (all []refusedLine) {
	for _, c := range configs {
		s := c.sources[0]
		if s.node == nil || s.node.IsRetired { // a dropped example has no node
			continue
		}
		c.Version = s.node.Version
		for _, e := range c.Refusals(checker) {
			bad := c.Describe(e)
			q := Quote{s.file, e.Line, bad.String()}
			if bad.Value == "" {
				q.Text += " …"
			}
			all = append(all, refusedLine{bad, s.node, q})
		}
	}
	return all
}

// refusedLines returns a test that finds the lines which the real server is certain to refuse, or the others.
func refusedLines(areCertain bool) inState {
	return func(st *state) (all []match) {
		for _, bad := range st.refused {
			if bad.IsCertain == areCertain {
				all = append(all, saying(bad.Text(bad.node.String(), "")).about(bad.node).quoting(bad.quote))
			}
		}
		return all
	}
}
