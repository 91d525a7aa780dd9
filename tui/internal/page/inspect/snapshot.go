package inspect

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/confline"
	"redislab/tui/internal/ui/i18n"
)

// Snapshot is the content of a tab at one moment.
type Snapshot struct {
	subject
	lines  []line
	status string
}

type line struct {
	text string
	kind lineKind
}

type lineKind int

const (
	plain lineKind = iota
	faint
	important
	explanation
	added
	removed
)

func (s subject) read(ctx context.Context, nodes []Node, lang say.Lang, notes []Note) Snapshot {
	n, shot := s.node, Snapshot{subject: s}
	var command string
	switch s.tab {
	case logTab:
		namesIn := func(text string) string { return namesOfLab(text, nodes) }
		shot.lines, command = explainLog(n.Logs(), namesIn, lang, notes...), "tail -f "+pathInLab(n, n.LogFile())
	case configTab:
		text, _ := os.ReadFile(n.ConfigFile()) // a missing file shows as empty
		shot.lines, command = markRewrites(n.SavedConfig(), string(text)), "cat "+n.ID()+"/"+filepath.Base(n.ConfigFile())
	case infoTab:
		shot.lines, command = readInfo(ctx, n, lang), fmt.Sprintf("redis-cli -h %s -p %d INFO", n.Host(), n.Port())
	case filesTab:
		shot.lines, command = listFiles(n.Dir()), "ls -lR "+n.ID()
	}
	shot.status = fmt.Sprintf(i18n.InspectAtWorkFmt.In(lang), command)
	if slices.ContainsFunc(shot.lines, func(l line) bool { return l.kind == added || l.kind == removed }) {
		shot.status = i18n.InspectRewritten.In(lang)
	}
	if len(shot.lines) == 0 {
		shot.lines = []line{{i18n.InspectEmpty.In(lang), faint}}
	}
	return shot
}

// pathInLab returns a path as seen from the folder that holds the folders of all nodes.
func pathInLab(n Node, path string) string {
	inNode, _ := filepath.Rel(n.Dir(), path) // both are in the lab's folder
	return filepath.ToSlash(filepath.Join(n.ID(), inNode))
}

func splitLines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}

// markRewrites returns the lines of a configuration file, and then those that it has lost since it was saved. Other quotes are no change.
func markRewrites(saved, now string) (lines []line) {
	canonical := func(text string) string {
		split := confline.Parse(text)
		return cmp.Or(split.String(), split.Text) // a comment has no words
	}
	inSaved, inNow := map[string]bool{}, map[string]bool{}
	for _, text := range splitLines(saved) {
		inSaved[canonical(text)] = true
	}
	for _, text := range splitLines(now) {
		inNow[canonical(text)] = true
		switch {
		case strings.HasPrefix(text, "#"):
			lines = append(lines, line{"  " + text, faint})
		case inSaved[canonical(text)]:
			lines = append(lines, line{"  " + text, plain})
		default:
			lines = append(lines, line{"+ " + text, added})
		}
	}
	for _, text := range splitLines(saved) {
		if !inNow[canonical(text)] {
			lines = append(lines, line{"- " + text, removed})
		}
	}
	return lines
}

func readInfo(ctx context.Context, n Node, lang say.Lang) []line {
	noReply := func(why string) []line { return []line{{fmt.Sprintf(i18n.InspectNoInfoFmt.In(lang), why), faint}} }
	if state := n.State(); state != view.StateUp {
		return noReply(i18n.NodeStateNames[state].In(lang))
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	replies, err := n.Probe(ctx, []string{"INFO"})
	if err != nil {
		return noReply(say.In(lang, err))
	}
	return infoLines(replies[0].Text)
}

// infoLines returns INFO with the sections about high availability first.
func infoLines(info string) (lines []line) {
	for section := range strings.SplitSeq(strings.ReplaceAll(info, "\r", ""), "\n\n") {
		at := len(lines)
		if strings.HasPrefix(section, "# Replication") || strings.HasPrefix(section, "# Sentinel") {
			at = 0
		}
		kind := important
		for i, text := range append(splitLines(section), "") {
			lines, kind = slices.Insert(lines, at+i, line{text, kind}), plain
		}
	}
	return lines
}

// listFiles lists a folder, with the text of the small files that Redis keeps for itself.
func listFiles(dir string) (lines []line) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		info, err := entry.Info()
		if err != nil { // temporary files come and go
			return nil
		}
		lines = append(lines, line{fmt.Sprintf("%10d B  %s  %s", info.Size(), info.ModTime().Format(time.TimeOnly), name), important})
		if isNodesFile, _ := filepath.Match("nodes*.conf", name); isNodesFile || filepath.Ext(name) == ".manifest" {
			for _, text := range textfile.Tail(filepath.Join(dir, name), 300) {
				lines = append(lines, line{"    " + text, faint})
			}
		}
		return nil
	})
	return lines
}
