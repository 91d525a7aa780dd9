package clients

import (
	"cmp"
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/lab/callopt"
)

// callHook is the redis.Hook behind WithCalls.
type callHook struct {
	part *Part
	addr string
}

// withCallHook adds the hook to c, and returns c.
func (p *Part) withCallHook(c *redis.Client) *redis.Client {
	c.AddHook(callHook{p, c.Options().Addr})
	return c
}

func (h callHook) node() string { return cmp.Or(h.part.fleet.Addresses.NodeIDs()[h.addr], h.addr) }

// DialHook implements redis.Hook.
func (callHook) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook implements redis.Hook.
func (h callHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if err := checkCalls(ctx, cmd); err != nil {
			return err
		}
		report := callopt.CallsOf(ctx)
		if report == nil {
			return next(ctx, cmd)
		}
		err := next(callopt.WithCalls(ctx, nil), cmd) // a handshake passes through this hook too
		report(h.node(), cmd, err)
		return err
	}
}

// ProcessPipelineHook implements redis.Hook.
func (h callHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		if err := checkCalls(ctx, cmds...); err != nil {
			return err
		}
		report := callopt.CallsOf(ctx)
		if report == nil {
			return next(ctx, cmds)
		}
		err := next(callopt.WithCalls(ctx, nil), cmds)
		node := h.node()
		for _, cmd := range cmds {
			report(node, cmd, cmd.Err())
		}
		return err
	}
}

// checkCalls returns the first error of the context's guard for some calls, and sets it on all of them.
func checkCalls(ctx context.Context, cmds ...redis.Cmder) error {
	g := callopt.GuardOf(ctx)
	if g == nil {
		return nil
	}
	for _, cmd := range cmds {
		var words []string
		for _, arg := range cmd.Args() {
			words = append(words, fmt.Sprint(arg))
		}
		if err := g(words); err != nil {
			for _, refused := range cmds {
				refused.SetErr(err)
			}
			return err
		}
	}
	return nil
}
