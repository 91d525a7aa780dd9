package lab

import (
	"context"
	"time"

	"redislab/lab/internal/part/moments"
	"redislab/lab/internal/runtime/caller"
)

// Moment is the state of a lab at some time: the nodes with their data, the faults, the programs and what they had
// measured. With [From], another lab begins there. Only what was under way begins again, such as the time for which a
// sentinel has had no answer.
//
// The nodes of the new lab start again, so their connections and statistics are gone. A moment doesn't keep the clock's
// speed, or the commands of [Lab.Handle]. There are three ways to get one:
//
//   - [Lab.Remember] and [Lab.Moment] keep the nodes, the faults and the history in memory. TTLs stand still meanwhile.
//   - [Lab.Checkpoint] and [ReadCheckpoint] keep the nodes and the faults as JSON. TTLs run meanwhile.
//   - [Lab.Export] and [Import] keep only the nodes' states and files, after a SAVE.
type Moment moments.Moment

func (m *Moment) part() *moments.Moment { return (*moments.Moment)(m) }

// Topology returns the nodes that the lab had at the moment.
func (m *Moment) Topology() Topology { return Topology(m.part().Topology()) }

// WithMaster returns a copy in whose topology all other nodes follow the given one, as after a failover by hand. Loads
// then write to that node. It changes nothing in the nodes, and is only for labs without sentinels or a cluster.
func (m *Moment) WithMaster(id string) *Moment { return (*Moment)(m.part().WithMaster(id)) }

// Remember keeps the present state for [Lab.Moment]. It works only if the nodes run in this process and have little
// data.
func (l *Lab) Remember() error { return l.parts.Moments.Remember() }

// Moment returns the state that the lab remembers from just before the given time since its start, or nil if there is
// none. lines is how many lines had been typed by then.
func (l *Lab) Moment(at time.Duration, lines int) *Moment {
	return (*Moment)(l.parts.Moments.Moment(at, lines))
}

// Checkpoint returns the lab's present state as JSON, for [ReadCheckpoint]: the nodes with their data, files and
// addresses, the password in plain text, the keys' time and all faults. It leaves out the events, the typed lines,
// the ledger and the loads. It works while the lab's clock is paused, but not with TLS.
func (l *Lab) Checkpoint(ctx context.Context) ([]byte, error) { return l.parts.Moments.Checkpoint(ctx) }

// ReadCheckpoint returns the moment that [Lab.Checkpoint] or [Lab.Export] has returned, for [From]. The lab must run
// on the same kind of backend. TTLs run in wall time from the checkpoint until that lab starts, as across a restart.
func ReadCheckpoint(data []byte) (*Moment, error) {
	m, err := moments.ReadCheckpoint(data)
	return (*Moment)(m), err
}

// Export makes the running nodes save their data, and returns all nodes with their ports and files, for [Import].
// The nodes continue from there as after a restart. Faults, loads and events are left out.
func (l *Lab) Export(ctx context.Context) ([]byte, error) { return l.parts.Moments.Export(ctx) }

// Import returns the moment that [Lab.Export] has returned, for [From]. The lab must run on the same kind of backend.
func Import(data []byte) (*Moment, error) {
	m, err := moments.Import(data)
	return (*Moment)(m), err
}

// Reset returns the lab to its start, for the next test: all nodes start again with their first addresses, roles and
// settings and without data. Faults and loads end, and [Lab.Ledger] returns a new ledger. Events, logs and the clock's
// speed stay. Reset returns when the lab is ready. It refuses to delete data in a folder that was given by [Dir]. After
// [Lab.Close], it returns [ErrClosed].
//
// It undoes the commands new-node and remove-node, but keeps the nodes of [Lab.AddNode]. If those don't fit the
// nodes' first roles, it refuses before it deletes anything.
//
// While a scenario with expectations plays, loads go on after a reset, and what happened before it still counts.
//
// In a [Strict] lab without a test, Reset also returns the failures since the last reset.
func (l *Lab) Reset(ctx context.Context) error { return l.parts.Moments.Reset(caller.Enter(ctx)) }
