package lab

import (
	"context"
	"errors"
	"strings"

	"redislab/lab/internal/commands/program"
	"redislab/lab/say"
)

// Command is a line typed at the lab, parsed and checked: "kill master", "cut node-1 node-2". A node is named by its ID, or as "master",
// which means the node that is master when the command runs.
type Command struct {
	run      commandFunc
	readOnly bool // Exec leaves it out of the Scenario
}

// commandFunc runs a command and returns its answer.
type commandFunc func(ctx context.Context, l *Lab) (string, error)

// commandReplyingOK returns the function of a command whose only answer is "OK".
func commandReplyingOK(f func(ctx context.Context, l *Lab) error) commandFunc {
	return func(ctx context.Context, l *Lab) (string, error) { return "OK", f(ctx, l) }
}

// commandParser parses the words after a command's name.
type commandParser func(args []string) (commandFunc, error)

// ParseCommand parses a line. Its error lists the commands that exist, or shows the usage of the one that was meant.
func ParseCommand(line string) (Command, error) {
	if IsProgramLine(line) {
		return parsePrograms(line)
	}
	words := strings.Fields(strings.TrimSuffix(line, backgroundMark))
	if len(words) == 0 {
		return Command{}, say.Errorf("empty line; try %s", "空行；可用的命令：%s", strings.Join(Usage(), ", "))
	}
	spec, args := LookupCommand(line)
	switch {
	case spec.Name == "":
		return Command{}, unknownNameError{say.Errorf("unknown lab command %q; try %s", "未知的 @lab 命令 %q；可用的命令：%s",
			words[0], strings.Join(commandNames(), ", "))}
	case spec.onNode != nil:
		spec.parse = perNode(spec.Name, func(ctx context.Context, n *Node) error { return spec.onNode(n, ctx) })
	case spec.parse == nil:
		run, err := parseLinkFault(words)
		return Command{run: run}, err
	}
	run, err := spec.parse(args)
	if err != nil {
		return Command{}, say.Errorf("%q: %w; usage: %s %s", "%q：%w；用法：%s %s", line, err, spec.Name, spec.Args)
	}
	return Command{run, spec.readOnly}, nil
}

// Do runs a command:
//
//	err := l.Do(ctx, "cut master node-2 replication")
func (l *Lab) Do(ctx context.Context, line string) error {
	_, err := l.exec(ctx, line)
	return l.recordRefusal(line, err)
}

// Exec is like Do, but also returns the answer: "OK" from most commands, a plan from "plan 1", the output from one of
// the [Programs]. A program that fails returns an [ExitError] as well.
//
//	out, err := l.Exec(ctx, "echo yes | redis-cli --cluster create node-1 node-2 node-3")
//
// "@NODE REDIS-COMMAND" sends a Redis command past all faults, on a connection of its own. The answer is as
// redis-cli --raw prints it, and an error reply is also returned as an error.
//
//	killed, err := l.Exec(ctx, "@master CLIENT KILL TYPE pubsub")
func (l *Lab) Exec(ctx context.Context, line string) (answer string, err error) {
	answer, err = l.exec(ctx, line)
	return answer, withoutHiddenState(ctx, l.recordRefusal(line, err))
}

func (l *Lab) exec(ctx context.Context, line string) (answer string, err error) {
	// A terminal's user has the node's prompt for these lines, with that prompt's limits.
	if strings.HasPrefix(strings.TrimSpace(line), "@") && ctx.Value(terminalKey{}) == nil {
		rest, isForLab := strings.CutPrefix(strings.TrimSpace(line), "@lab ")
		if isForLab {
			return l.exec(ctx, rest)
		}
		return l.execAtNode(ctx, rest)
	}
	if g := guardOf(ctx); g != nil {
		if err := g(strings.Fields(line)); err != nil {
			return "", err
		}
	}
	if line, err = l.Shell().ResolveKill(line); err != nil {
		return "", err
	}
	c, err := ParseCommand(line)
	if err != nil {
		return "", err
	}
	if l.answersForSlips() && IsProgramLine(line) && program.IsFault(line) {
		return l.runRecordingEffect(ctx, c, line)
	}
	if c.readOnly {
		return c.run(ctx, l)
	}
	finish := l.typedLines.add(l.Clock(), "", line)
	answer, err = c.run(ctx, l)
	if errors.As(err, new(interruptedMove)) {
		ctx = context.WithValue(ctx, interruptedKey{}, true)
	}
	finish(ctx, line, err != nil && ctx.Err() == nil)
	return answer, err
}
