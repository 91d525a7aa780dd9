package journal

import (
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/commands/scenario"
	"redislab/lab/internal/faults/fault"
)

// Line is a line that was typed at a node, or at the lab if Node is "".
type Line struct {
	At   time.Duration // since the lab started
	Node string
	Line string
}

// Text returns the line as a scenario has it after the time.
func (l Line) Text() string {
	if l.Node == "" {
		return scenario.EscapeLabLine(l.Line)
	}
	return "@" + l.Node + " " + textfile.QuoteMarks(scenario.EscapeWords(l.Line))
}

// RedisCommands returns the Redis commands of the line, by connection.
func (l Line) RedisCommands() [][]string {
	if l.Node == "" {
		return program.Commands(l.Line)
	}
	return [][]string{{l.Line}}
}

// IsSetting reports whether the only faults of the line are commands that set options.
func (l Line) IsSetting() bool {
	commands := lists.Filter(slices.Concat(l.RedisCommands()...), fault.IsRedisCommand)
	return len(commands) > 0 && len(lists.Filter(commands, fault.IsSetting)) == len(commands)
}
