package reading

import (
	"path/filepath"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// wholeConfig is a file that has a configuration and nothing else. The readers keep only the directives that rules ask
// for, while a server's parser needs every line.
type wholeConfig struct {
	configcheck.Config // without passwords
	sources            []*rawSource
	wasCROnly          bool
}

// fileText collects the text of a file for as long as it can be a configuration.
type fileText struct {
	bytes     []byte
	isDropped bool
	wasCROnly bool // bytes has LF in place of each CR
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
	sources := lists.Filter(f.in.sources, func(s *rawSource) bool { return s.File == f.file.Name })
	hasOthers := slices.ContainsFunc(sources, func(s *rawSource) bool {
		return s.Kind != state.ConfigSource || len(s.Members) > 0 || s.Label != ""
	})
	if len(sources) == 0 || hasOthers {
		return
	}
	// it may be several files in one
	hasSeveralPorts := len(lists.Filter(sources, func(s *rawSource) bool { return s.Port != "" })) > 1
	lines := configcheck.FileLines(f.file.Name, string(f.text.bytes))
	if lines == nil || hasSeveralPorts && filepath.Ext(f.file.Name) != ".conf" {
		return
	}
	c := configcheck.Config{IsSentinel: configcheck.HasSentinelLines(lines), MayBeUnused: hasSeveralPorts, Lines: lines}
	f.in.wholeConfigs = append(f.in.wholeConfigs, wholeConfig{c.Masked(), sources, f.text.wasCROnly})
	for _, s := range sources {
		s.IsWholeConfig = true
	}
}

// findRefusedLines asks the parser about each file. It needs the nodes' versions, so it runs after the reducer.
func (in *Reader) findRefusedLines() (all []state.RefusedLine) {
	for _, c := range in.wholeConfigs {
		s := c.sources[0]
		if s.Node == nil || s.Node.IsRetired { // a dropped example has no node
			continue
		}
		if c.wasCROnly {
			all = append(all, crOnlyRefusal(s))
		}
		c.Version = s.Node.Version
		for _, e := range c.Refusals(in.Checker) {
			bad := c.Describe(e)
			q := rawLine{s.File, e.Line, bad.String()}
			if bad.Value == "" {
				q.Text += " …"
			}
			all = append(all, state.RefusedLine{
				Text: bad.Text(s.Node.String(), ""), IsCertain: bad.IsCertain, Node: s.Node, Quote: q.quoted(),
			})
		}
	}
	return all
}

// crOnlyRefusal says that a server takes no settings from a file with CR-only line ends. That isn't certain for the
// server's own file, since this copy may have been converted on its way.
func crOnlyRefusal(s *rawSource) state.RefusedLine {
	q := rawLine{s.File, 1, "… (CR)"}.quoted()
	return state.RefusedLine{Node: s.Node, Quote: q, IsOfLineEnds: true, Text: say.Textf(
		"%s ends its lines in CR alone. Redis reads such a file as one line, so it refuses the file or ignores its "+
			"settings. If the server's own copy is the same, save it with LF line ends.",
		"%s 的各行只以 CR 结尾。Redis 会把这样的文件读成一行，因此会拒绝该文件或忽略其中的设置。"+
			"如果服务器上的文件也是这样，请改用 LF 换行保存。", s.File)}
}
