package faults

import (
	"context"

	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
)

func stop() Fault {
	return Fault{
		Name: "stop", Args: "NODE", Help: text("shut it down cleanly", "正常关闭"), Undo: "restart NODE",
		onNode: (*Part).Stop, Method: "Stop(ctx)", SkipsDead: true, EndsNode: true, Events: endEvents(),
		Example: fault.Example{Topology: "single orchestrator=yes restart-delay=100ms", Args: "node-1", Changes: "state"},
		Menu: fault.Menu{
			Key: "s", Label: text("stop", "停止"), Note: text("orderly, like SIGTERM", "正常关闭，如同 SIGTERM"),
			States: []view.NodeState{view.StateUp},
		},
		Search: fault.Search{Weight: 2, HitsSentinels: true, Exclusive: true},
	}
}

// Stop ends a node cleanly, as SIGTERM does.
func (p *Part) Stop(ctx context.Context, n *fleet.Node) error {
	return p.audit.Record(ctx, audit.ChangeOf(n, "stop", "restart"), audit.FailsIfDirect, n.Stop(ctx))
}

func restart() Fault {
	return Fault{
		Name: "restart", Args: "NODE", Help: text("start it again from its disk", "用原来的磁盘重新启动"),
		onNode: (*Part).Restart, Method: "Restart(ctx)", Events: []string{view.EventStarted},
		Example: fault.Example{Setup: "kill node-1", Args: "node-1", Changes: "state"},
		Menu: fault.Menu{
			Key: "r", Label: text("restart", "重启"), Note: text("same identity, same disk", "身份与磁盘不变"),
			States: append(endedStates(), view.StateUp),
		},
	}
}

// Restart starts a node again with the same disk.
func (p *Part) Restart(ctx context.Context, n *fleet.Node) error {
	return p.audit.Record(ctx, audit.ChangeOf(n, "restart", ""), audit.FailsIfDirect, n.Restart(ctx))
}
