package lab

import (
	"cmp"
	"context"

	"github.com/redis/go-redis/v9"
)

// CallFunc receives a finished go-redis command and its error. node is the ID of the node that the client connects to, its address if that
// is not a node's, or "FailoverClient" if the sentinels chose it.
type CallFunc func(node string, cmd redis.Cmder, err error)

type callFuncKey struct{}

// WithCalls returns a context under which the lab's go-redis clients report each command to f, except for the handshakes of new
// connections. f runs in the goroutine that sent the command.
func WithCalls(ctx context.Context, f CallFunc) context.Context {
	return context.WithValue(ctx, callFuncKey{}, f)
}

// callHook is the redis.Hook behind WithCalls.
type callHook struct {
	lab  *Lab
	addr string
}

// withCallHook adds the hook to c, and returns c.
func (l *Lab) withCallHook(c *redis.Client) *redis.Client {
	c.AddHook(callHook{l, c.Options().Addr})
	return c
}

func (h callHook) node() string { return cmp.Or(h.lab.addresses.NodeIDs()[h.addr], h.addr) }

// DialHook implements redis.Hook.
func (callHook) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook implements redis.Hook.
func (h callHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if err := checkCalls(ctx, cmd); err != nil {
			return err
		}
		report, _ := ctx.Value(callFuncKey{}).(CallFunc)
		if report == nil {
			return next(ctx, cmd)
		}
		err := next(WithCalls(ctx, nil), cmd) // a handshake passes through this hook too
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
		report, _ := ctx.Value(callFuncKey{}).(CallFunc)
		if report == nil {
			return next(ctx, cmds)
		}
		err := next(WithCalls(ctx, nil), cmds)
		node := h.node()
		for _, cmd := range cmds {
			report(node, cmd, cmd.Err())
		}
		return err
	}
}
