// Package scenario parses the text of a scenario, which lab.Scenario describes.
//
//	f, err := scenario.Parse("topology sentinel\n5s kill master\nexpect no lost writes", language)
package scenario

import (
	"slices"
	"sort"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lineends"
	"redislab/lab/base/secret"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/node/resp"
)

// Language knows the topologies and the commands of a lab.
type Language interface {
	Nodes(topology string) ([]backend.NodeSpec, error)
	CheckCommand(line string) error
	// NewNode returns the node that a line starts, so that later expectations may name it.
	NewNode(line string, earlier []backend.NodeSpec) (backend.NodeSpec, bool)
}

// File is a parsed scenario.
type File struct {
	Topology string
	Lines    []Line
	Numbers  []int // where each of Lines stood in the text
	End      time.Duration
	Expect   []string // the expect lines without a time

	language Language
	nodes    []backend.NodeSpec
}

// Line is a line with a time, for a node or, if Node is "", for the lab.
type Line struct {
	At         time.Duration
	Node, Line string
}

// Parse parses a scenario. Its error names the line that is wrong, and has no passwords.
func Parse(text string, language Language) (f File, err error) {
	if err := textfile.CheckSize(int64(len(text)), textfile.MaxLogSize); err != nil {
		return f, say.Errorf("scenario: %w", "场景：%w", err)
	}
	decoded, encodingErr := textfile.Decode([]byte(text))
	if encodingErr == nil {
		return parse(decoded, language)
	}
	// Comments and Redis values can hold any bytes, so a file in GBK or Latin-1 may still be a valid scenario.
	withLF, _ := lineends.ToLF(text)
	f, err = parse(withLF, language)
	if err != nil && !topology.IsTooLarge(err) {
		return f, say.Errorf("scenario, %w", "场景%w", encodingErr)
	}
	return f, err
}

func parse(text string, language Language) (f File, err error) {
	f.language = language
	lines := strings.Split(text, "\n")
	start, err := f.parseTopologyLines(lines)
	if err != nil {
		return f, withoutPasswords(err, lines, start)
	}
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if first, _ := textfile.CutWord(line); i < start || first == "" || first[0] == '#' {
			continue
		}
		if err := f.parseLine(line); err != nil {
			return f, withoutPasswords(say.Errorf("scenario, line %d: %w", "场景第 %d 行：%w", i+1, err), lines, i)
		}
		if len(f.Numbers) < len(f.Lines) {
			f.Numbers = append(f.Numbers, i+1)
		}
	}
	return f, nil
}

// withoutPasswords hides passwords in an error that quotes no line after lines[last]. The search for them takes a
// second for each megabyte, so it skips most of what follows that line in a huge file.
func withoutPasswords(err error, lines []string, last int) error {
	const lookAhead = 5000        // lines
	if topology.IsTooLarge(err) { // it quotes nothing
		return err
	}
	return secret.HideError(err, strings.Join(lines[:min(len(lines), last+lookAhead)], "\n"))
}

// parseTopologyLines takes the topology's line and the node lines from the start of a scenario, and returns the index of the next line.
// With an error, that is how far it has read.
func (f *File) parseTopologyLines(lines []string) (next int, err error) {
	var own []string
	var numbers []int
	var size topology.SizeLimit
	for ; next < len(lines); next++ {
		line := strings.TrimSpace(lines[next])
		first, rest := textfile.CutWord(line)
		switch {
		case first == "" || first[0] == '#':
			continue
		case first == "node", first == "nodes" && own == nil:
			rest = first + " " + textfile.Command(rest)
		case first == "topology" && own == nil:
			rest = textfile.Command(rest)
		case own == nil: // only the first word, since the file may be a redis.conf with a password
			return next, say.Errorf("scenario, line %d: expected \"topology NAME\", found %q",
				"场景第 %d 行：应为 \"topology NAME\"，实际是 %q", next+1, first)
		default:
			return next, f.setTopology(own, numbers)
		}
		own, numbers = append(own, textfile.CutComment(strings.TrimSpace(rest))), append(numbers, next+1)
		if err := size.Add(own[len(own)-1]); err != nil {
			return next, say.Errorf("scenario, line %d: %w", "场景第 %d 行：%w", next+1, err)
		}
	}
	if own == nil {
		return next, say.Errorf("scenario: it does not begin with \"topology NAME\"",
			"场景的第一行应为 \"topology NAME\"")
	}
	return next, f.setTopology(own, numbers)
}

