package lab

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/internal/expect"
	"redislab/lab/internal/fault"
	"redislab/lab/internal/topology"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/textfile"
	"redislab/node/resp"
)

// Scenario says what is done to a lab, and when. It has a short text form, which people write and playgrounds save:
//
//	topology sentinel:3,2 down-after-milliseconds=5000
//	5s   partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3
//	7s   @node-2 CONFIG SET repl-timeout 5   # a comment
//	20s  expect master not node-1
//	20s  heal
//	40s  end
//	expect outage under 10s
//
// Lines about single nodes may follow the topology: see [ParseTopology]. Each other line has a time since the lab started and a line as it is typed at the lab. If that begins with @ and a node's ID, the rest is
// typed at this node, with the present address of node-2 in place of {host:node-2} and {port:node-2}, and its cluster ID in place of {id:node-2}.
// A move of slots that ends with & goes on while the next lines are played.
// A line that begins with expect is an [Expectation]; it needs no time. In a test:
//
//	s, err := lab.ParseScenario(text)
//	topology, err := s.Topology()
//	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
//		err := s.Play(t.Context(), l)
//		refused := l.Refusals()
//		…
//	})
type Scenario struct {
	Name  string // of the topology, as ParseTopology reads it
	Lines []TypedLine
	End   time.Duration // when it is over; 0 means after the last line

	// Expect has the expect lines without a time, which are judged after the end. Those with a time are among Lines.
	Expect []string

	// LineNumbers says where each of Lines stood in the parsed text. Without it, lines are numbered as String writes them.
	LineNumbers []int
}

// lineNumber returns the number of Lines[i] in the scenario's text.
func (s Scenario) lineNumber(i int) int {
	if len(s.LineNumbers) != len(s.Lines) {
		return i + 2 + strings.Count(s.Name, "\n") // after the topology
	}
	return s.LineNumbers[i]
}

// TypedLine is a line that was typed at a node, or at the lab if Node is "".
type TypedLine struct {
	At   time.Duration // since the lab started
	Node string
	Line string
}

// Expectation is an expect line of a scenario, in one of these forms:
//
//	expect no lost writes
//	expect at most 5 lost writes
//	expect lost writes
//	expect outage under 10s
//	expect outage over 30s
//	expect read outage under|over 2s
//	expect [no|at most 5|at least 5] [READONLY] errors
//	expect node-1 up|down
//	expect node-1 is master|replica|replica-of node-2
//	expect node-1 restarts [at most|at least] 2 times
//	expect node-1 never restarts
//	expect node-1 logs TEXT [at least 3 times]
//	expect node-1 never logs TEXT
//	expect master [not] node-2
//	expect master-of KEY [not] node-4
//
// In place of a node whose log is meant, "any" stands for all nodes together. What can't be known is not judged, and counts as unmet:
// an outage or a rolling update that isn't over, writes that only a cut-off master has, or no acknowledged write at all.
type Expectation struct {
	Line  string        // without the time
	At    time.Duration // since the lab started
	AtEnd bool          // it has no time
}

// String returns the line with its time, if it has one.
func (e Expectation) String() string {
	if e.AtEnd {
		return e.Line
	}
	return e.At.String() + " " + e.Line
}

func (e Expectation) isAbout(subject expect.Subject) bool {
	rule, err := expect.Parse(e.Line)
	return err == nil && rule.Subject == subject
}

// AboutLostWrites reports whether the expectation needs acknowledged writes to be read back.
func (e Expectation) AboutLostWrites() bool { return e.isAbout(expect.LostWrites) }

// AboutOutage reports whether the expectation is about the outages of a load, see [Lab.Load].
func (e Expectation) AboutOutage() bool { return e.isAbout(expect.Outage) }

// Expectations returns all expect lines, in the order in which they are judged.
func (s Scenario) Expectations() (all []Expectation) {
	for _, t := range s.Lines {
		if t.isExpectation() {
			all = append(all, Expectation{Line: t.Line, At: t.At})
		}
	}
	for _, line := range s.Expect {
		all = append(all, Expectation{Line: line, AtEnd: true})
	}
	return all
}

func (t TypedLine) isExpectation() bool { return t.Node == "" && expect.Is(t.Line) }

// IsFault reports whether the line disturbs the lab, unlike a repair, a wait or a command that reads or writes a key.
func (t TypedLine) IsFault() bool {
	if t.Node != "" {
		return fault.IsRedisCommand(t.Line)
	}
	if IsProgramLine(t.Line) {
		return isFaultyProgram(t.Line)
	}
	spec, args := LookupCommand(t.Line)
	isOwnUndo := len(args) > 0 && t.Line == spec.UndoFor(args[0]) // as in "dns node-1 ok"
	return !spec.harmless && !spec.readOnly && !isOwnUndo && !t.isExpectation()
}

