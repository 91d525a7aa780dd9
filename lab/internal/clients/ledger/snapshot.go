package ledger

import "slices"

// stampsSkippedOnRestore is how many stamps an account that continues from another one leaves out: the other may have used some of them since.
const stampsSkippedOnRestore = 10_000

// Snapshot is the state of an account at some moment. It is small, because writes don't change any more once they have ended.
type Snapshot struct {
	now       Time
	lastStamp Stamp
	writes    []*Write
	byKey     map[string]*keyHistory
	keyOrder  []string
	untracked Counts
}

// Snapshot returns the account's present state.
func (a *Account) Snapshot() Snapshot {
	a.mu.Lock()
	defer a.mu.Unlock()
	writes := make([]*Write, 0, len(a.writes))
	for _, w := range a.writes {
		if w.ended == 0 {
			one := *w
			w = &one
		}
		writes = append(writes, w)
	}
	return Snapshot{a.now, a.lastStamp, writes, cloneHistories(a.byKey), slices.Clone(a.keyOrder), a.untracked}
}

// Restore makes the account continue from a snapshot.
func (a *Account) Restore(s Snapshot) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.now, a.lastStamp, a.untracked = s.now, s.lastStamp+stampsSkippedOnRestore, s.untracked
	a.byKey, a.keyOrder = cloneHistories(s.byKey), slices.Clone(s.keyOrder)
	a.writes = make(map[Stamp]*Write, len(s.writes))
	for _, w := range s.writes {
		a.writes[w.Stamp] = w
	}
}

func cloneHistories(byKey map[string]*keyHistory) map[string]*keyHistory {
	c := map[string]*keyHistory{}
	for key, h := range byKey {
		c[key] = &keyHistory{h.isList, slices.Clone(h.stamps), h.Finding} // a Finding is replaced, never changed
	}
	return c
}

// LastStamp returns the stamp of the latest write.
func (a *Account) LastStamp() Stamp {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.lastStamp
}

// EmptyAfter returns the snapshot of an account that knows no writes, and uses only stamps above last.
func EmptyAfter(last Stamp) Snapshot { return Snapshot{lastStamp: last} }
