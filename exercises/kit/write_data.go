package kit

import (
	"context"
	"fmt"
)

// Fill writes n keys, prefix:0 and so on, to a node.
func (r *Run) Fill(ctx context.Context, node, prefix string, n int, value string) error {
	h, err := r.Node(node)
	if err != nil {
		return err
	}
	const batch = 500
	for from := 0; from < n; from += batch {
		p := h.Client().Pipeline()
		for i := from; i < min(n, from+batch); i++ {
			p.Set(ctx, fmt.Sprintf("%s:%d", prefix, i), value, 0)
		}
		if _, err := p.Exec(ctx); err != nil {
			return fmt.Errorf("write to %s: %w", node, err)
		}
	}
	return nil
}

// Lines returns a Step.Do that types lines before the learner's turn. Unlike in Type, a refused command is an error.
func Lines(cmds ...Cmd) func(ctx context.Context, r *Run) error {
	return func(ctx context.Context, r *Run) error {
		for _, c := range cmds {
			if err := execCommand(ctx, r, c); err != nil {
				return fmt.Errorf("%s> %s: %w", c.Node, c.Line, err)
			}
		}
		return nil
	}
}

func execCommand(ctx context.Context, r *Run, c Cmd) error {
	line := r.Expand(c.Line)
	if c.Node == LabNode {
		_, err := r.Lab.Exec(ctx, line)
		return err
	}
	args, err := SplitLine(line)
	if err != nil {
		return err
	}
	v, err := r.Ask(ctx, c.Node, args...)
	if err != nil {
		return err
	}
	return v.Err()
}