// String returns the line as a scenario has it.
func (t TypedLine) String() string {
	return fmt.Sprintf("%-8s %s", t.At.Round(time.Millisecond), t.text())
}

func (s Scenario) validateExpectation(line string) error {
	rule, err := expect.Parse(line)
	if err != nil || rule.Node == "" {
		return err
	}
	t, err := s.Topology()
	if err != nil {
		return err
	}
	var nodes []string
	for _, n := range t.Nodes {
		if !n.Sentinel || rule.Subject != expect.Master {
			nodes = append(nodes, n.ID)
		}
	}
	return rule.Validate(nodes, t.isCluster())
}

// Topology returns the topology on which the scenario is played.
func (s Scenario) Topology() (Topology, error) { return ParseTopology(s.Name) }

// Before returns the scenario up to a moment, without the lines of that moment and later ones.
func (s Scenario) Before(at time.Duration) Scenario {
	i := slices.IndexFunc(s.Lines, func(t TypedLine) bool { return t.At >= at })
	if i < 0 {
		i = len(s.Lines)
	}
	n := min(i, len(s.LineNumbers))
	return Scenario{Name: s.Name, Lines: s.Lines[:i:i], End: at, LineNumbers: s.LineNumbers[:n:n]}
}

// ParseScenario parses a scenario. Its error names the line that is wrong. The text may have up to [textfile.MaxLogSize] bytes.
//
// Empty lines and comments are left out. A comment begins with # and may follow a line. In a Redis command it needs a space on both sides:
// see [textfile.CutDataComment].
//
// The text may be a file's bytes in any encoding that [textfile.Decode] accepts. Keywords, times and names may be full-width, with any kind
// of space between them. The arguments of Redis commands stay as written.
func ParseScenario(text string) (s Scenario, err error) {
	defer func() { err = secret.HideError(err, text) }()
	if err := textfile.CheckSize(int64(len(text)), textfile.MaxLogSize); err != nil {
		return s, say.Errorf("scenario: %w", "场景：%w", err)
	}
	decoded, encodingErr := textfile.Decode([]byte(text))
	if encodingErr == nil {
		return parseScenario(decoded)
	}
	// Comments and Redis values can hold any bytes, so a file in GBK or Latin-1 may still be a valid scenario.
	if s, err = parseScenario(text); err != nil {
		return s, say.Errorf("scenario, %w", "场景%w", encodingErr)
	}
	return s, nil
}

func parseScenario(text string) (s Scenario, err error) {
	var numbers []int
	lines := strings.Split(text, "\n")
	start, err := s.parseTopologyLines(lines)
	if err != nil {
		return s, err
	}
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if first, _ := textfile.CutWord(line); i < start || first == "" || first[0] == '#' {
			continue
		}
		if err := s.parseLine(line); err != nil {
			return s, say.Errorf("scenario, line %d: %w", "场景第 %d 行：%w", i+1, err)
		}
		if len(numbers) < len(s.Lines) {
			numbers = append(numbers, i+1)
		}
	}
	if n := len(numbers); n > 0 && numbers[n-1] != s.lineNumber(n-1) { // otherwise it equals the scenario that String was called on
		s.LineNumbers = numbers
	}
	return s, nil
}

// parseTopologyLines takes the topology's line and the node lines from the start of a scenario, and returns the index of the next line.
func (s *Scenario) parseTopologyLines(lines []string) (next int, err error) {
	var own []string
	var numbers []int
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
			return 0, say.Errorf("scenario, line %d: expected \"topology NAME\", found %q", "场景第 %d 行：应为 \"topology NAME\"，实际是 %q", next+1, first)
		default:
			return next, s.setTopology(own, numbers)
		}
		own, numbers = append(own, textfile.CutComment(strings.TrimSpace(rest))), append(numbers, next+1)
	}
	if own == nil {
		return 0, say.Errorf("scenario: it does not begin with \"topology NAME\"", "场景的第一行应为 \"topology NAME\"")
	}
	return next, s.setTopology(own, numbers)
}

// setTopology sets Name. Its error names the first line from which on the topology has its mistake.
func (s *Scenario) setTopology(lines []string, numbers []int) error {
	s.Name = strings.Join(topology.Lines(strings.Join(lines, "\n")), "\n")
	_, err := s.Topology()
	for i := 0; err != nil; i++ {
		if _, early := ParseTopology(strings.Join(lines[:i+1], "\n")); i == len(lines)-1 || early != nil && early.Error() == err.Error() {
			return say.Errorf("scenario, line %d: %w", "场景第 %d 行：%w", numbers[i], err)
		}
	}
	return nil
}