// setTopology sets Topology. Its error names the first line from which on the topology has its mistake.
func (f *File) setTopology(lines []string, numbers []int) (err error) {
	f.Topology = strings.Join(topology.Lines(strings.Join(lines, "\n")), "\n")
	f.nodes, err = f.language.Nodes(f.Topology)
	if err == nil {
		return nil
	}
	i := sort.Search(len(lines)-1, func(i int) bool {
		_, early := f.language.Nodes(strings.Join(lines[:i+1], "\n"))
		return early != nil && early.Error() == err.Error()
	})
	return say.Errorf("scenario, line %d: %w", "场景第 %d 行：%w", numbers[i], err)
}

func (f *File) parseLine(line string) error {
	first, rest := textfile.CutWord(line)
	if first == "nodes" {
		return say.Errorf("this line takes the place of the topology line: remove one of them", "这一行用来代替 topology 行：请删去其中一行")
	}
	if first == "node" {
		return say.Errorf("lines about nodes belong right after the topology", "描述节点的行要紧跟在 topology 之后")
	}
	plain := unescapeLabLine(textfile.CutComment(strings.TrimSpace(textfile.Plain(rest)))) // for the lab's own lines
	if first == "expect" {
		f.Expect = append(f.Expect, "expect "+plain)
		return f.validateExpectation("expect " + plain)
	}
	at, err := time.ParseDuration(first)
	if err != nil || at < 0 {
		return say.Errorf("%q is not a time like 500ms or 2m", "%q 不是时间；例如 500ms 或 2m", first)
	}
	if last := len(f.Lines) - 1; f.End > 0 || last >= 0 && at < f.Lines[last].At {
		return say.Errorf("%s is out of order: lines go by time, and nothing follows the end",
			"%s 的位置不对：各行要按时间排列，end 之后不能再有内容", first)
	}
	if plain == "end" {
		f.End = at
		return nil
	}
	typed := Line{At: at, Line: plain}
	node, line := textfile.CutWord(rest)
	if line = textfile.CutDataComment(textfile.Command(line)); line != "" && strings.HasPrefix(node, "@") {
		typed.Node, typed.Line = node[1:], line
	} else if cmdline.Is(plain) { // it may have data
		typed.Line = strings.TrimSpace(rest)
	}
	f.Lines = append(f.Lines, typed)
	switch _, balanced := resp.SplitArgs(typed.Line); {
	case typed.Node == "" && expect.Is(typed.Line):
		return f.validateExpectation(typed.Line)
	case typed.Node == "":
		if s, ok := f.language.NewNode(typed.Line, f.nodes); ok {
			f.nodes = append(f.nodes, s)
		}
		return f.language.CheckCommand(typed.Line)
	case !balanced:
		return say.Errorf("%q has unbalanced quotes", "%q 的引号不成对", typed.Line)
	}
	return nil
}

func (f *File) validateExpectation(line string) error {
	rule, err := expect.Parse(line)
	if err != nil || rule.Node == "" {
		return err
	}
	var ids []string
	for _, n := range f.nodes {
		if !n.Sentinel || rule.Subject != expect.Master {
			ids = append(ids, n.ID)
		}
	}
	return rule.Validate(ids, slices.ContainsFunc(f.nodes, func(n backend.NodeSpec) bool { return n.Cluster }))
}
