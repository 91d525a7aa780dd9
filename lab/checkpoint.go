package lab

import "context"

// Checkpoint returns the lab's present state, for [ReadCheckpoint].
func (l *Lab) Checkpoint(ctx context.Context) ([]byte, error) { return l.Export(ctx) }

// ReadCheckpoint returns the moment that [Lab.Checkpoint] or [Lab.Export] has returned, for [From].
func ReadCheckpoint(data []byte) (*Moment, error) { return Import(data) }

// Topology returns the nodes that the lab had at the moment.
func (m *Moment) Topology() Topology { return m.topology.clone() }
