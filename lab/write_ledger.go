package lab

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/clients/load"
)

// Stamp identifies one write of a ledger. Later writes have higher stamps; 0 means no write.
type Stamp uint64

// Ledger writes values that are never repeated and keeps track of them: which writes were acknowledged, and which of these were later
// lost, read stale or applied twice.
//
//	g := l.Ledger()
//	_, err := g.Write(ctx, master, "k") // SET k <stamp>
//	…                                   // kill, cut, promote
//	err = g.Verify(ctx, newMaster)
//	fmt.Println(g.Report().Lost)
//
// It is safe for concurrent use.
type Ledger struct {
	account ledger.Account
	history history.History
}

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

// History returns the record that the ledger shares with the ready-made checks and the fault search. It is for the lab's own packages.
func (g *Ledger) History() *history.History { return &g.history }

// Write sets key to a new stamp.
func (g *Ledger) Write(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	return g.write(key, false, func(s Stamp) error { return c.Set(ctx, key, uint64(s), 0).Err() })
}

// Push appends a new stamp to the list at key. Unlike a value that is overwritten, the list shows every single write, and which were
// applied twice.
func (g *Ledger) Push(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	return g.write(key, true, func(s Stamp) error { return c.RPush(ctx, key, uint64(s)).Err() })
}

func (g *Ledger) write(key string, list bool, do func(Stamp) error) (Stamp, error) {
	w, ok := g.account.Begin(key, list)
	if !ok {
		return 0, fmt.Errorf("ledger: key %q is used by both Write and Push", key)
	}
	stamp := Stamp(w.Stamp)
	err := do(stamp)
	if err == nil {
		g.account.End(w, ledger.Acknowledged)
		return stamp, nil
	}
	if errors.As(err, new(redis.Error)) {
		g.account.End(w, ledger.Refused)
	}
	return stamp, fmt.Errorf("ledger: writing %d to %q: %w", stamp, key, err)
}

// Read returns the last stamp of a key, or 0 if the key has no value. It counts the read as stale if it missed a write that had been
// acknowledged before the read began.
func (g *Ledger) Read(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	seen, _, err := g.read(ctx, c, key, false)
	return seen, err
}

// read is like Read. With list, the key counts as a list even before its first write.
func (g *Ledger) read(ctx context.Context, c redis.Cmdable, key string, list bool) (seen Stamp, stale bool, err error) {
	began := g.account.Now()
	isList, _ := g.account.Lookup(key)
	if seen, err = readStamp(ctx, c, key, list || isList); err != nil {
		return 0, false, fmt.Errorf("ledger: reading %q: %w", key, err)
	}
	if stale = len(g.account.Missed(key, ledger.Stamp(seen), began)) > 0; stale {
		g.account.CountStaleRead()
		g.note(history.StaleRead, key)
	}
	return seen, stale, nil
}

func readStamp(ctx context.Context, c redis.Cmdable, key string, list bool) (Stamp, error) {
	var get *redis.StringCmd
	if list {
		get = c.LIndex(ctx, key, -1)
	} else {
		get = c.Get(ctx, key)
	}
	v, err := get.Result()
	if goredis.IsNilReply(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(v, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the value %q is not the ledger's: %w", v, err)
	}
	return Stamp(n), nil
}

// Verify reads every key back to find the writes that were lost or applied twice. The report changes only when all keys could be read.
func (g *Ledger) Verify(ctx context.Context, c redis.Cmdable) error {
	now, found := g.account.Now(), map[string]ledger.Finding{}
	for _, key := range g.account.Keys() {
		if isList, _ := g.account.Lookup(key); isList {
			values, err := c.LRange(ctx, key, 0, -1).Result()
			if err != nil {
				return fmt.Errorf("ledger: verifying %q: %w", key, err)
			}
			found[key] = g.account.CompareList(key, values, now)
		} else {
			seen, err := readStamp(ctx, c, key, false)
			if err != nil {
				return fmt.Errorf("ledger: verifying %q: %w", key, err)
			}
			found[key] = ledger.Finding{Lost: g.account.Missed(key, ledger.Stamp(seen), now)}
		}
	}
	g.record(found)
	return nil
}

// record puts the findings about some keys into the report.
func (g *Ledger) record(found map[string]ledger.Finding) {
	g.account.Record(found)
	for key, f := range found {
		if len(f.Lost) > 0 {
			g.note(history.LostWrite, fmt.Sprint(key, " ", f.Lost[0]))
		} else if len(f.Duplicated) > 0 {
			g.note(history.RanTwice, fmt.Sprint(key, " ", f.Duplicated[0]))
		}
	}
}

// Acked records that writes of the program under test were acknowledged. Each has a name, such as its key, by which [Ledger.Missing] can
// find it.
func (g *Ledger) Acked(names ...string) {
	for _, name := range names {
		g.history.AckedInLedger(history.Write{name})
	}
}

// Missing calls there for each name that was given to Acked before this call, and returns the names of the writes that are gone.
//
//	lost, err := l.Ledger().Missing(func(id string) (bool, error) {
//		n, err := client.Exists(ctx, "order:"+id).Result()
//		return n == 1, err
//	})
func (g *Ledger) Missing(there func(name string) (bool, error)) ([]string, error) {
	missing, err := history.Missing(g.history.Writes(), func(w history.Write) (bool, error) { return there(w[0]) })
	if len(missing) > 0 {
		g.note(history.LostWrite, missing[0])
	}
	return missing, err
}

// note reports a violation that the ledger only counts.
func (g *Ledger) note(rule history.Rule, id string) {
	_ = g.history.Report(history.Violation{Rule: rule, IDs: []string{id}, IsTolerable: true}) // it has no error
}

// Report returns the account so far. What was lost or applied twice is as of the last Verify.
func (g *Ledger) Report() Report {
	c, f := g.account.Report()
	return Report{
		Written: c.Written, Acknowledged: c.Acknowledged, Refused: c.Refused, Unknown: c.Unknown, Lost: c.Lost, Stale: c.Stale, Duplicated: c.Duplicated,
		LostStamps: asStamps(f.Lost), DuplicatedStamps: asStamps(f.Duplicated),
	}
}

func asStamps(list []ledger.Stamp) (stamps []Stamp) {
	for _, s := range list {
		stamps = append(stamps, Stamp(s))
	}
	return stamps
}

// ledgerSnapshot is the state of a ledger at some moment.
type ledgerSnapshot struct {
	account ledger.Snapshot
	acked   []history.Write
}

func (g *Ledger) snapshot() *ledgerSnapshot {
	return &ledgerSnapshot{g.account.Snapshot(), g.history.Writes()}
}

// restore returns a ledger that begins at the moment.
func (m *ledgerSnapshot) restore() *Ledger {
	g := new(Ledger)
	g.account.Restore(m.account)
	g.history.Acked(m.acked...)
	return g
}

// loadKeys returns the keys that a load has written.
func (g *Ledger) loadKeys() []string {
	return slices.DeleteFunc(g.account.Keys(), func(key string) bool { return !strings.HasPrefix(key, load.KeyPrefix) })
}
