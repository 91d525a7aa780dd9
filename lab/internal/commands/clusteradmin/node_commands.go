// Package clusteradmin connects node/client/clusteradmin to the lab's nodes and topologies, and adds atomic slot migration.
package clusteradmin

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Node is a node in cluster mode.
type Node interface {
	ID() string // for error messages
	ClusterID() string
	Host() string
	Port() int
	Spec() backend.NodeSpec
	Version() version.Version

	Do(ctx context.Context, args ...any) *redis.Cmd
	Batch(ctx context.Context, commands [][]string) ([]redis.Cmder, error) // as goredis.Batch
	ClusterSlots(ctx context.Context) ([]redis.ClusterSlot, error)
}

// nodeError adds the node's ID to err. It returns nil for nil.
func nodeError(n Node, err error) error {
	if err == nil {
		return nil
	}
	return say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
}

// ClusterInfoNumber returns a number from the node's CLUSTER INFO, or fallback if there is no such field.
func ClusterInfoNumber(ctx context.Context, n Node, field string, fallback int64) (int64, error) {
	text, err := n.Do(ctx, "cluster", "info").Text()
	return view.Number(view.ParseInfo(text), field, fallback), nodeError(n, err)
}

// CheckEmpty returns an error if the node knows other nodes or has keys: then it cannot be taken into a new cluster.
func CheckEmpty(ctx context.Context, n Node) error {
	switch others, keys, err := Admin(n).Contents(ctx); {
	case err != nil:
		return err
	case others > 0:
		return say.Errorf("node %s is not empty: other nodes that it knows: %d", "节点 %s 不是空的：它认识 %d 个其他节点", n.ID(), others)
	case keys > 0:
		return say.Errorf("node %s is not empty: keys: %d", "节点 %s 不是空的：里面有 %d 个键", n.ID(), keys)
	}
	return nil
}

// Admin returns the node as node/client/clusteradmin takes it. If the node has a method Login, that replaces the password of
// its spec.
func Admin(n Node) admin.Node {
	a := admin.Node{Name: n.ID(), ID: n.ClusterID(), Host: n.Host(), Port: n.Port(), Version: n.Version()}
	login := adminconn.Login{Password: n.Spec().Password()}
	if changed, ok := n.(interface{ Login() adminconn.Login }); ok {
		login = changed.Login()
	}
	if login.User != "" {
		a.Auth = []string{"AUTH2", login.User, login.Password}
	} else if login.Password != "" {
		a.Auth = []string{"AUTH", login.Password}
	}
	a.Send = func(ctx context.Context, commands ...[]string) ([]resp.Value, error) { return send(ctx, n, commands) }
	return a
}

func send(ctx context.Context, n Node, commands [][]string) (replies []resp.Value, err error) {
	results, err := n.Batch(ctx, commands)
	if err != nil {
		return nil, nodeError(n, err)
	}
	return lists.Map(results, func(r redis.Cmder) resp.Value { return toValue(r.(*redis.Cmd).Val()) }), nil
}

func toValue(reply any) resp.Value {
	switch reply := reply.(type) {
	case int64:
		return resp.Value{Kind: resp.Integer, Int: reply}
	case []any:
		return resp.Value{Kind: resp.Array, Items: lists.Map(reply, toValue)}
	}
	return resp.Value{Kind: resp.BulkString, Text: fmt.Sprint(reply)}
}

// MaxOpenSlots is the largest number of slots that are open at once.
const MaxOpenSlots = 64
