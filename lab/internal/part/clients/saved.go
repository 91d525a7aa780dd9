package clients

import (
	"time"

	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
)

// SavedLoads is the clients' share of a rewind: the loads and their ledger. The zero value has neither.
type SavedLoads struct {
	ledger *ledgerSnapshot
	loads  []load.State
}

// SaveLoads returns the loads and their ledger as they are now.
func (p *Part) SaveLoads() SavedLoads { return SavedLoads{p.Ledger().snapshot(), p.LoadStates()} }

// LastStamp returns the ledger's latest stamp.
func (p *Part) LastStamp() ledger.Stamp { return p.Ledger().account.LastStamp() }

// RestoreLoads continues saved loads after a pause. Without a saved ledger, an empty one goes on after lastStamp.
func (p *Part) RestoreLoads(saved SavedLoads, lastStamp ledger.Stamp, pause time.Duration) {
	if saved.ledger == nil {
		saved.ledger = &ledgerSnapshot{account: ledger.EmptyAfter(lastStamp)}
	}
	p.ledger.Store(restoreLedger(saved.ledger))
	p.ResumeLoads(saved.loads, pause)
}
