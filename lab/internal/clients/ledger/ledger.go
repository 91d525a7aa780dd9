// Package ledger keeps the account behind lab.Ledger: which writes were acknowledged, and which of them a reader has missed. It sends no
// commands. The caller tells it what the server has answered:
//
//	w, _ := account.Begin("k", false)
//	account.End(w, ledger.Acknowledged)
//	lost := account.Missed("k", stampOnServer, account.Now())
package ledger

import (
	"slices"
	"strconv"
	"sync"

	"redislab/lab/base/lists"
)

// Stamp identifies a write. Later writes have higher stamps; 0 means no write.
type Stamp = uint64

// Time is logical time, which orders the starts and ends of operations.
type Time uint64

// Outcome is what the server has answered to a write.
type Outcome uint8

// The outcomes of a write.
const (
	Unknown      Outcome = iota // no answer: it may take effect at any time
	Acknowledged                // OK
	Refused                     // an error, so it has no effect
)

// Account is safe for concurrent use. The zero value is empty.
type Account struct {
	mu        sync.Mutex
	now       Time
	lastStamp Stamp
	writes    map[Stamp]*Write
	byKey     map[string]*keyHistory
	keyOrder  []string // keys, in the order of their first use
	untracked Counts   // stale reads, and the writes that Trim has dropped
}

// Write is one write. It may take effect at any time between began and ended; ended is 0 while the end is not known.
type Write struct {
	Stamp        Stamp
	began, ended Time
	outcome      Outcome
}

func (w *Write) wasAckedBefore(t Time) bool { return w.outcome == Acknowledged && w.ended < t }

type keyHistory struct {
	isList bool
	stamps []Stamp
	Finding
}

// Finding is what is wrong with the value of a key. The stamps are in ascending order.
type Finding struct{ Lost, Duplicated []Stamp }

// Counts says how many writes and reads have had each fate.
type Counts struct{ Written, Acknowledged, Refused, Unknown, Lost, Stale, Duplicated int }

func (c *Counts) add(w *Write) {
	c.Written++
	switch w.outcome {
	case Acknowledged:
		c.Acknowledged++
	case Refused:
		c.Refused++
	default:
		c.Unknown++
	}
}

// Now returns a time after all that has happened so far.
func (a *Account) Now() Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.now++
	return a.now
}

// Begin starts a write that sets a key, or appends to its list. It returns false if the key was used in the other way before.
func (a *Account) Begin(key string, isList bool) (*Write, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byKey == nil {
		a.writes, a.byKey = map[Stamp]*Write{}, map[string]*keyHistory{}
	}
	h := a.byKey[key]
	if h == nil {
		h = &keyHistory{isList: isList}
		a.byKey[key] = h
		a.keyOrder = append(a.keyOrder, key)
	}
	if h.isList != isList {
		return nil, false
	}
	a.lastStamp++
	a.now++
	w := &Write{Stamp: a.lastStamp, began: a.now}
	a.writes[w.Stamp] = w
	h.stamps = append(h.stamps, w.Stamp)
	return w, true
}

// End records the outcome of a write.
func (a *Account) End(w *Write, outcome Outcome) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if outcome != Unknown {
		a.now++
		w.outcome, w.ended = outcome, a.now
	}
}

// Keys returns the keys in the order of their first use.
func (a *Account) Keys() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.keyOrder)
}

// Lookup reports whether a key is a list, and whether anybody has begun to write it.
func (a *Account) Lookup(key string) (isList, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	h := a.byKey[key]
	return h != nil && h.isList, h != nil
}

// Missed returns the writes to key that a reader has missed if it gets the write seen: they were acknowledged before now, and began after
// the write seen had ended. Writes that overlap may take effect in either order, so they don't count.
func (a *Account) Missed(key string, seen Stamp, now Time) []Stamp {
	a.mu.Lock()
	defer a.mu.Unlock()
	h := a.byKey[key]
	if h == nil {
		return nil
	}
	var seenEnd Time // stays 0 without a value, or with one that Trim has dropped: then every acknowledged write is newer
	if seen >= h.stamps[0] {
		w := a.writes[seen]
		if w == nil || w.ended == 0 {
			return nil // nobody knows when it took effect
		}
		seenEnd = w.ended
	}
	var missed []Stamp
	for _, s := range slices.Backward(h.stamps) {
		w := a.writes[s]
		if w.began <= seenEnd {
			break // all earlier writes began before that too
		}
		if w.wasAckedBefore(now) {
			missed = append(missed, s)
		}
	}
	slices.Reverse(missed)
	return missed
}

// CompareList compares the values of a list, whose reading began at now, with the writes to its key.
func (a *Account) CompareList(key string, values []string, now Time) (f Finding) {
	count := map[string]int{}
	for _, v := range values {
		count[v]++
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.byKey[key].stamps {
		switch n := count[strconv.FormatUint(s, 10)]; {
		case n == 0 && a.writes[s].wasAckedBefore(now):
			f.Lost = append(f.Lost, s)
		case n > 1:
			f.Duplicated = append(f.Duplicated, s)
		}
	}
	return f
}

// CountStaleRead counts a read that has missed a write.
func (a *Account) CountStaleRead() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.untracked.Stale++
}

// Record replaces the earlier findings of some keys. It removes the writes that are no longer tracked from found.
func (a *Account) Record(found map[string]Finding) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for key, f := range found {
		h := a.byKey[key]
		h.Finding = h.stillTracked(f)
		found[key] = h.Finding
	}
}

// stillTracked returns a copy of f without the writes that Trim has dropped.
func (h *keyHistory) stillTracked(f Finding) Finding {
	isTracked := func(s Stamp) bool { return s >= h.stamps[0] }
	return Finding{lists.Filter(f.Lost, isTracked), lists.Filter(f.Duplicated, isTracked)}
}

// Report returns the counts so far, and the recorded findings about writes that are still tracked.
func (a *Account) Report() (c Counts, f Finding) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c = a.untracked
	for _, w := range a.writes {
		c.add(w)
	}
	for _, key := range a.keyOrder {
		f.Lost = append(f.Lost, a.byKey[key].Lost...)
		f.Duplicated = append(f.Duplicated, a.byKey[key].Duplicated...)
	}
	c.Lost, c.Duplicated = c.Lost+len(f.Lost), c.Duplicated+len(f.Duplicated)
	return c, f
}

// Trim makes the account track only the last n writes of a key, once there are twice as many. The report still counts the others.
// Trim reports whether it did so: then the list at the key may be cut to about the same length. Without that, a program that writes
// all day would spend its time on reading everything back.
func (a *Account) Trim(key string, n int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	h := a.byKey[key]
	if len(h.stamps) < 2*n {
		return false
	}
	old := h.stamps[:len(h.stamps)-n]
	for _, s := range old {
		a.untracked.add(a.writes[s])
		delete(a.writes, s)
	}
	h.stamps = slices.Clone(h.stamps[len(old):])
	kept := h.stillTracked(h.Finding)
	a.untracked.Lost += len(h.Lost) - len(kept.Lost)
	a.untracked.Duplicated += len(h.Duplicated) - len(kept.Duplicated)
	h.Finding = kept
	return true
}

// LostBeforeTrim returns how many of the writes that Trim has dropped were lost.
func (a *Account) LostBeforeTrim() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.untracked.Lost
}
