package commands

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/commands/scenario"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
)

// Scenario says what is done to a lab, and when.
type Scenario struct {
	Name  string // of the topology, as ParseTopology reads it
	Lines []TypedLine
	End   time.Duration // when it is over; 0 means after the last line

	// Expect has the expect lines without a time, which are judged after the end. Those with a time are among Lines.
	Expect []string

	// LineNumbers says where each of Lines stood in the parsed text. Without it, lines are numbered as String writes them.
	LineNumbers []int

	// IsFromSearch says that the text begins with [SearchHeader]. A search draws its faults, so some may meet nothing.
	IsFromSearch bool
}

// SearchHeader begins the first line of a scenario that a search has written.
const SearchHeader = "# Found by a search"

// lineNumber returns the number of Lines[i] in the scenario's text.
func (s Scenario) lineNumber(i int) int {
	if len(s.LineNumbers) != len(s.Lines) {
		return i + 2 + strings.Count(s.Name, "\n") // after the topology
	}
	return s.LineNumbers[i]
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
// an outage or a rolling update that isn't over, writes that only a cut-off master has, no write at risk, or a line that loglevel hides.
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

// IsFault reports whether the line disturbs the lab, unlike a repair, a wait or a command that reads or writes a key.
func (t TypedLine) IsFault() bool {
	if t.Node != "" {
		return fault.IsRedisCommand(t.Line)
	}
	if IsProgramLine(t.Line) {
		return program.IsFault(t.Line)
	}
	spec, args := Lookup(t.Line)
	isOwnUndo := len(args) > 0 && t.Line == spec.UndoFor(args[0]) // as in "dns node-1 ok"
	return !spec.Harmless && !spec.ReadOnly && !isOwnUndo && !t.isExpectation()
}

// Before returns the scenario up to a moment, without the lines of that moment and later ones.
func (s Scenario) Before(at time.Duration) Scenario {
	i := slices.IndexFunc(s.Lines, func(t TypedLine) bool { return t.At >= at })
	if i < 0 {
		i = len(s.Lines)
	}
	n := min(i, len(s.LineNumbers))
	return Scenario{Name: s.Name, Lines: s.Lines[:i:i], End: at, LineNumbers: s.LineNumbers[:n:n],
		IsFromSearch: s.IsFromSearch}
}

// ParseScenario parses a scenario.
func ParseScenario(text string) (Scenario, error) {
	f, err := scenario.Parse(text, scenarioLanguage{})
	s := Scenario{Name: f.Topology, End: f.End, Expect: f.Expect, IsFromSearch: strings.Contains(text, SearchHeader)}
	s.Lines = lists.Map(f.Lines, func(line scenario.Line) TypedLine { return TypedLine(line) })
	if n := len(f.Numbers); n > 0 && f.Numbers[n-1] != s.lineNumber(n-1) { // otherwise it equals the scenario that String was called on
		s.LineNumbers = f.Numbers
	}
	return s, err
}

// scenarioLanguage implements [scenario.Language].
type scenarioLanguage struct{}

func (scenarioLanguage) Nodes(text string) ([]backend.NodeSpec, error) {
	t, err := topology.Parse(text)
	return t.Nodes, err
}

func (scenarioLanguage) CheckCommand(line string) error {
	_, err := Parse(line)
	return err
}

func (scenarioLanguage) NewNode(line string, earlier []backend.NodeSpec) (backend.NodeSpec, bool) {
	spec, args := Lookup(line)
	r, err := parseNewNodeRequest(args)
	if spec.Name != "new-node" || err != nil {
		return backend.NodeSpec{}, false
	}
	next := topology.NextID(r.Role, lists.Map(earlier, func(s backend.NodeSpec) string { return s.ID }))
	return backend.NodeSpec{ID: cmp.Or(r.ID, next), Sentinel: r.Role == view.SentinelRole}, true
}

// String returns the scenario as text. Control bytes and invalid UTF-8 become escapes that play as the same bytes.
func (s Scenario) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "topology %s\n", scenario.EscapeTopology(s.Name))
	for _, t := range s.Lines {
		fmt.Fprintln(&b, t)
	}
	if s.End > 0 {
		fmt.Fprintf(&b, "%-8s end\n", s.End.Round(time.Millisecond))
	}
	for _, line := range s.Expect {
		fmt.Fprintln(&b, scenario.EscapeLabLine(line))
	}
	return b.String()
}
