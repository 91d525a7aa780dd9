package lab

import "context"

// Overload returns how far the machine has fallen behind since the lab's start was complete. Before that, it covers the start.
// lab/docs/TESTS.md#on-a-busy-machine says what the lab measures, and when a result gets a note.
func (l *Lab) Overload() Overload {
	o := Overload{Delay: l.life.Overload.Longest()}
	o.Setting, o.FailureTimeout = l.Topology().plan().FailureTimeout()
	return o
}

// remoteBackend is a Backend whose nodes this process reaches through other programs.
type remoteBackend interface {
	// Ping makes a round trip to the nodes' network that involves no node.
	Ping(ctx context.Context)
}

// measureOverload starts the measurement, which ends with the lab.
func measureOverload(l *Lab) {
	if l.backend.Capabilities().SimulatedTime {
		return
	}
	l.life.Go(func() { l.life.Overload.WatchClock(l.ctx, l.Clock(), l.Speed) })
	if b, ok := l.backend.(remoteBackend); ok {
		l.life.Go(func() { l.life.Overload.WatchNetwork(l.ctx, b.Ping) })
	}
}
