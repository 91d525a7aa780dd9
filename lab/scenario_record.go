package lab

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/say"
)

// typedLineLog records the lines that were typed at a lab and its nodes.
type typedLineLog struct {
	mu           sync.Mutex
	labStartedAt time.Time // the start of the lab
	lines        []TypedLine
	faultCount   int // how many of lines are faults

	refusals []Refusal   // by nodes, while scenarios played
	idle     []TypedLine // those of lines that scenarios have sent as faults, but that changed nothing
}

// Record adds a command that somebody sent to a node to [Lab.Scenario]. Do and Exec record their commands themselves.
// In commands that name other nodes, placeholders take the place of ports and IDs.
func (l *Lab) Record(node, line string) {
	if node != "" && namesNodesPattern.MatchString(line) {
		line = l.Shell().WithPlaceholders(line)
	}
	l.typedLines.add(l.Clock(), node, line)
}

var namesNodesPattern = regexp.MustCompile(`(?i)^(replicaof|slaveof|failover|migrate|cluster|sentinel) `)

// add records a line now. For the function that it returns, see finish.
func (t *typedLineLog) add(c clock.Clock, node, line string) func(ctx context.Context, text string, failed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	typed := TypedLine{c.Now().Sub(t.labStartedAt), node, line}
	t.lines = append(t.lines, typed)
	t.faultCount += countFaults(typed)
	return func(ctx context.Context, text string, failed bool) { t.finish(ctx, typed, text, failed) }
}

// backgroundMark ends a line for the lab that a scenario doesn't wait for.
const backgroundMark = " &"

// movesSlotsPattern matches the lines that take long and leave a part of their work behind when a fault ends them.
var movesSlotsPattern = regexp.MustCompile(`^reshard |^remove-node |redis-cli .*--cluster `)

// interruptedMove is the error of a command that has begun to move slots, and that a fault has stopped.
type interruptedMove struct{ error }

func (e interruptedMove) Unwrap() error { return e.error }

// interruptedKey marks the context of a command that has ended with an interruptedMove.
type interruptedKey struct{}

// finish gives the record of a command that has ended its final text. It removes a command without a text, and one that failed, since a
// scenario would fail there. But a move that a fault has interrupted stays, as does one during which a person did
// something else. Both are played in the background.
func (t *typedLineLog) finish(ctx context.Context, typed TypedLine, text string, failed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, line := range slices.Backward(t.lines) {
		if line != typed {
			continue
		}
		t.faultCount -= countFaults(line)
		overlaps := i < len(t.lines)-1 && ctx.Value(terminalKey{}) != nil && !strings.HasPrefix(text, "remove-node ")
		switch {
		case (overlaps || ctx.Value(interruptedKey{}) != nil) && movesSlotsPattern.MatchString(text):
			t.lines[i].Line = strings.TrimSuffix(text, backgroundMark) + backgroundMark
		case failed || text == "":
			t.lines = slices.Delete(t.lines, i, i+1)
			return
		default:
			t.lines[i].Line = text
		}
		t.faultCount += countFaults(t.lines[i])
		return
	}
}

func countFaults(lines ...TypedLine) int { return len(lists.Filter(lines, TypedLine.IsFault)) }

// TypedFaults returns how many lines of [Lab.Scenario] are faults, without copying those lines.
func (l *Lab) TypedFaults() int {
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	return l.typedLines.faultCount
}

// Scenario returns what was done to the lab up to now. If the topology came from ParseTopology, the scenario has a Name and can be played
// again.
func (l *Lab) Scenario() Scenario {
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	return Scenario{
		Name: l.roster.Text(), Lines: append([]TypedLine(nil), l.typedLines.lines...),
		End: l.Clock().Now().Sub(l.typedLines.labStartedAt),
	}
}

// redisCommandsOf returns the Redis commands of a line, by connection.
func redisCommandsOf(t TypedLine) [][]string {
	if t.Node == "" {
		return program.Commands(t.Line)
	}
	return [][]string{{t.Line}}
}

func (t *typedLineLog) refused() []Refusal {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.refusals)
}

func (t *typedLineLog) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.lines)
}

// markIdle records that the Redis commands for a node, from the line with the index first on, have changed nothing.
func (t *typedLineLog) markIdle(first int, node string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, line := range t.lines[min(first, len(t.lines)):] {
		if line.Node == node && len(redisCommandsOf(line)) > 0 {
			t.idle = append(t.idle, line)
		}
	}
}

func (t *typedLineLog) hasIdle() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.idle) > 0
}

// faults returns the faults that have struck, and the commands that have changed nothing.
func (t *typedLineLog) faults() (struck, idle []TypedLine) {
	t.mu.Lock()
	defer t.mu.Unlock()
	unmatched := slices.Clone(t.idle) // in simulated time, a line and its idle repetition can be equal
	for _, line := range lists.Filter(t.lines, TypedLine.IsFault) {
		if i := slices.Index(unmatched, line); i >= 0 {
			idle, unmatched = append(idle, line), slices.Delete(unmatched, i, i+1)
		} else {
			struck = append(struck, line)
		}
	}
	return struck, idle
}

// isSetting reports whether the only faults of a line are commands that set options.
func (t TypedLine) isSetting() bool {
	commands := lists.Filter(slices.Concat(redisCommandsOf(t)...), fault.IsRedisCommand)
	return len(commands) > 0 && len(lists.Filter(commands, fault.IsSetting)) == len(commands)
}

// checkCommandsStruck returns an error if commands have changed nothing, and no other fault makes up for them. A setting makes up only
// for another setting, since it may just prepare the fault that has missed.
func (t *typedLineLog) checkCommandsStruck() error {
	if !t.hasIdle() { // each reset of a strict lab asks, so don't read all lines again
		return nil
	}
	struck, idle := t.faults()
	for _, line := range idle {
		if !slices.ContainsFunc(struck, func(other TypedLine) bool { return line.isSetting() || !other.isSetting() }) {
			return say.Errorf("%q changed nothing, so no fault was tried; correct that line", "%q 没有改变任何东西，因此没有测试到故障；请修改这一行",
				secret.Hide(line.text()))
		}
	}
	return nil
}

// RestartTimeline makes the present the moment from which scenarios count their times, for a program that begins long after the lab.
// Call it before a scenario plays.
func (l *Lab) RestartTimeline() { l.typedLines.restore(nil, l.Clock().Now()) }

// snapshot returns the lines, and the time from the lab's start until now.
func (t *typedLineLog) snapshot(now time.Time) ([]TypedLine, time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.lines), now.Sub(t.labStartedAt)
}

func (t *typedLineLog) restore(lines []TypedLine, labStartedAt time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines, t.faultCount, t.labStartedAt = slices.Clone(lines), countFaults(lines...), labStartedAt
}
