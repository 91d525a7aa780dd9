// Package clusteradmin administers a cluster as redis-cli --cluster does: it plans the layout and migrates slots.
package clusteradmin

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/version"
)

// Node is a node in cluster mode.
type Node interface {
	ID() string // for error messages
	ClusterID() string
	Host() string
	Port() int
	Spec() backend.NodeSpec
	Version() version.Version
	Client(...func(*redis.Options)) *redis.Client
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
	text, err := n.Client().ClusterInfo(ctx).Result()
	return view.Number(view.ParseInfo(text), field, fallback), nodeError(n, err)
}

// CheckEmpty returns an error if the node knows other nodes or has keys: then it cannot be taken into a new cluster.
func CheckEmpty(ctx context.Context, n Node) error {
	known, err := ClusterInfoNumber(ctx, n, "cluster_known_nodes", 1)
	if err != nil {
		return err
	}
	switch keys, err := n.Client().DBSize(ctx).Result(); {
	case err != nil:
		return nodeError(n, err)
	case known > 1:
		return say.Errorf("node %s is not empty: other nodes that it knows: %d", "节点 %s 不是空的：它认识 %d 个其他节点", n.ID(), known-1)
	case keys > 0:
		return say.Errorf("node %s is not empty: keys: %d", "节点 %s 不是空的：里面有 %d 个键", n.ID(), keys)
	}
	return nil
}

// Pipeline sends commands in one pipeline and returns the first error among the replies.
func Pipeline(ctx context.Context, n Node, commands ...[]any) error {
	if len(commands) == 0 {
		return nil
	}
	_, err := n.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, c := range commands {
			p.Do(ctx, c...)
		}
		return nil
	})
	return nodeError(n, err)
}

// AddSlotsCommand returns the command that gives the node a range of slots. Redis 6.2 needs each slot named.
func AddSlotsCommand(n Node, r view.Slots) []any {
	if n.Version().Offers(version.Redis70) {
		return []any{"CLUSTER", "ADDSLOTSRANGE", r.First, r.Last}
	}
	command := []any{"CLUSTER", "ADDSLOTS"}
	for s := r.First; s <= r.Last; s++ {
		command = append(command, s)
	}
	return command
}
