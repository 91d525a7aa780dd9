package kit_test

import (
	"context"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
)

func TestPeekOnlyReads(t *testing.T) {
	holds := expect.NoKey("node-1", "k")
	act := func(c kit.Cmd) kit.Check { return kit.Check{Probe: ignoringErrors(expect.TypeLines(c))} }
	raw := func(ctx context.Context, r *kit.Run) error {
		_, err := r.Ask(ctx, "node-1", "SET", "k", "v")
		return err
	}
	for name, writes := range map[string]kit.Check{
		"go-redis":       expect.Reply("node-1", "OK", "SET", "k", "v"),
		"raw connection": {Probe: ignoringErrors(raw)},
		"lab command":    act(kit.AtLab("redis-cli set k v")),
	} {
		inproc.Bubble(t, func(t *testing.T) {
			step := kit.Step{Checks: []kit.Check{holds, writes, holds}}
			r := kit.New(kit.Exercise{Topology: lab.Single, Steps: []kit.Step{step}}, inproc.Sim(), kit.Do, kit.En)
			if err := r.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			if first, second := r.Peek(t.Context()), r.Peek(t.Context()); first != 1 || second != 1 {
				t.Errorf("%s: Peek = %d, then %d; want 1 both times", name, first, second)
			}
			if err := r.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

func ignoringErrors(do expect.Action) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		_ = do(ctx, r)
		return "", nil
	}
}
