package lab

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/goredis"
	"redislab/lab/internal/history"
	"redislab/lab/internal/load"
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
	mu              sync.Mutex
	logicalTime     uint64 // logical time: orders starts and ends of operations
	lastStamp       Stamp
	writesByStamp   map[Stamp]*writeRecord
	historyByKey    map[string]*keyHistory
	keyOrder        []string // keys, in the order of their first use
	staleReads      int
	untrackedCounts Report // counts of writes that are no longer tracked, see trimHistory
	history         history.History
}

// writeRecord is one write. It may take effect at any time between began and ended; ended is 0 while the end is not known.
type writeRecord struct {
	stamp        Stamp
	began, ended uint64
	acked        bool
	refused      bool // the server answered with an error, so the write has no effect
}

type keyHistory struct {
	isList     bool // written by Push
	stamps     []Stamp
	lost       []Stamp
	duplicated []Stamp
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

func newLedger() *Ledger {
	return &Ledger{writesByStamp: map[Stamp]*writeRecord{}, historyByKey: map[string]*keyHistory{}}
}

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
	e, err := g.beginWrite(key, list)
	if err != nil {
		return 0, err
	}
	err = do(e.stamp)
	g.mu.Lock()
	defer g.mu.Unlock()
	var answer redis.Error
	e.acked, e.refused = err == nil, errors.As(err, &answer)
	if e.acked || e.refused {
		g.logicalTime++
		e.ended = g.logicalTime
	}
	if err != nil {
		return e.stamp, fmt.Errorf("ledger: writing %d to %q: %w", e.stamp, key, err)
	}
	return e.stamp, nil
}

func (g *Ledger) beginWrite(key string, list bool) (*writeRecord, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.historyByKey[key]
	if a == nil {
		a = &keyHistory{isList: list}
		g.historyByKey[key] = a
		g.keyOrder = append(g.keyOrder, key)
	}
	if a.isList != list {
		return nil, fmt.Errorf("ledger: key %q is used by both Write and Push", key)
	}
	g.lastStamp++
	g.logicalTime++
	e := &writeRecord{stamp: g.lastStamp, began: g.logicalTime}
	g.writesByStamp[e.stamp] = e
	a.stamps = append(a.stamps, e.stamp)
	return e, nil
}

// Read returns the last stamp of a key, or 0 if the key has no value. It counts the read as stale if it missed a write that had been
// acknowledged before the read began.
func (g *Ledger) Read(ctx context.Context, c redis.Cmdable, key string) (Stamp, error) {
	seen, _, err := g.read(ctx, c, key, false)
	return seen, err
}

