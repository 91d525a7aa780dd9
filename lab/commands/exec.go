package commands

import (
	"context"
	"errors"
	"strings"

	"redislab/lab/callopt"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
)

// Do runs a command.
func (p *Part) Do(ctx context.Context, line string) error {
	_, err := p.run(caller.Nested(ctx), line)
	return p.audit.RecordRefusal(ctx, line, err)
}

// Exec is like Do, but also returns the answer.
func (p *Part) Exec(ctx context.Context, line string) (answer string, err error) {
	answer, err = p.run(caller.Nested(ctx), line)
	return answer, withoutHiddenState(ctx, p.audit.RecordRefusal(ctx, line, err))
}

func (p *Part) run(ctx context.Context, line string) (answer string, err error) {
	// A terminal's user has the node's prompt for these lines, with that prompt's limits.
	if strings.HasPrefix(strings.TrimSpace(line), "@") && !isAtTerminal(ctx) {
		rest, isForLab := strings.CutPrefix(strings.TrimSpace(line), "@lab ")
		if isForLab {
			return p.run(ctx, rest)
		}
		return p.execAtNode(ctx, rest)
	}
	if g := callopt.GuardOf(ctx); g != nil {
		if err := g(strings.Fields(line)); err != nil {
			return "", err
		}
	}
	if line, err = p.Shell().ResolveKill(line); err != nil {
		return "", err
	}
	c, err := Parse(line)
	if err != nil {
		return "", err
	}
	if p.audit.AnswersForSlips() && IsProgramLine(line) && program.IsFault(line) {
		return p.runRecordingEffect(ctx, c, line)
	}
	if c.readOnly {
		return c.run(ctx, p)
	}
	typed := p.fleet.Journal.Add("", line)
	answer, err = c.run(ctx, p)
	ending := lineEnding{text: line, hasFailed: err != nil && ctx.Err() == nil}
	ending.wasInterrupted = errors.As(err, new(reshape.InterruptedMove))
	p.finishLine(ctx, typed, ending)
	return answer, err
}

// withoutHiddenState replaces an error that tells what the terminal of ctx must not show.
func withoutHiddenState(ctx context.Context, err error) error {
	t, _ := callopt.TerminalOf(ctx)
	if !t.HidesState || !errors.As(err, new(fleet.StateError)) {
		return err
	}
	return say.Errorf("that isn't possible now, and the reason would give the task away. "+
		"Ask the nodes with PING or ROLE",
		"现在无法执行，说出原因会泄露任务的答案。请用 PING 或 ROLE 等命令询问节点")
}

func isAtTerminal(ctx context.Context) bool {
	_, ok := callopt.TerminalOf(ctx)
	return ok
}
