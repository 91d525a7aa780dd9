package inspect

import (
	"context"

	"redislab/lab/view"
	"redislab/node/resp"
)

// Node is what the inspector reads of a lab's node. The Part of a lab.Node is one.
type Node interface {
	names
	disk
	State() view.NodeState
	Probe(ctx context.Context, commands ...[]string) ([]resp.Value, error)
}

// names has what a log may call a node.
type names interface {
	ID() string
	ClusterID() string
	Addr() string
	Host() string
	Port() int
}

// disk has a node's files.
type disk interface {
	Dir() string
	ConfigFile() string
	SavedConfig() string
	LogFile() string
	Logs() []string
}
