package callopt

import (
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

// CallsOf returns the function that [WithCalls] has given a context, or nil.
func CallsOf(ctx context.Context) CallFunc {
	f, _ := ctx.Value(callFuncKey{}).(CallFunc)
	return f
}
