package faults

import (
	"context"

	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
)

func wipe() Fault {
	return Fault{
		Name: "wipe", Args: "NODE", Help: text("delete a dead node's data", "删除已停止节点的数据"),
		onNode: (*Part).Wipe, Method: "Wipe()",
		Example: fault.Example{
			Topology: "single appendonly=yes appendfsync=always", Setup: "stop node-1", Args: "node-1",
			Changes: "files",
		},
		Search: fault.Search{Weight: 2, Exclusive: true},
	}
}

// Wipe deletes the snapshot and the append-only files of a node that doesn't run.
func (p *Part) Wipe(ctx context.Context, n *fleet.Node) error {
	return p.audit.Record(ctx, audit.ChangeOf(n, "wipe", ""), audit.FailsThroughAll, n.Wipe())
}
