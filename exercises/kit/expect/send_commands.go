package expect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/wire"
	"redislab/node/resp"
)

// Nil is how redis-cli prints a missing value.
const Nil = "(nil)"

// Ask sends a command through go-redis and returns the reply as text. A missing value is Nil.
func Ask(ctx context.Context, r *kit.Run, node string, args ...string) (string, error) {
	return askWith(ctx, r, node, args, call)
}

// sender sends a command and returns its reply.
type sender func(ctx context.Context, c *redis.Client, args []string) (any, error)

func askWith(ctx context.Context, r *kit.Run, node string, args []string, how sender) (string, error) {
	n, err := r.Node(node)
	if err != nil {
		return "", err
	}
	v, err := how(ctx, n.Client().WithTimeout(wire.DefaultTimeout), args) // a busy machine may need longer than go-redis waits
	if errors.Is(err, redis.Nil) {
		return Nil, nil
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", node, err)
	}
	citeNamedNode(ctx, r, args)
	return fmt.Sprint(v), nil
}

// call sends a command with the method that go-redis has for it, if checks often use that command, and with Do otherwise.
func call(ctx context.Context, c *redis.Client, args []string) (any, error) {
	is := func(words int, name ...string) bool {
		return len(args) == words && slices.EqualFunc(args[:len(name)], name, strings.EqualFold)
	}
	switch {
	case is(2, "GET"):
		return c.Get(ctx, args[1]).Result()
	case is(1, "DBSIZE"):
		return c.DBSize(ctx).Result()
	case is(2, "CLUSTER", "INFO"):
		return c.ClusterInfo(ctx).Result()
	case is(2, "CLUSTER", "NODES"):
		return c.ClusterNodes(ctx).Result()
	case is(3, "CLUSTER", "KEYSLOT"):
		return c.ClusterKeySlot(ctx, args[2]).Result()
	}
	return do(ctx, c, args)
}

func do(ctx context.Context, c *redis.Client, args []string) (any, error) {
	return c.Do(ctx, anySlice(args)...).Result()
}

// Send is like Ask on a new connection, and returns the reply with its structure. An error reply is a value, not an error.
func Send(ctx context.Context, r *kit.Run, node string, args ...string) (resp.Value, error) {
	return send(ctx, r, node, args)
}

func send(ctx context.Context, r *kit.Run, node string, args []string, opts ...func(*redis.Options)) (resp.Value, error) {
	cmd := redis.NewCmd(ctx)
	err := r.Call(node, func(c *redis.Client) redis.Cmder { cmd = c.Do(ctx, anySlice(args)...); return cmd }, opts...)
	if reply := redis.Error(nil); errors.As(err, &reply) {
		return replyValue(reply), nil
	}
	if err != nil {
		return resp.Value{}, fmt.Errorf("%s: %w", node, err)
	}
	return replyValue(cmd.Val()), nil
}

// replyValue converts what go-redis has read in RESP2.
func replyValue(reply any) resp.Value {
	switch reply := reply.(type) {
	case string:
		return resp.Value{Kind: resp.BulkString, Text: reply}
	case int64:
		return resp.Value{Kind: resp.Integer, Int: reply}
	case []any:
		list := resp.Value{Kind: resp.Array}
		for _, item := range reply {
			list.Items = append(list.Items, replyValue(item))
		}
		return list
	case error:
		if !errors.Is(reply, redis.Nil) {
			return resp.Value{Kind: resp.SimpleError, Text: reply.Error()}
		}
	}
	return resp.Value{Kind: resp.BulkString, Null: true}
}

func anySlice(args []string) []any {
	words := make([]any, len(args))
	for i, a := range args {
		words[i] = a
	}
	return words
}
