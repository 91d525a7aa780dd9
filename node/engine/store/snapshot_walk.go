package store

// A Walk visits the whole keyspace as it was when the walk began, piece by piece while commands keep running.
//
// Redis forks and lets the kernel copy the pages that change. We do the same by key. Step walks over the tables and passes every object to
// emit. Before a command changes or deletes an object that the walk has not reached yet, that object is emitted first. The object's epoch
// tells whether this is necessary: it equals the keyspace's epoch if the object is new or was emitted. emit is called under the caller's
// lock, and should only copy the object out, so that its cost is bounded by the size of one value.
type Walk struct {
	ks      *Keyspace
	emit    func(Saved)
	dbs     []walkedDB
	dbIndex int    // dbs[dbIndex] is being walked
	cursor  uint64 // in dbs[dbIndex]
	done    bool
}

// Saved is one key of a snapshot. Object is valid only during the call.
type Saved struct {
	DB       int
	Key      string
	Object   *Object
	ExpireAt int64 // milliseconds of Unix time, 0 without an expiry
}

// walkedDB is one database. It refers to the tables themselves, so it is not affected by FLUSHDB and SWAPDB, which give the database other
// tables.
type walkedDB struct {
	id      int
	keys    *keyTable
	expires *Dict[int64]
}

// BeginWalk starts a walk, for a snapshot for example. It returns nil if another one is under way.
func (ks *Keyspace) BeginWalk(emit func(Saved)) *Walk {
	if ks.runningWalk != nil {
		return nil
	}
	ks.nextEpoch()
	w := &Walk{ks: ks, emit: emit, dbs: ks.dbsWithKeys()}
	ks.runningWalk = w
	ks.Borrow()
	return w
}

func (ks *Keyspace) dbsWithKeys() (dbs []walkedDB) {
	for _, db := range ks.dbs {
		if db.table().Len() > 0 {
			dbs = append(dbs, walkedDB{db.ID, db.table(), db.expiryTable()})
		}
	}
	return dbs
}

// nextEpoch marks every object as not emitted yet.
func (ks *Keyspace) nextEpoch() {
	ks.snapshotEpoch++
	if ks.snapshotEpoch != 0 {
		return
	}
	for _, db := range ks.dbs {
		db.table().Each(func(n *Entry[Object]) bool { n.Val.snapshotEpoch = 0; return true })
	}
	ks.snapshotEpoch = 1
}

// Parts returns three numbers for each database: its ID, its number of keys and its number of keys with an expiry.
func (w *Walk) Parts() [][3]int { return countKeys(w.dbs) }

// Parts returns what [Walk.Parts] would return for a walk that begins now.
func (ks *Keyspace) Parts() [][3]int { return countKeys(ks.dbsWithKeys()) }

func countKeys(dbs []walkedDB) (counts [][3]int) {
	for _, p := range dbs {
		counts = append(counts, [3]int{p.id, p.keys.Len(), p.expires.Len()})
	}
	return counts
}

// Step walks up to n buckets and reports whether the whole keyspace has been emitted.
func (w *Walk) Step(n int) bool {
	for i := 0; i < n && w.dbIndex < len(w.dbs); i++ {
		p := w.dbs[w.dbIndex]
		if i%PrefetchKeys == 0 {
			p.keys.PrefetchScan(w.cursor, min(n-i, PrefetchKeys))
		}
		w.cursor = p.keys.Scan(w.cursor, func(e *Entry[Object]) { w.emitOnce(p, e) })
		if w.cursor == 0 {
			w.dbIndex++
		}
	}
	w.done = w.dbIndex == len(w.dbs)
	return w.done
}

// Close ends the walk, finished or not.
func (w *Walk) Close() {
	if w.ks.runningWalk == w {
		w.ks.runningWalk = nil
		w.ks.GiveBack()
	}
}

func (w *Walk) emitOnce(p walkedDB, n *Entry[Object]) {
	if n.Val.snapshotEpoch == w.ks.snapshotEpoch {
		return
	}
	n.Val.snapshotEpoch = w.ks.snapshotEpoch
	w.emit(p.saved(n))
}

func (p walkedDB) saved(n *Entry[Object]) Saved {
	var at int64
	if p.expires.Len() != 0 {
		if e := p.expires.FindString(n.Key()); e != nil {
			at = e.Val
		}
	}
	return Saved{DB: p.id, Key: n.Key(), Object: &n.Val, ExpireAt: at}
}

// AllSaved yields the keys that a walk would emit, in one go. It doesn't disturb a walk that is under way.
func (ks *Keyspace) AllSaved(yield func(Saved) bool) {
	for _, db := range ks.dbs {
		p := walkedDB{db.ID, db.table(), db.expiryTable()}
		more := true
		p.keys.Each(func(n *Entry[Object]) bool {
			more = yield(p.saved(n))
			return more
		})
		if !more {
			return
		}
	}
}

// beforeWrite passes the object to a running walk, if necessary, before it is changed.
func (ks *Keyspace) beforeWrite(db *DB, n *Entry[Object]) {
	if ks.runningWalk == nil || n.Val.snapshotEpoch == ks.snapshotEpoch {
		return
	}
	for _, p := range ks.runningWalk.dbs {
		if p.keys == db.keys {
			ks.runningWalk.emitOnce(p, n)
			return
		}
	}
}
