// Package moments takes a lab to another point in its life: it saves and restores rewinds, checkpoints and exports, and
// resets a lab. Each of the other parts saves its own share, and shares.go says in which order.
package moments

import (
	"context"
	"sync"
	"time"

	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/commands/expect"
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
	clients  Clients
	password string // of lab.WithPassword

	beforeResets resetHistory

	mu           sync.Mutex
	savedMoments []*Moment // see Remember
}

// Clients is what the part needs of package clients: the loads and their ledger.
type Clients interface {
	SaveLoads() clients.SavedLoads
	LastStamp() ledger.Stamp
	RestoreLoads(saved clients.SavedLoads, lastStamp ledger.Stamp, pause time.Duration)

	LoadStates() []load.State
	CountWrites(ctx context.Context, earlier expect.Writes) expect.Writes
	ForgetLoads()
	ResumeLoads(loads []load.State, pause time.Duration)
}

// New returns the part for a fleet.
func New(fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c Clients) *Part {
	return &Part{fleet: fl, launch: l, audit: a, faults: f, clients: c}
}

// KeepPassword adds the password of lab.WithPassword to all moments. Call it at the start.
func (p *Part) KeepPassword(password string) { p.password = password }
