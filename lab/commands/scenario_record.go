package commands

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/part/journal"
)

// Record adds a command that somebody sent to a node to Lab.Scenario. Do and Exec record their commands themselves.
// In commands that name other nodes, placeholders take the place of ports and IDs.
func (p *Part) Record(node, line string) {
	if node != "" && namesNodesPattern.MatchString(line) {
		line = p.Shell().WithPlaceholders(line)
	}
	p.fleet.Journal.Add(node, line)
}

var namesNodesPattern = regexp.MustCompile(`(?i)^(replicaof|slaveof|failover|migrate|cluster|sentinel) `)

// TypedFaults returns how many lines of [Part.Scenario] are faults, without copying those lines.
func (p *Part) TypedFaults() int { return p.fleet.Journal.FaultCount() }

// IsFault is [TypedLine.IsFault] for the journal.
func IsFault(line journal.Line) bool { return TypedLine(line).IsFault() }

// Scenario returns what was done to the lab up to now.
func (p *Part) Scenario() Scenario {
	s := Scenario{Name: p.fleet.Roster.Text(), End: p.fleet.Clock().Now().Sub(p.fleet.Journal.StartedAt())}
	for _, line := range p.fleet.Journal.Lines() {
		s.Lines = append(s.Lines, TypedLine(line))
	}
	return s
}

// RestartTimeline makes the present the moment from which scenarios count their times, for a program that begins long after the lab.
// Call it before a scenario plays.
func (p *Part) RestartTimeline() { p.fleet.Journal.Restart() }

// movesSlotsPattern matches the lines that take long and leave a part of their work behind when a fault ends them.
var movesSlotsPattern = regexp.MustCompile(`^reshard |^remove-node |redis-cli .*--cluster `)

// lineEnding says how a command has ended.
type lineEnding struct {
	text           string // as a scenario should have it; "" for not at all
	hasFailed      bool
	wasInterrupted bool // by a fault, after it had begun to move slots
}

// finishLine gives a command that has ended its final text in the journal. It removes one that failed, since a scenario
// would fail there. But a move that a fault has interrupted stays, as does one during which a person did something
// else. Both are played in the background.
func (p *Part) finishLine(ctx context.Context, typed journal.Line, end lineEnding) {
	p.fleet.Journal.Revise(typed, func(isLast bool) string {
		overlaps := !isLast && isAtTerminal(ctx) && !strings.HasPrefix(end.text, "remove-node ")
		switch {
		case (overlaps || end.wasInterrupted) && movesSlotsPattern.MatchString(end.text):
			return strings.TrimSuffix(end.text, backgroundMark) + backgroundMark
		case end.hasFailed:
			return ""
		}
		return end.text
	})
}

// RefusedLines is like [Part.Refusals], but doesn't count as having noticed them.
func (p *Part) RefusedLines() []Refusal {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.refusals)
}

// ForgetLines keeps a test's lines out of the next one's verdict, and starts the scenarios' time again.
func (p *Part) ForgetLines() {
	p.RestartTimeline()
	p.fleet.Journal.ForgetIdle()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refusals = nil
}
