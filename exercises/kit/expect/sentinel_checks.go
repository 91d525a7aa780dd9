package expect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/node/resp"
)

// Using returns a probe that needs a value of the run. The check does not hold until a step has stored that value.
func Using[T any](key kit.Key[T], probe func(ctx context.Context, r *kit.Run, v T) (string, error)) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := key.Get(r)
		if err != nil {
			return "", err
		}
		return probe(ctx, r, v)
	}
}

// Compare builds a check that compares a value with what it was just before the learner's turn.
func Compare[T any](en, zh string, read func(context.Context, *kit.Run) (T, error), judge func(r *kit.Run, before, now T) (string, error)) kit.Check {
	return compareWith(kit.Key[T]("before:"+en), kit.T(en, zh), read, judge)
}

// compareWith is like Compare, and keeps the earlier value under base.
func compareWith[T any](base kit.Key[T], name kit.Text, read func(context.Context, *kit.Run) (T, error), judge func(r *kit.Run, before, now T) (string, error)) kit.Check {
	c := That(name.En, name.Zh, Using(base, func(ctx context.Context, r *kit.Run, before T) (string, error) {
		now, err := read(ctx, r)
		if err != nil {
			return "", err
		}
		return judge(r, before, now)
	}))
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		v, err := read(ctx, r)
		if err == nil {
			base.Set(r, v)
		}
		return err
	}
	return c
}

// ErrorIf returns an error in the learner's language if bad is true, and nil otherwise.
func ErrorIf(r *kit.Run, bad bool, en, zh string, args ...any) error {
	if !bad {
		return nil
	}
	return r.Errorf(en, zh, args...)
}

// AskSentinel sends a command to a sentinel and returns an error reply as an error. Use resp.Value.Fields for replies of names and
// values.
func AskSentinel(ctx context.Context, r *kit.Run, sentinel string, args ...string) (resp.Value, error) {
	v, err := r.Ask(ctx, sentinel, args...)
	if err == nil {
		err = v.Err()
	}
	if err != nil {
		return v, fmt.Errorf("%s: %s: %w", sentinel, strings.Join(args, " "), err)
	}
	return v, nil
}

// SentinelMaster returns what a sentinel knows about the master with this name: the fields of SENTINEL MASTER.
func SentinelMaster(ctx context.Context, r *kit.Run, sentinel, name string) (map[string]string, error) {
	v, err := AskSentinel(ctx, r, sentinel, "SENTINEL", "MASTER", name)
	return v.Fields(), err
}

// SentinelReplicas returns what a sentinel knows about the replicas of the master with this name. The fields of SENTINEL REPLICAS are
// listed by node ID.
func SentinelReplicas(ctx context.Context, r *kit.Run, sentinel, name string) (map[string]map[string]string, error) {
	v, err := AskSentinel(ctx, r, sentinel, "SENTINEL", "REPLICAS", name)
	all := map[string]map[string]string{}
	for _, item := range v.Items {
		f := item.Fields()
		all[NodeAt(r, f["ip"]+":"+f["port"])] = f
	}
	return all, err
}

// HasFlag reports whether a sentinel has set a flag, such as s_down, on a node. f has the node's fields as the sentinel lists them.
func HasFlag(f map[string]string, flag string) bool {
	return slices.Contains(strings.Split(f["flags"], ","), flag)
}

// NodeAt returns the ID of the node at an address, or the address if no node has it.
func NodeAt(r *kit.Run, addr string) string {
	for _, n := range r.Lab.Nodes() {
		if n.Addr() == addr {
			return n.ID()
		}
	}
	return addr
}
