package clients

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

// Ledger writes values that are never repeated and keeps track of them.
type Ledger struct {
	account ledger.Account
	history history.History
}

// History returns the record that the ledger shares with the ready-made checks and the fault search. It is for the lab's own packages.
func (g *Ledger) History() *history.History { return &g.history }

// Write sets key to a new stamp.
func (g *Ledger) Write(ctx context.Context, c redis.Cmdable, key string) (ledger.Stamp, error) {
	return g.stamped(key, false, func(s ledger.Stamp) error { return c.Set(ctx, key, s, 0).Err() })
}

// Push appends a new stamp to the list at key.
func (g *Ledger) Push(ctx context.Context, c redis.Cmdable, key string) (ledger.Stamp, error) {
	return g.stamped(key, true, func(s ledger.Stamp) error { return c.RPush(ctx, key, s).Err() })
}

func (g *Ledger) stamped(key string, list bool, do func(ledger.Stamp) error) (ledger.Stamp, error) {
	w, ok := g.account.Begin(key, list)
	if !ok {
		return 0, fmt.Errorf("ledger: key %q is used by both Write and Push", key)
	}
	stamp := w.Stamp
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
func (g *Ledger) Read(ctx context.Context, c redis.Cmdable, key string) (ledger.Stamp, error) {
	seen, _, err := g.readLast(ctx, c, key, false)
	return seen, err
}

// readLast is like Read. With list, the key counts as a list even before its first write.
func (g *Ledger) readLast(ctx context.Context, c redis.Cmdable, key string, list bool) (seen ledger.Stamp, stale bool, err error) {
	began := g.account.Now()
	isList, _ := g.account.Lookup(key)
	if seen, err = readStamp(ctx, c, key, list || isList); err != nil {
		return 0, false, fmt.Errorf("ledger: reading %q: %w", key, err)
	}
	if stale = len(g.account.Missed(key, seen, began)) > 0; stale {
		g.account.CountStaleRead()
		g.note(history.StaleRead, key)
	}
	return seen, stale, nil
}

func readStamp(ctx context.Context, c redis.Cmdable, key string, list bool) (ledger.Stamp, error) {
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
	return n, nil
}

// Verify reads every key back to find the writes that were lost or applied twice.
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
			found[key] = ledger.Finding{Lost: g.account.Missed(key, seen, now)}
		}
	}
	g.recordFindings(found)
	return nil
}

// recordFindings puts the findings about some keys into the report.
func (g *Ledger) recordFindings(found map[string]ledger.Finding) {
	g.account.Record(found)
	for key, f := range found {
		if len(f.Lost) > 0 {
			g.note(history.LostWrite, fmt.Sprint(key, " ", f.Lost[0]))
		} else if len(f.Duplicated) > 0 {
			g.note(history.RanTwice, fmt.Sprint(key, " ", f.Duplicated[0]))
		}
	}
}

// Acked records that writes of the program under test were acknowledged.
func (g *Ledger) Acked(names ...string) {
	for _, name := range names {
		g.history.AckedInLedger(history.Write{name})
	}
}

// Missing calls there for each name that was given to Acked before this call, and returns the names of the writes that are gone.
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

// ledgerSnapshot is the state of a ledger at some moment.
type ledgerSnapshot struct {
	account ledger.Snapshot
	acked   []history.Write
}

func (g *Ledger) snapshot() *ledgerSnapshot {
	return &ledgerSnapshot{g.account.Snapshot(), g.history.Writes()}
}

// restoreLedger returns a ledger that begins at a moment.
func restoreLedger(m *ledgerSnapshot) *Ledger {
	g := new(Ledger)
	g.account.Restore(m.account)
	g.history.Acked(m.acked...)
	return g
}

// LoadKeys returns the keys that a load has written.
func (g *Ledger) LoadKeys() []string {
	return slices.DeleteFunc(g.account.Keys(), func(key string) bool { return !strings.HasPrefix(key, load.KeyPrefix) })
}

// Counts returns the account so far. What was lost or applied twice is as of the last Verify.
func (g *Ledger) Counts() (ledger.Counts, ledger.Finding) { return g.account.Report() }
