package expect

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
)

// That returns a check of your own. probe looks once; it returns what it saw, and an error as long as the check does not
// hold.
func That(en, zh string, probe func(ctx context.Context, r *kit.Run) (seen string, err error)) kit.Check {
	return kit.Check{Name: kit.T(en, zh), Probe: probe}
}

// Is returns a check that expects read to return want.
func Is[T comparable](en, zh string, want T, read func(ctx context.Context, r *kit.Run) (T, error)) kit.Check {
	return That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		got, err := read(ctx, r)
		if err != nil {
			return "", err
		}
		if any(want) == Nil {
			return fmt.Sprint(got), ErrorIf(r, got != want, "expected no value", "应该没有值")
		}
		return fmt.Sprint(got), ErrorIf(r, got != want, "not %v", "不是 %v", want)
	})
}

// Both returns one check that holds when two checks do, and has the name of the first. It looks at the second only when the first holds.
func Both(first, second kit.Check) kit.Check {
	c := first.For(second.Items...).In(max(first.Within, second.Within))
	c.IsOnce = first.IsOnce || second.IsOnce
	c.Begin = Sequence(first.Begin, second.Begin)
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := first.Probe(ctx, r)
		if err != nil {
			return seen, err
		}
		r.NextClause(ctx)
		also, err := second.Probe(ctx, r)
		if seen == "" || also == "" {
			return seen + also, err
		}
		return r.Say("%s; %s", "%s；%s", seen, also), err
	}
	c.Lost = eitherLost(first, second)
	return c
}

// eitherLost returns the Lost of a check that needs two others.
func eitherLost(first, second kit.Check) func(*kit.Run) bool {
	switch {
	case first.Lost == nil:
		return second.Lost
	case second.Lost == nil:
		return first.Lost
	}
	return func(r *kit.Run) bool { return first.Lost(r) || second.Lost(r) }
}

// Reply expects a node to answer a command with want.
func Reply(node, want string, args ...string) kit.Check {
	line := strings.Join(args, " ")
	return Is(fmt.Sprintf("%s answers %q with %s", node, line, want),
		fmt.Sprintf("%s 对 %q 的回复是 %s", node, line, want), want,
		func(ctx context.Context, r *kit.Run) (string, error) { return Ask(ctx, r, node, args...) })
}

// Get expects the value of a key.
func Get(node, key, want string) kit.Check {
	return Reply(node, want, "GET", key).Named(
		fmt.Sprintf("GET %s on %s returns %q", key, node, want),
		fmt.Sprintf("在 %s 上 GET %s 得到 %q", node, key, want))
}

// Keeps expects a node to still have a key of which there is no other copy. Once the node has answered that the key is missing, the step
// is lost. Make it a step's first check, so that the learner doesn't have to wait for the others.
func Keeps(node, key string) kit.Check {
	gone := kit.Key[bool]("gone: " + node + " " + key)
	c := That(node+" still has its data", node+" 的数据还在", func(ctx context.Context, r *kit.Run) (string, error) {
		got, err := Ask(ctx, r, node, "GET", key)
		if err != nil {
			return "", err
		}
		gone.Set(r, got == Nil)
		return key + ": " + got, ErrorIf(r, got == Nil, "the data is gone", "数据已丢失")
	}).In(SyncWithin)
	c.Lost = func(r *kit.Run) bool { return gone.Or(r, false) }
	return c
}

// NoKey expects a key to be absent.
func NoKey(node, key string) kit.Check {
	return Reply(node, Nil, "GET", key).Named(
		fmt.Sprintf("%s has no key %s", node, key),
		fmt.Sprintf("%s 上没有键 %s", node, key))
}

// Fails sends a command itself and expects an error that starts with prefix.
func Fails(node, prefix string, args ...string) kit.Check {
	line := strings.Join(args, " ")
	return That(fmt.Sprintf("%s refuses %q with %s", node, line, prefix),
		fmt.Sprintf("%s 以 %s 拒绝 %q", node, prefix, line),
		func(ctx context.Context, r *kit.Run) (string, error) {
			got, err := askWith(ctx, r, node, args, do) // an error may quote the command, which a method would send in lower case
			if err == nil {
				return got, r.Errorf("%s did not refuse it", "%s 没有拒绝", node)
			}
			var text redis.Error
			if errors.As(err, &text) && strings.HasPrefix(text.Error(), prefix) {
				return text.Error(), nil
			}
			return "", err
		})
}

// Stranger sends a command without a password and expects an error that starts with prefix.
func Stranger(node, prefix string, args ...string) kit.Check {
	line := strings.Join(args, " ")
	return That(fmt.Sprintf("without a password, %q on %s returns %s", line, node, prefix),
		fmt.Sprintf("不带密码时，在 %s 上执行 %q 得到 %s", node, line, prefix),
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := send(ctx, r, node, args, func(o *redis.Options) { o.Password = "" })
			if err == nil && !strings.HasPrefix(v.Text, prefix) {
				err = r.Errorf("not %s", "不是 %s", prefix)
			}
			return v.String(), err
		})
}

// SameData expects two nodes to hold the same data, according to DEBUG DIGEST. Both nodes need the directive DebugOn.
func SameData(a, b string) kit.Check {
	return That(fmt.Sprintf("%s and %s hold the same data", a, b), fmt.Sprintf("%s 与 %s 的数据完全相同", a, b),
		func(ctx context.Context, r *kit.Run) (string, error) {
			da, err := Ask(ctx, r, a, "DEBUG", "DIGEST")
			if err != nil {
				return "", err
			}
			db, err := Ask(ctx, r, b, "DEBUG", "DIGEST")
			if err != nil {
				return "", err
			}
			seen := r.Say("digests %.8s… and %.8s…", "摘要 %.8s… 和 %.8s…", da, db)
			return seen, ErrorIf(r, da != db, "the data differs", "数据不同")
		})
}

// DebugOn is the directive that SameData needs.
const DebugOn = "enable-debug-command"