func (s *Scenario) parseLine(line string) error {
	first, rest := textfile.CutWord(line)
	if first == "nodes" {
		return say.Errorf("this line takes the place of the topology line: remove one of them", "这一行用来代替 topology 行：请删去其中一行")
	}
	if first == "node" {
		return say.Errorf("lines about nodes belong right after the topology", "描述节点的行要紧跟在 topology 之后")
	}
	plain := textfile.CutComment(strings.TrimSpace(textfile.Plain(rest))) // commands for the lab have no data
	if first == "expect" {
		s.Expect = append(s.Expect, "expect "+plain)
		return s.validateExpectation("expect " + plain)
	}
	at, err := time.ParseDuration(first)
	if err != nil || at < 0 {
		return say.Errorf("%q is not a time like 500ms or 2m", "%q 不是时间；例如 500ms 或 2m", first)
	}
	if last := len(s.Lines) - 1; s.End > 0 || last >= 0 && at < s.Lines[last].At {
		return say.Errorf("%s is out of order: lines go by time, and nothing follows the end",
			"%s 的位置不对：各行要按时间排列，end 之后不能再有内容", first)
	}
	if plain == "end" {
		s.End = at
		return nil
	}
	typed := TypedLine{At: at, Line: plain}
	node, line := textfile.CutWord(rest)
	if line = textfile.CutDataComment(textfile.Command(line)); line != "" && strings.HasPrefix(node, "@") {
		typed.Node, typed.Line = node[1:], line
	} else if IsProgramLine(plain) { // it may have data
		typed.Line = strings.TrimSpace(rest)
	}
	s.Lines = append(s.Lines, typed)
	if typed.isExpectation() {
		return s.validateExpectation(typed.Line)
	}
	return typed.validate()
}

func (t TypedLine) validate() error {
	if t.Node == "" {
		_, err := ParseCommand(t.Line)
		return err
	}
	if _, ok := resp.SplitArgs(t.Line); !ok {
		return say.Errorf("%q has unbalanced quotes", "%q 的引号不成对", t.Line)
	}
	return nil
}

// String returns the scenario as text.
func (s Scenario) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "topology %s\n", s.Name)
	for _, t := range s.Lines {
		fmt.Fprintln(&b, t)
	}
	if s.End > 0 {
		fmt.Fprintf(&b, "%-8s end\n", s.End.Round(time.Millisecond))
	}
	for _, line := range s.Expect {
		fmt.Fprintln(&b, line)
	}
	return b.String()
}

// text returns the line as a scenario has it after the time.
func (t TypedLine) text() string {
	if t.Node == "" {
		return t.Line
	}
	return "@" + t.Node + " " + textfile.QuoteMarks(t.Line)
}

// typedLineLog records the lines that were typed at a lab and its nodes.
type typedLineLog struct {
	mu           sync.Mutex
	labStartedAt time.Time // the start of the lab
	lines        []TypedLine

	refusals []Refusal // by nodes, while scenarios played
}

// Record adds a command that somebody sent to a node to [Lab.Scenario]. Do and Exec record their commands themselves.
// In commands that name other nodes, placeholders take the place of ports and IDs.
func (l *Lab) Record(node, line string) {
	if node != "" && namesNodesPattern.MatchString(line) {
		line = l.withPlaceholders(line)
	}
	l.record(node, line)
}

var namesNodesPattern = regexp.MustCompile(`(?i)^(replicaof|slaveof|failover|migrate|cluster|sentinel) `)

func (l *Lab) record(node, line string) TypedLine {
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	typed := TypedLine{l.sinceStart(), node, line}
	l.typedLines.lines = append(l.typedLines.lines, typed)
	return typed
}

// backgroundMark ends a line for the lab that a scenario doesn't wait for.
const backgroundMark = " &"

// movesSlotsPattern matches the lines that take long and leave a part of their work behind when a fault ends them.
var movesSlotsPattern = regexp.MustCompile(`^reshard |redis-cli .*--cluster `)

// finish gives the record of a command that has ended its final text. It removes a command without a text, and one that failed, since a
// scenario would fail there. But a move during which a person did something else stays, and is played in the background.
func (t *typedLineLog) finish(ctx context.Context, typed TypedLine, text string, failed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, line := range slices.Backward(t.lines) {
		switch {
		case line != typed:
			continue
		case i < len(t.lines)-1 && ctx.Value(terminalKey{}) != nil && movesSlotsPattern.MatchString(text):
			t.lines[i].Line = strings.TrimSuffix(text, backgroundMark) + backgroundMark
		case failed || text == "":
			t.lines = slices.Delete(t.lines, i, i+1)
		default:
			t.lines[i].Line = text
		}
		return
	}
}

// Scenario returns what was done to the lab up to now. If the topology came from ParseTopology, the scenario has a Name and can be played
// again.
func (l *Lab) Scenario() Scenario {
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	return Scenario{Name: l.topology.Text, Lines: append([]TypedLine(nil), l.typedLines.lines...), End: l.Clock().Now().Sub(l.typedLines.labStartedAt)}
}
