package fault

import (
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
)

// Spec describes a fault or another command. The parser, scenarios, the help, the faults menu, the search, saved tests
// and the manual all read it.
type Spec struct {
	Name, Args string
	Help       say.Text
	Example    Example
	Undo       string // the line that ends the fault, with NODE for its node; "" for none

	// Meets is what the fault or repair must meet to have struck. It is "" for a change of state.
	Meets   faultlog.Subject
	Needs   backend.Capability                                        // of the backend; "" for nothing
	NeedsOn func(b backend.Backend, args []string) backend.Capability // overrides Needs

	Method   string   // the call of a lab.Node's method that does the same; "" if there is none
	Events   []string // it leaves one of these; nil if a learner can do without the command
	EndsNode bool     // the node is down afterwards
	Chancy   bool     // replies after it differ from run to run
	Menu     Menu     // optional, as is Search; see fault.go
	Search   Search

	IsRule    bool // the whole line is a rule of package rule
	Harmless  bool // it is not a fault
	ReadOnly  bool // it is harmless, and no scenario records it
	SkipsDead bool // it leaves out dead nodes in a zone or on a host, and one that its orchestrator may have taken down
}

// Example is one use of a command. The manual prints its line, and the menu takes from it what it doesn't ask for.
// Tests play it, and check that its effect survives a rewind and a checkpoint, and ends with its undo or a reset.
//
// Fields with several lines separate them by "; ".
type Example struct {
	Topology string // "" for a single node
	Setup    string // the lines before it
	Args     string // the words after the command's name, beginning with node-1 if it takes any node

	// A fault has either or both. Probe is a Redis command to which node-1 then gives another reply, such as
	// "CONFIG GET maxmemory". Changes names something else that observeLab looks at, in the tests of package moments.
	Probe, Changes string

	// These are for a command with Meets. Then has the lines after the example that give it something to meet.
	// Miss has lines in which the command meets nothing, and MissOn their topology if that is another one.
	Then, Miss, MissOn string
}

// Usage returns the command's name and arguments.
func (s Spec) Usage() string { return strings.TrimSpace(s.Name + " " + s.Args) }

// ExampleLine returns the example as it is typed.
func (s Spec) ExampleLine() string { return strings.TrimSpace(s.Name + " " + s.Example.Args) }

// UndoFor returns the line that ends the fault on a node, or "". For a link, it takes the first end; the other end is
// that of the line that was looked up, or else "*". The record of faults has the undo for the ends that a role stood
// for.
func (s Spec) UndoFor(node string) string { return strings.ReplaceAll(s.Undo, "NODE", node) }
