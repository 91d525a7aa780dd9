package backend

import (
	"context"
	"time"

	"redislab/lab/view"
)

// Engine is a Backend whose nodes others can start, end and freeze too, as with Docker's commands. After such a
// change, it calls the node's [LaunchSpec.CatchUp].
type Engine interface {
	Backend
	// NodeStatus asks the engine about a node.
	NodeStatus(ctx context.Context, id string) (EngineStatus, error)
	// OutsideEnd returns how somebody else has ended a node's last instance, or the zero value if nobody has.
	OutsideEnd(id string) OutsideEnd
	// ForgetNode deletes what the engine keeps of a node that has left the lab.
	ForgetNode(id string) error
}

// EngineStatus is what an [Engine] knows of a node.
type EngineStatus struct {
	IsRunning, IsPaused bool
	IsLastInstance      bool // what runs is the instance of the last Launch; otherwise that one is about to be Done
}

// OutsideEnd is the end of an instance through the engine's own commands.
type OutsideEnd struct {
	State view.NodeState // killed or stopped
	At    time.Time
}
