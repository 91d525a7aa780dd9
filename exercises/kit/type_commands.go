package kit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"redislab/exercises/kit/wire"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/node/resp"
)

// Typed is one typed line and its reply.
type Typed struct {
	Cmd   Cmd
	Reply string // as redis-cli prints it
}

// Type types lines at their nodes, one after the other, like a learner with one redis-cli per node.
// Connections stay open between lines. An error reply or a refused connection is a result, not an
// error.
func (r *Run) Type(ctx context.Context, cmds ...Cmd) ([]Typed, error) {
	var out []Typed
	for _, c := range cmds {
		c = At(r.withRoles(c.Node), r.Expand(c.Line))
		if u := Unfilled(c.Line); u != "" {
			return out, fmt.Errorf("%s> %s: nothing known for %s", c.Node, c.Line, u)
		}
		if err := r.waitBeforeTyping(ctx, c); err != nil {
			return out, err
		}
		reply, err := r.typeCommand(ctx, c)
		if err != nil {
			return out, fmt.Errorf("%s> %s: %w", c.Node, c.Line, err)
		}
		r.redirects.addPrinted(reply)
		t := Typed{Cmd: c, Reply: reply}
		out = append(out, t)
		r.notifyProgress(Progress{Kind: TypedLine, Step: r.stepName(), Typed: &t})
	}
	return out, nil
}

func (r *Run) typeCommand(ctx context.Context, c Cmd) (string, error) {
	if c.Node == LabNode {
		return r.typeAtLab(ctx, c.Line)
	}
	args, err := SplitLine(c.Line)
	if err != nil {
		return "", err
	}
	n, err := r.Node(c.Node)
	if err != nil { // an unknown node is a mistake in the lesson, unlike a node that refuses
		return "", err
	}
	defer context.AfterFunc(ctx, func() { r.closeConsole(n.ID()) })() // ends the wait for a reply
	v, err := r.sendOnConsole(ctx, n.ID(), args)
	if err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		return err.Error(), nil
	}
	if strings.EqualFold(args[0], "PSYNC") { // or the node would go on counting the connection as a replica
		r.closeConsole(n.ID())
	}
	return v.String(), nil
}

// typeAtLab runs a line for the lab. A program's failure is a result, and so is a node that doesn't answer redis-cli.
func (r *Run) typeAtLab(ctx context.Context, line string) (string, error) {
	limited, cancel := ctx, func() {}
	if strings.Contains(line, "redis-cli ") && !strings.Contains(line, " --") { // modes such as --cluster may take long
		limited, cancel = context.WithTimeout(ctx, typingTimeout)
	}
	defer cancel()
	out, err := r.Lab.Exec(limited, line)
	switch {
	case errors.As(err, new(*commands.ExitError)):
		return out, nil
	case err != nil && limited.Err() != nil && ctx.Err() == nil:
		return strings.TrimSpace(out + "\n" + os.ErrDeadlineExceeded.Error()), nil
	}
	return out, err
}

// Input returns what a learner types for the command at any prompt: "@node-2 GET k", "@lab heal" or "redis-server node-1/redis.conf".
func (c Cmd) Input() string {
	if c.Node == LabNode && commands.IsProgramLine(c.Line) {
		return c.Line
	}
	return "@" + c.Node + " " + c.Line
}

// Echo returns the command after its prompt: "node-2> GET k" or "$ redis-server node-1/redis.conf".
func (c Cmd) Echo() string {
	if c.Input() == c.Line {
		return "$ " + c.Line
	}
	return c.Node + "> " + c.Line
}

// typingTimeout bounds one typed line, so that a paused node gives a result too.
const typingTimeout = 5 * time.Second

func (r *Run) sendOnConsole(ctx context.Context, id string, args []string) (resp.Value, error) {
	for attempt := 0; ; attempt++ {
		c, fresh, err := r.consoleConn(id)
		if err != nil {
			return resp.Value{}, err
		}
		v, err := c.DoWithin(typingTimeout, args...)
		if err == nil {
			return v, nil
		}
		r.closeConsole(id)
		if fresh || attempt > 0 || ctx.Err() != nil {
			return v, err
		}
	}
}

func (r *Run) consoleConn(id string) (c *wire.Conn, fresh bool, err error) {
	r.mu.Lock()
	c = r.consolesByNode[id]
	r.mu.Unlock()
	if c != nil {
		return c, false, nil
	}
	// Use the run's context: the connection outlives this line. It closes when the run ends, even
	// if that happens right now.
	c, err = r.Wire(r.ctx, id)
	if err != nil {
		return nil, true, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.consolesByNode == nil {
		r.consolesByNode = map[string]*wire.Conn{}
	}
	r.consolesByNode[id] = c
	return c, true, nil
}

func (r *Run) closeConsole(id string) {
	r.mu.Lock()
	c := r.consolesByNode[id]
	delete(r.consolesByNode, id)
	r.mu.Unlock()
	if c != nil {
		_ = c.Close()
	}
}

// SplitLine splits a typed line into words the way redis-cli does.
func SplitLine(line string) ([]string, error) {
	args, ok := resp.SplitArgs(line)
	switch {
	case !ok:
		return nil, say.Errorf("invalid argument(s): unbalanced quotes", "参数有误：引号不成对")
	case len(args) == 0:
		return nil, say.Errorf("empty command", "缺少命令")
	}
	return args, nil
}
