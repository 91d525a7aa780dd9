package lab

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/faults/readonly"
)

// Guard is asked before a command is sent. If it returns an error, the command fails with that error instead.
type Guard func(words []string) error

type guardKey struct{}

// WithGuard returns a context under which the lab's go-redis clients and [Lab.Exec] ask g before each command.
func WithGuard(ctx context.Context, g Guard) context.Context {
	return context.WithValue(ctx, guardKey{}, g)
}

// OnlyReads reports whether a Redis command with these arguments changes nothing, so that a [Guard] may let it through.
// It returns false if it can't tell, as for EVALSHA or the command of a module.
func OnlyReads(words []string) bool { return readonly.Is(words) }

func guardOf(ctx context.Context) Guard {
	g, _ := ctx.Value(guardKey{}).(Guard)
	return g
}

// checkCalls returns the first error of the context's guard for some calls, and sets it on all of them.
func checkCalls(ctx context.Context, cmds ...redis.Cmder) error {
	g := guardOf(ctx)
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
