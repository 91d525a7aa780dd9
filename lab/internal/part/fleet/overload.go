package fleet

import (
	"context"

	"redislab/lab/view"
)

// Overload returns how far the machine has fallen behind since the lab's start was complete.
func (fl *Fleet) Overload() view.Overload {
	o := view.Overload{Delay: fl.Life.Overload.Longest()}
	o.Setting, o.FailureTimeout = fl.Plan().FailureTimeout()
	return o
}

// remoteBackend is a Backend whose nodes this process reaches through other programs.
type remoteBackend interface {
	// Ping makes a round trip to the nodes' network that involves no node.
	Ping(ctx context.Context)
}

// measureOverload starts the measurement, which ends with the lab.
func (fl *Fleet) measureOverload() {
	if fl.backend.Capabilities().SimulatedTime {
		return
	}
	fl.Life.Go(func() { fl.Life.Overload.WatchClock(fl.Ctx, fl.Clock(), fl.Life.Speed) })
	if b, ok := fl.backend.(remoteBackend); ok {
		fl.Life.Go(func() { fl.Life.Overload.WatchNetwork(fl.Ctx, b.Ping) })
	}
}
