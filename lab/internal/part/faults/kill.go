package faults

import (
	"context"

	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
)

func kill() Fault {
	return Fault{
		Name: "kill", Args: "NODE", Help: text("end it at once, like kill -9", "立即终止，相当于 kill -9"),
		Undo:   "restart NODE",
		onNode: (*Part).Kill, Method: "Kill()", SkipsDead: true, EndsNode: true, Events: endEvents(),
		Example: fault.Example{Args: "node-1", Changes: "state"},
		Menu: fault.Menu{
			Key: "k", Label: text("kill", "杀死"), States: runningStates(),
			Note: text("kill -9: no goodbye, nothing saved", "kill -9：直接终止，不落盘"),
		},
		Search: fault.Search{Weight: 8, HitsSentinels: true, Exclusive: true},
	}
}

// Kill ends a node at once, as SIGKILL does.
func (p *Part) Kill(ctx context.Context, n *fleet.Node) error {
	return p.audit.Record(ctx, audit.ChangeOf(n, "kill", "restart"), audit.FailsIfDirect, n.Kill())
}

func endEvents() []string { return []string{view.EventKilled, view.EventStopped, view.EventExited} }

func runningStates() []view.NodeState { return []view.NodeState{view.StateUp, view.StatePaused} }

func endedStates() []view.NodeState { return []view.NodeState{view.StateKilled, view.StateStopped} }
