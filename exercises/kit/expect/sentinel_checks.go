package expect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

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
	c := That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		before, err := Baseline(r, base)
		if err != nil {
			return "", err
		}
		now, err := read(ctx, r)
		if err != nil {
			return "", err
		}
		return judge(r, before, now)
	})
	c.Begin = StoreBaseline(base, read)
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
	v, err := Send(ctx, r, sentinel, args...)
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
	return callSentinel(r, sentinel, func(c *redis.SentinelClient) *redis.MapStringStringCmd { return c.Master(ctx, name) })
}

// ReportedMaster returns the node that a sentinel names to clients as the master with this name.
func ReportedMaster(ctx context.Context, r *kit.Run, sentinel, name string) (string, error) {
	addr, err := callSentinel(r, sentinel, func(c *redis.SentinelClient) *redis.StringSliceCmd { return c.GetMasterAddrByName(ctx, name) })
	if err != nil && !errors.Is(err, redis.Nil) {
		return "", err
	}
	if len(addr) != 2 {
		return "", r.Errorf("%s does not know %s", "%s 不认识 %s", sentinel, name)
	}
	master := NodeAt(r, addr[0]+":"+addr[1])
	r.Cite(ctx, "", master)
	return master, nil
}

// typedCmd is a go-redis command with a reply of type T.
type typedCmd[T any] interface {
	redis.Cmder
	Val() T
}

// callSentinel returns the reply to one call on a new SentinelClient.
func callSentinel[T any, C typedCmd[T]](r *kit.Run, sentinel string, call func(*redis.SentinelClient) C) (reply T, err error) {
	err = r.CallSentinel(sentinel, func(c *redis.SentinelClient) redis.Cmder {
		cmd := call(c)
		reply = cmd.Val()
		return cmd
	})
	if err != nil {
		return reply, fmt.Errorf("%s: %w", sentinel, err)
	}
	return reply, nil
}

// SentinelReplicas returns what a sentinel knows about the replicas of the master with this name. The fields of SENTINEL REPLICAS are
// listed by node ID.
func SentinelReplicas(ctx context.Context, r *kit.Run, sentinel, name string) (map[string]map[string]string, error) {
	list, err := callSentinel(r, sentinel, func(c *redis.SentinelClient) *redis.MapStringStringSliceCmd { return c.Replicas(ctx, name) })
	all := map[string]map[string]string{}
	for _, f := range list {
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
