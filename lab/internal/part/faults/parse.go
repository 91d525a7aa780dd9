package faults

import (
	"context"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
)

// Parse parses the words after the fault's name.
func (f Fault) Parse(args []string) (Run, error) {
	if f.onNode != nil {
		return onNodes(f.Name, args, f.onNode)
	}
	return f.parse(args)
}

// replyingOK returns the Run of a line whose only answer is "OK".
func replyingOK(f func(context.Context, *Part) error) Run {
	return func(ctx context.Context, p *Part) (string, error) { return "OK", f(ctx, p) }
}

// onNodes returns the Run of a line that does the same to every node that it names.
func onNodes(command string, names []string, do nodeAction) (Run, error) {
	return replyingOK(func(ctx context.Context, p *Part) error {
		return p.ForEachNode(ctx, command, names, func(n *fleet.Node) error { return do(p, ctx, n) })
	}), RequireNodes(names)
}

// RequireNodes returns an error if a line names no node.
func RequireNodes(names []string) error {
	if len(names) == 0 {
		return say.Errorf("no node is named", "没有指定节点")
	}
	return nil
}

// ForEachNode calls do for the nodes that a command names. The record counts what that adds as one fault.
func (p *Part) ForEachNode(ctx context.Context, command string, names []string, do func(*fleet.Node) error) error {
	skipsDead := lists.First(p.table, func(f Fault) bool { return f.Name == command }).SkipsDead
	defer p.audit.Log.Join(p.audit.Log.End(), caller.Of(ctx))
	var done []string
	for _, word := range names {
		nodes, err := p.fleet.FindNodes(ctx, word)
		for _, n := range nodes {
			mayBeDead := len(nodes) > 1 || n.IsOrchestrated() && command != "stop"
			if err != nil || skipsDead && mayBeDead && n.PID() == 0 {
				continue
			}
			if err = do(n); err == nil {
				done = append(done, n.ID())
			}
		}
		if err != nil {
			if len(done) > 0 && ctx.Err() == nil { // Exec forgets the whole line, but for these nodes it worked
				p.fleet.Journal.Add("", command+" "+strings.Join(done, " "))
			}
			return err
		}
	}
	return nil
}

// ParseDuration is time.ParseDuration with an error for users.
func ParseDuration(word string) (time.Duration, error) {
	d, err := time.ParseDuration(word)
	if err != nil {
		return 0, say.Errorf("%q is not a duration like 500ms or 2s", "%q 不是时长；例如 500ms 或 2s", word)
	}
	return d, nil
}

// ParseOnlyDuration parses the arguments of a command that takes nothing but a duration.
func ParseOnlyDuration(args []string) (time.Duration, error) {
	if len(args) != 1 {
		return 0, say.Errorf("want a duration", "需要一个时长")
	}
	return ParseDuration(args[0])
}
