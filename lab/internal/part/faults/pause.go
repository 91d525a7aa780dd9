package faults

import (
	"context"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
)

func pause() Fault {
	return Fault{
		Name: "pause", Args: "NODE", Help: text("freeze it; connections stay open", "冻结进程，连接保持打开"),
		Undo:   "resume NODE",
		onNode: (*Part).Pause, Method: "Pause()", Needs: backend.CanPause, SkipsDead: true,
		Events:  []string{view.EventPaused},
		Example: fault.Example{Args: "node-1", Changes: "state", Miss: "pause node-1; pause node-1"},
		Menu: fault.Menu{
			Key: "p", Label: text("pause", "暂停"), Note: text("frozen, like SIGSTOP", "冻结，如同 SIGSTOP"),
			States: []view.NodeState{view.StateUp},
		},
		Search: fault.Search{Weight: 4, HitsSentinels: true, Exclusive: true},
	}
}

// Pause freezes a node, as SIGSTOP does.
func (p *Part) Pause(ctx context.Context, n *fleet.Node) error {
	f := audit.ChangeOf(n, "pause", "resume")
	wasPaused, err := n.Pause()
	if wasPaused {
		f.Meters = audit.Counted(false)
	}
	return p.audit.Record(ctx, f, audit.FailsIfDirect, err)
}

func resume() Fault {
	return Fault{
		Name: "resume", Args: "NODE", Help: text("continue a frozen node", "解除节点的暂停"),
		onNode: (*Part).Resume, Method: "Resume()", Meets: faultlog.Faults, Harmless: true, SkipsDead: true,
		Events: []string{view.EventResumed},
		Example: fault.Example{
			Setup: "pause node-1", Args: "node-1", Changes: "state", Miss: "pause node-2; resume node-3",
			MissOn: "one-to-many:2",
		},
		Menu: fault.Menu{
			Key: "u", Label: text("resume", "解除暂停"), Needs: backend.CanPause,
			States: []view.NodeState{view.StatePaused},
		},
	}
}

// Resume continues a paused node.
func (p *Part) Resume(ctx context.Context, n *fleet.Node) error {
	f := audit.NamedRepair("resume "+n.ID(), n.State() == view.StatePaused)
	return p.audit.Record(ctx, f, audit.FailsIfUnknown, n.Resume())
}
