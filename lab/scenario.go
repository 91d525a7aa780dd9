package lab

import (
	"context"
	"time"

	"redislab/lab/commands"
	"redislab/lab/internal/runtime/caller"
)

// Do runs a command:
//
//	err := l.Do(ctx, "cut master node-2 replication")
func (l *Lab) Do(ctx context.Context, line string) error {
	return l.parts.Commands.Do(caller.Enter(ctx), line)
}

// Exec is like Do, but also returns the answer: "OK" from most commands, a plan from "plan 1", the output from one of
// the [commands.Programs]. A program that fails returns an [commands.ExitError] as well.
//
//	out, err := l.Exec(ctx, "echo yes | redis-cli --cluster create node-1 node-2 node-3")
//
// "@NODE REDIS-COMMAND" sends a Redis command past all faults, on a connection of its own. The answer is as
// redis-cli --raw prints it, and an error reply is also returned as an error.
//
//	killed, err := l.Exec(ctx, "@master CLIENT KILL TYPE pubsub")
func (l *Lab) Exec(ctx context.Context, line string) (answer string, err error) {
	return l.parts.Commands.Exec(caller.Enter(ctx), line)
}

// Usage lists the commands with their arguments.
func Usage() []string { return commands.Usage() }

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
// Lines about single nodes may follow the topology: see [ParseTopology]. Each other line has a time since the lab
// started and a line as it is typed at the lab. If that begins with @ and a node's ID, the rest is typed at this node,
// with the present address of node-2 in place of {host:node-2} and {port:node-2}, and its cluster ID in place of
// {id:node-2}. A move of slots that ends with & goes on while the next lines are played. A line that begins with expect
// is an [commands.Expectation]; it needs no time. In a test:
//
//	s, err := lab.ParseScenario(text)
//	topology, err := s.Topology()
//	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
//		err := s.Play(t.Context(), l)
//		refused := l.Refusals()
//		…
//	})
type Scenario commands.Scenario

// ParseScenario parses a scenario. Its error names the line that is wrong. The text may have up to
// [textfile.MaxLogSize] bytes.
//
// Empty lines and comments are left out. A comment begins with # and may follow a line. In a Redis command it needs a
// space on both sides: see [textfile.CutDataComment].
//
// The text may be a file's bytes in any encoding that [textfile.Decode] accepts. Keywords, times and names may be
// full-width, with any kind of space between them. The arguments of Redis commands stay as written.
func ParseScenario(text string) (Scenario, error) {
	s, err := commands.ParseScenario(text)
	return Scenario(s), err
}

// Scenario returns what was done to the lab up to now. If the topology came from ParseTopology, the scenario has a Name
// and can be played again.
func (l *Lab) Scenario() Scenario { return Scenario(l.parts.Commands.Scenario()) }

// Topology returns the topology on which the scenario is played.
func (s Scenario) Topology() (Topology, error) { return ParseTopology(s.Name) }

// String returns the scenario as text. Control bytes and invalid UTF-8 become escapes that play as the same bytes.
func (s Scenario) String() string { return commands.Scenario(s).String() }

// Before returns the scenario up to a moment, without the lines of that moment and later ones.
func (s Scenario) Before(at time.Duration) Scenario { return Scenario(commands.Scenario(s).Before(at)) }

// Expectations returns all expect lines, in the order in which they are judged.
func (s Scenario) Expectations() []commands.Expectation { return commands.Scenario(s).Expectations() }

// Play types the lines at their times. It returns at the end, or at the first error of the lab. A fault that is late
// postpones the lines after it, so that it lasts as long as written.
//
// An error from a node doesn't stop it: the node may have been killed on purpose. [Lab.Refusals], the lab's events and
// the log of its test have each such line. If a line is malformed, Play returns [commands.ErrMalformed] at the end.
//
// An unmet [commands.Expectation] doesn't stop it either: Play returns [commands.ErrUnmet] at the end, with each such
// line and what was seen. Expectations without a time are judged [commands.ScenarioSettleTime] after the end. If an
// expectation is about writes and the lab has no load of writes, Play starts one.
func (s Scenario) Play(ctx context.Context, l *Lab) error {
	return commands.Scenario(s).Play(caller.Enter(ctx), l.parts.Commands)
}

// Refusals returns the lines that nodes have refused while scenarios played, in order.
// A [Strict] test that calls it has noticed them.
func (l *Lab) Refusals() []commands.Refusal { return l.parts.Commands.Refusals() }