// read is like Read. With list, the key counts as a list even before its first write.
func (g *Ledger) read(ctx context.Context, c redis.Cmdable, key string, list bool) (seen Stamp, stale bool, err error) {
	g.mu.Lock()
	g.logicalTime++
	began := g.logicalTime
	list = list || g.historyByKey[key] != nil && g.historyByKey[key].isList
	g.mu.Unlock()
	if seen, err = readStamp(ctx, c, key, list); err != nil {
		return 0, false, fmt.Errorf("ledger: reading %q: %w", key, err)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if stale = len(g.missedWrites(key, seen, began)) > 0; stale {
		g.staleReads++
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

// missedWrites returns the writes to key that a reader has missed if it gets the write seen: they were acknowledged before now, and began after
// the write seen had ended. Writes that overlap may take effect in either order, so they don't count.
func (g *Ledger) missedWrites(key string, seen Stamp, now uint64) []Stamp {
	a := g.historyByKey[key]
	if a == nil {
		return nil
	}
	var seenEnd uint64 // stays 0 without a value, or with one that trimHistory has dropped: then every acknowledged write is newer
	if seen >= a.stamps[0] {
		e := g.writesByStamp[seen]
		if e == nil || e.ended == 0 {
			return nil // nobody knows when it took effect
		}
		seenEnd = e.ended
	}
	var out []Stamp
	for _, s := range slices.Backward(a.stamps) {
		e := g.writesByStamp[s]
		if e.began <= seenEnd {
			break // all earlier writes began before that too
		}
		if e.acked && e.ended < now {
			out = append(out, s)
		}
	}
	slices.Reverse(out)
	return out
}

// Verify reads every key back to find the writes that were lost or applied twice. The report changes only when all keys could be read.
func (g *Ledger) Verify(ctx context.Context, c redis.Cmdable) error {
	g.mu.Lock()
	keys := append([]string(nil), g.keyOrder...)
	g.mu.Unlock()
	return g.verify(ctx, c, keys...)
}

// verify is like Verify for some keys. It leaves out keys that nobody has written yet.
func (g *Ledger) verify(ctx context.Context, c redis.Cmdable, keys ...string) error {
	g.mu.Lock()
	g.logicalTime++
	now := g.logicalTime
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return g.historyByKey[key] == nil })
	g.mu.Unlock()
	type finding struct{ lost, repeated []Stamp }
	found := map[string]finding{}
	for _, key := range keys {
		g.mu.Lock()
		list := g.historyByKey[key].isList
		g.mu.Unlock()
		if !list {
			seen, err := readStamp(ctx, c, key, false)
			if err != nil {
				return fmt.Errorf("ledger: verifying %q: %w", key, err)
			}
			g.mu.Lock()
			found[key] = finding{lost: g.missedWrites(key, seen, now)}
			g.mu.Unlock()
			continue
		}
		values, err := c.LRange(ctx, key, 0, -1).Result()
		if err != nil {
			return fmt.Errorf("ledger: verifying %q: %w", key, err)
		}
		lost, repeated := g.findLostAndRepeated(key, values, now)
		found[key] = finding{lost, repeated}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for key, f := range found {
		a := g.historyByKey[key]
		a.lost, a.duplicated = a.stillTracked(f.lost), a.stillTracked(f.repeated)
		if len(a.lost) > 0 {
			g.note(history.LostWrite, fmt.Sprint(key, " ", a.lost[0]))
		} else if len(a.duplicated) > 0 {
			g.note(history.RanTwice, fmt.Sprint(key, " ", a.duplicated[0]))
		}
	}
	return nil
}

func (g *Ledger) findLostAndRepeated(key string, values []string, now uint64) (lost, repeated []Stamp) {
	count := map[string]int{}
	for _, v := range values {
		count[v]++
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range g.historyByKey[key].stamps {
		n := count[strconv.FormatUint(uint64(s), 10)]
		if e := g.writesByStamp[s]; n == 0 && e.acked && e.ended < now {
			lost = append(lost, s)
		}
		if n > 1 {
			repeated = append(repeated, s)
		}
	}
	return lost, repeated
}

// Acked records that writes of the program under test were acknowledged. Each has a name, such as its key, by which [Ledger.Missing] can
// find it.
func (g *Ledger) Acked(names ...string) {
	for _, name := range names {
		g.history.Acked(history.Write{name})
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
	g.mu.Lock()
	defer g.mu.Unlock()
	r := g.untrackedCounts
	r.Stale = g.staleReads
	for _, e := range g.writesByStamp {
		r.countWrite(e)
	}
	for _, key := range g.keyOrder {
		r.LostStamps = append(r.LostStamps, g.historyByKey[key].lost...)
		r.DuplicatedStamps = append(r.DuplicatedStamps, g.historyByKey[key].duplicated...)
	}
	r.Lost, r.Duplicated = r.Lost+len(r.LostStamps), r.Duplicated+len(r.DuplicatedStamps)
	return r
}

func (r *Report) countWrite(e *writeRecord) {
	r.Written++
	switch {
	case e.acked:
		r.Acknowledged++
	case e.refused:
		r.Refused++
	default:
		r.Unknown++
	}
}

// trimHistory makes the ledger track only the last n writes of a key, once there are twice as many. The report still counts the others.
// trimHistory reports whether it did so: then the list at the key may be cut to about the same length. Without that, a program that writes
// all day would spend its time on reading everything back.
func (g *Ledger) trimHistory(key string, n int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.historyByKey[key]
	if len(a.stamps) < 2*n {
		return false
	}
	old := a.stamps[:len(a.stamps)-n]
	for _, s := range old {
		g.untrackedCounts.countWrite(g.writesByStamp[s])
		delete(g.writesByStamp, s)
	}
	a.stamps = slices.Clone(a.stamps[len(old):])
	lost, repeated := len(a.lost), len(a.duplicated)
	a.lost, a.duplicated = a.stillTracked(a.lost), a.stillTracked(a.duplicated)
	g.untrackedCounts.Lost += lost - len(a.lost)
	g.untrackedCounts.Duplicated += repeated - len(a.duplicated)
	return true
}

// stillTracked returns those of the stamps that are still tracked. It changes the slice.
func (a *keyHistory) stillTracked(stamps []Stamp) []Stamp {
	return slices.DeleteFunc(stamps, func(s Stamp) bool { return s < a.stamps[0] })
}

// stampsSkippedOnRestore is how many stamps a ledger that continues from another one leaves out: the other may have used some of them since.
const stampsSkippedOnRestore = 10_000

// ledgerSnapshot is the state of a ledger at some moment. It is small, because entries don't change any more once they have ended.
type ledgerSnapshot struct {
	Ledger  // without entries
	entries []*writeRecord
	acked   []history.Write
}

func (g *Ledger) snapshot() *ledgerSnapshot {
	g.mu.Lock()
	defer g.mu.Unlock()
	m := &ledgerSnapshot{entries: make([]*writeRecord, 0, len(g.writesByStamp))}
	m.logicalTime, m.lastStamp, m.keyOrder, m.staleReads, m.untrackedCounts, m.acked = g.logicalTime, g.lastStamp, slices.Clone(g.keyOrder), g.staleReads, g.untrackedCounts, g.history.Writes()
	m.historyByKey = cloneKeyHistories(g.historyByKey)
	for _, e := range g.writesByStamp {
		if e.ended == 0 {
			one := *e
			e = &one
		}
		m.entries = append(m.entries, e)
	}
	return m
}

// restore returns a ledger that begins at the moment.
func (m *ledgerSnapshot) restore() *Ledger {
	g := &Ledger{
		logicalTime: m.logicalTime, lastStamp: m.lastStamp + stampsSkippedOnRestore, keyOrder: slices.Clone(m.keyOrder), staleReads: m.staleReads, untrackedCounts: m.untrackedCounts,
		writesByStamp: make(map[Stamp]*writeRecord, len(m.entries)), historyByKey: cloneKeyHistories(m.historyByKey),
	}
	g.history.Acked(m.acked...)
	for _, e := range m.entries {
		g.writesByStamp[e.stamp] = e
	}
	return g
}

func cloneKeyHistories(keys map[string]*keyHistory) map[string]*keyHistory {
	c := map[string]*keyHistory{}
	for key, a := range keys {
		c[key] = &keyHistory{isList: a.isList, stamps: slices.Clone(a.stamps), lost: slices.Clone(a.lost), duplicated: slices.Clone(a.duplicated)}
	}
	return c
}

// loadKeys returns the keys that a load has written.
func (g *Ledger) loadKeys() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.keyOrder), func(key string) bool { return !strings.HasPrefix(key, load.KeyPrefix) })
}
