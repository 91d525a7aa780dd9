// Package moments takes a lab to another point in its life: it saves and restores rewinds, checkpoints and exports, and
// resets a lab. Each of the other parts saves its own share, and shares.go says in which order.
package moments

import (
	"sync"

	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
)

// Part keeps the remembered moments of one lab, and what its resets would hide.
type Part struct {
	fleet    *fleet.Fleet
	launch   *launch.Part
	audit    *audit.Part
	faults   *faults.Part
	clients  *clients.Part
	password string // of lab.WithPassword

	beforeResets resetHistory

	mu           sync.Mutex
	savedMoments []*Moment // see Remember
}

// New returns the part for a fleet.
func New(fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c *clients.Part) *Part {
	return &Part{fleet: fl, launch: l, audit: a, faults: f, clients: c}
}

// KeepPassword adds the password of lab.WithPassword to all moments. Call it at the start.
func (p *Part) KeepPassword(password string) { p.password = password }
