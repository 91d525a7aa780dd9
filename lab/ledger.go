package lab

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/part/clients"
)

// Stamp identifies one write of a ledger. Later writes have higher stamps; 0 means no write.
type Stamp uint64

// Ledger writes values that are never repeated and keeps track of them: which writes were acknowledged, and which of
// these were later lost, read stale or applied twice.
//
//	g := l.Ledger()
//	_, err := g.Write(ctx, master, "k") // SET k <stamp>
//	…                                   // kill, cut, promote
//	err = g.Verify(ctx, newMaster)
//	fmt.Println(g.Report().Lost)
//
// It is safe for concurrent use.
type Ledger clients.Ledger

func (g *Ledger) part() *clients.Ledger { return (*clients.Ledger)(g) }

// Ledger returns the lab's account of stamped writes.
func (l *Lab) Ledger() *Ledger { return (*Ledger)(l.parts.Clients.Ledger()) }

// Report says what has become of a ledger's writes.
type Report struct {
	Written      int `json:"written"`      // writes attempted
	Acknowledged int `json:"acknowledged"` // of those, answered OK
	Refused      int `json:"refused"`      // answered by an error
	Unknown      int `json:"unknown"`      // not answered: they may have taken effect or not
	Lost         int `json:"lost"`         // acknowledged, and gone at the last Verify
	Stale        int `json:"stale"`        // reads that missed a write that had been acknowledged before
	Duplicated   int `json:"duplicated"`   // applied more than once, seen at the last Verify

	LostStamps       []Stamp `json:"lost_stamps,omitempty"`
	DuplicatedStamps []Stamp `json:"duplicated_stamps,omitempty"`
}

// Write sets key to a new stamp.
func (g *Ledger) Write(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	stamp, err := g.part().Write(ctx, c, key)
	return Stamp(stamp), err
}

// Push appends a new stamp to the list at key. Unlike a value that is overwritten, the list shows every single write,
// and which were applied twice.
func (g *Ledger) Push(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	stamp, err := g.part().Push(ctx, c, key)
	return Stamp(stamp), err
}

// Read returns the last stamp of a key, or 0 if the key has no value. It counts the read as stale if it missed a write
// that had been acknowledged before the read began.
func (g *Ledger) Read(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	stamp, err := g.part().Read(ctx, c, key)
	return Stamp(stamp), err
}

// Verify reads every key back to find the writes that were lost or applied twice. The report changes only when all keys
// could be read.
func (g *Ledger) Verify(ctx context.Context, c redis.Cmdable) error { return g.part().Verify(ctx, c) }

// Acked records that writes of the program under test were acknowledged. Each has a name, such as its key, by which
// [Ledger.Missing] can find it.
func (g *Ledger) Acked(names ...string) { g.part().Acked(names...) }

// Missing calls there for each name that was given to Acked before this call, and returns the names of the writes that
// are gone.
//
//	lost, err := l.Ledger().Missing(func(id string) (bool, error) {
//		n, err := client.Exists(ctx, "order:"+id).Result()
//		return n == 1, err
//	})
func (g *Ledger) Missing(there func(name string) (bool, error)) ([]string, error) {
	return g.part().Missing(there)
}

// History returns the record that the ledger shares with the ready-made checks and the fault search. It is for the
// lab's own packages.
func (g *Ledger) History() *history.History { return g.part().History() }

// Report returns the account so far. What was lost or applied twice is as of the last Verify.
func (g *Ledger) Report() Report {
	c, f := g.part().Counts()
	return Report{
		Written: c.Written, Acknowledged: c.Acknowledged, Refused: c.Refused, Unknown: c.Unknown,
		Lost: c.Lost, Stale: c.Stale, Duplicated: c.Duplicated,
		LostStamps: asStamps(f.Lost), DuplicatedStamps: asStamps(f.Duplicated),
	}
}

func asStamps(list []ledger.Stamp) (stamps []Stamp) {
	for _, s := range list {
		stamps = append(stamps, Stamp(s))
	}
	return stamps
}

// WriteCount says what has become of acknowledged writes: how many there were (Acknowledged), how many are missing on
// the master (Lost), and how many more a failover can still lose (AtRisk). If they could not be read back, Err says
// why.
type WriteCount = expect.Writes

// CountWrites reads back the acknowledged writes of the lab's [Ledger], such as those of a load. It asks the master
// that the sentinels or the cluster have chosen last, whatever the faults, so a replaced master that still has the
// writes doesn't hide their loss. Nor does a reset while a scenario with expectations plays.
func (l *Lab) CountWrites(ctx context.Context) WriteCount { return l.parts.Moments.CountWrites(ctx) }

// Load starts a program that uses the lab perSecond times a second, on the lab's clock. If a program of this kind is
// already there, Load changes its rate; 0 stops it. The program uses the client that suits the topology: one for the
// endpoint, one that asks the sentinels, one for clusters, or one that knows a node's address. Writes and reads go to
// every master that serves data, also after slots have moved.
//
//	err := l.Load(lab.LoadReads, 100)
//	…
//	for _, s := range l.View(ctx).Loads {
//		fmt.Println(s.Kind, s.Errors, s.Longest)
//	}
func (l *Lab) Load(kind LoadKind, perSecond int) error { return l.parts.Clients.Load(kind, perSecond) }

// WriteLoad returns how the load of writes is doing. Its Kind is "" if there is none.
func (l *Lab) WriteLoad() LoadStatus { return l.parts.Clients.LoadStatus(LoadWrites) }
