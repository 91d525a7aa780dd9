// Package reshape changes which nodes a lab has and which slots they serve, without losing data: it creates clusters,
// moves slots, and adds and removes nodes.
package reshape

import (
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
	"redislab/lab/view"
)

// Part reshapes one lab. It has no state of its own: the roster belongs to the fleet.
type Part struct {
	fleet   *fleet.Fleet
	launch  *launch.Part
	audit   *audit.Part
	faults  *faults.Part
	clients Clients
}

// Clients is what the part needs of package clients.
type Clients interface {
	LoggedIn(*fleet.Node) clusteradmin.Node
	MasterOf(v view.View, key, node string) (view.Mastership, error)
}

// New returns the part for a fleet.
func New(fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c Clients) *Part {
	return &Part{fleet: fl, launch: l, audit: a, faults: f, clients: c}
}
