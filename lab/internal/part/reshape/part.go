// Package reshape changes which nodes a lab has and which slots they serve, without losing data: it creates clusters,
// moves slots, and adds and removes nodes.
package reshape

import (
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
)

// Part reshapes one lab. It has no state of its own: the roster belongs to the fleet.
type Part struct {
	fleet   *fleet.Fleet
	launch  *launch.Part
	audit   *audit.Part
	faults  *faults.Part
	clients *clients.Part
}

// New returns the part for a fleet.
func New(fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c *clients.Part) *Part {
	return &Part{fleet: fl, launch: l, audit: a, faults: f, clients: c}
}
