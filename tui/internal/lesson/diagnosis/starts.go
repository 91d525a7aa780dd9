package diagnosis

import (
	"cmp"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

// refusedFiles returns a cause for each node that is down and whose file has a line that a server refuses. Such an
// error comes before the log is opened, so no log shows it.
func (k *look) refusedFiles() (causes []Cause) {
	checker, canCheck := k.lab.Backend().(backend.ConfigChecker)
	if !canCheck {
		return nil
	}
	host := evidence.Host{IsFolder: func(string) bool { return true },
		Parse: func(f *evidence.ConfigFile) (int, string) { return refusedLine(checker, f) }}
	for _, n := range k.view.Nodes {
		node := k.lab.Node(n.ID)
		if !n.Ended() || node == nil {
			continue
		}
		file := configOf(node)
		if file == nil {
			continue
		}
		name := n.ID + "/" + filepath.Base(file.Path)
		if f, ok := host.CheckStart(file, name); ok && f.Kind == kinds.BadConfig {
			c := Cause{Kind: kinds.BadConfig, Nodes: []string{n.ID}, Summary: say.Text(f.Text)}
			causes = append(causes, c)
		}
	}
	return causes
}

// refusedLine returns 0 if a server of any version takes the file.
func refusedLine(checker backend.ConfigChecker, f *evidence.ConfigFile) (line int, reason string) {
	for _, v := range version.Spoken() {
		first := cmp.Or(checker.CheckConfig(v, f.IsSentinel, f.Lines)...)
		if first.Line == 0 {
			return 0, ""
		}
		if first.Line > line { // an older version may stop at a directive that the node knows
			line, reason = first.Line, first.Reason
		}
	}
	return line, reason
}
