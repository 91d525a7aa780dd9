package callopt

import (
	"context"

	"redislab/lab/internal/faults/readonly"
)

// Guard is asked before a command is sent. If it returns an error, the command fails with that error instead.
type Guard func(words []string) error

type guardKey struct{}

// WithGuard returns a context under which the lab's go-redis clients and Lab.Exec ask g before each command.
func WithGuard(ctx context.Context, g Guard) context.Context {
	return context.WithValue(ctx, guardKey{}, g)
}

// OnlyReads reports whether a Redis command with these arguments changes nothing, so that a [Guard] may let it through.
// It returns false if it can't tell, as for EVALSHA or the command of a module.
func OnlyReads(words []string) bool { return readonly.Is(words) }

// GuardOf returns the guard of a context, or nil.
func GuardOf(ctx context.Context) Guard {
	g, _ := ctx.Value(guardKey{}).(Guard)
	return g
}
