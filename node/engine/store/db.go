package store

import (
	"math/rand/v2"
)

// DB is one numbered database: keys with their objects, and the times at which some of them expire.
//
// Use Get to read a value, Edit to change it in place and Put to replace it. These three keep expiry, the LRU/LFU bits, memory figures and
// a running snapshot right.
type DB struct {
	ID           int
	AvgTTL       int64 // milliseconds, estimated by the active expiry
	ks           *Keyspace
	keys         *keyTable
	splitBySlot  bool // keys has a table for each slot
	expires      *Dict[int64]
	hashExpiries *expirySchedule // those whose fields expire; may be nil
	usedBytes    int64           // bytes
	expireCursor uint64          // where the active expiry continues
}

func (db *DB) table() *keyTable {
	if db.keys == nil {
		db.keys = newKeyTable(db.splitBySlot)
	}
	return db.keys
}

func (db *DB) expiryTable() *Dict[int64] {
	if db.expires == nil {
		db.expires = new(Dict[int64])
	}
	return db.expires
}

// Len returns the number of keys, including expired ones that have not been deleted yet.
func (db *DB) Len() int { return db.table().Len() - db.countHidden((*DB).KeysInSlot) }

// Expires returns the number of keys with an expiry.
func (db *DB) Expires() int { return db.expiryTable().Len() - db.countHidden((*DB).expiresInSlot) }

// Expect makes room for the given numbers of keys and expiry times in an empty database. Fit later frees what was not needed.
func (db *DB) Expect(keys, expires int) {
	db.table().Expect(keys)
	db.expiryTable().Expect(expires)
}

// Prefetch makes it faster to store the first PrefetchKeys of these keys: see Dict.Prefetch.
func (db *DB) Prefetch(keys []string) { db.table().Prefetch(keys) }

// PrefetchArgs is Prefetch for keys that are arguments of commands.
func (db *DB) PrefetchArgs(keys [][]byte) {
	var names [PrefetchKeys]string
	keys = keys[:min(len(keys), PrefetchKeys)]
	for i, key := range keys {
		names[i] = unsafeString(key)
	}
	db.Prefetch(names[:len(keys)])
}

// Fit must be called when the keys announced with Expect have been stored. It frees the space that was not needed.
func (db *DB) Fit() {
	db.table().Fit()
	db.expiryTable().Fit()
}

// Get looks up a key for reading and returns nil if it is absent or expired. It counts a hit or a miss, and marks the object as used.
func (db *DB) Get(key []byte) *Object {
	n := db.unexpiredEntry(key)
	if n == nil {
		db.recordMiss(key)
		return nil
	}
	db.ks.Stats.Hits++
	if !db.ks.Policy.LRM {
		db.ks.touch(&n.Val)
	}
	return &n.Val
}

// Look is Get without marking the object as used, for EXISTS, TYPE, TTL and the like.
func (db *DB) Look(key []byte) *Object {
	n := db.unexpiredEntry(key)
	if n == nil {
		db.recordMiss(key)
		return nil
	}
	db.ks.Stats.Hits++
	return &n.Val
}

func (db *DB) recordMiss(key []byte) {
	db.ks.Stats.Misses++
	if h := db.ks.Hooks.Missed; h != nil {
		h(db, key)
	}
}

// Peek is Get without counting and marking, for OBJECT, SCAN, look-ups before a write and the like.
func (db *DB) Peek(key []byte) *Object {
	n := db.unexpiredEntry(key)
	if n == nil {
		return nil
	}
	return &n.Val
}

// Exists reports whether the key exists, without counting and marking.
func (db *DB) Exists(key []byte) bool { return db.unexpiredEntry(key) != nil }

// Edit looks up a key in order to change its value in place. A running snapshot first gets the value as it is. Edit returns nil if the key
// is absent or expired.
func (db *DB) Edit(key []byte) *Object {
	n := db.unexpiredEntry(key)
	if n == nil {
		return nil
	}
	db.ks.beforeWrite(db, n)
	db.ks.touch(&n.Val)
	db.ks.recordEdit(db, &n.Val)
	return &n.Val
}

// unexpiredEntry returns the entry of a key. What it does with an expired key depends on the expiry mode.
func (db *DB) unexpiredEntry(key []byte) *Entry[Object] {
	n := db.table().Find(key)
	if n == nil {
		return nil
	}
	if db.expiryTable().Len() != 0 && db.ks.Expiry != ExpiryIgnore && db.isExpired(key) {
		if db.ks.Expiry == ExpiryDelete {
			db.deleteExpired(n.Key())
		}
		return nil
	}
	return n
}

func (db *DB) isExpired(key []byte) bool {
	e := db.expiryTable().Find(key)
	return e != nil && db.ks.Now > e.Val
}

// deleteExpired deletes a key because it has expired.
func (db *DB) deleteExpired(key string) {
	db.Delete([]byte(key))
	db.ks.Stats.Expired++
	if db.ks.Hooks.Expired != nil {
		db.ks.Hooks.Expired(db, key)
	}
}

// Put stores o at key, replaces what was there and removes its expiry. It returns the stored object.
func (db *DB) Put(key []byte, o Object) *Object { return db.put(key, o, false) }

// PutKeepTTL stores o at key and keeps the expiry, unless the key has expired.
func (db *DB) PutKeepTTL(key []byte, o Object) *Object { return db.put(key, o, true) }

func (db *DB) put(key []byte, o Object, keepTTL bool) *Object {
	hash := hashString(unsafeString(key))
	if n := db.entryToReplace(unsafeString(key), hash, keepTTL); n != nil {
		return db.replace(n, o)
	}
	return db.create(keyForEntry(key), hash, o)
}

// Load is PutKeepTTL for a key that is a string already. It reports whether the key is new.
func (db *DB) Load(key string, o Object) (stored *Object, added bool) {
	hash := hashString(key)
	if n := db.entryToReplace(key, hash, true); n != nil {
		return db.replace(n, o), false
	}
	return db.create(key, hash, o), true
}

// entryToReplace returns the entry of a key that is about to be stored, nil if the key is new, and handles its expiry. It deletes an expired key
// first, so that the deletion is reported and the new value does not inherit the expiry.
func (db *DB) entryToReplace(key string, hash uint64, keepTTL bool) *Entry[Object] {
	n := db.table().find(key, hash)
	if n == nil || db.expiryTable().Len() == 0 {
		return n
	}
	if db.ks.Expiry != ExpiryIgnore && db.isExpired(unsafeBytes(key)) {
		if db.ks.Expiry == ExpiryDelete {
			db.deleteExpired(n.Key())
			return nil
		}
		keepTTL = false
	}
	if !keepTTL {
		db.ks.beforeWrite(db, n) // while the expiry is still known
		db.dropExpiry(unsafeBytes(key))
	}
	return n
}

// create stores o at a key that does not exist.
func (db *DB) create(key string, hash uint64, o Object) *Object {
	n := db.table().add(key, hash)
	db.usedBytes += int64(keySize(key))
	if o.lru() == 0 { // otherwise it was moved from another key
		o.setLRU(db.ks.initialLRU())
	}
	if h := db.ks.Hooks.New; h != nil {
		h(db, n.Key())
	}
	if o.Kind() == KindList || o.Kind() == KindZSet || o.Kind() == KindStream {
		db.Grown(n.Key(), o.Kind())
	}
	return db.assign(n, o)
}

// Grown reports that a value got something that a blocked client may be waiting for.
func (db *DB) Grown(key string, kind Kind) {
	if h := db.ks.Hooks.Added; h != nil {
		h(db, key, kind)
	}
}

// releaseValue must be called when a value is about to leave its key.
func (db *DB) releaseValue(n *Entry[Object]) {
	switch h := db.ks.Hooks.Gone; {
	case n.Val.Kind() == KindHash:
		db.unscheduleFieldExpiry(n.Key())
	case n.Val.Kind() == KindStream && h != nil:
		h(db, n.Key())
	}
}

// replace stores o in place of the value at a key.
func (db *DB) replace(n *Entry[Object], o Object) *Object {
	db.ks.beforeWrite(db, n)
	db.releaseValue(n)
	db.ks.finishEdits(&n.Val)
	db.usedBytes -= int64(n.Val.Size())
	db.ks.recycleString(&n.Val)
	o.setLRU(n.Val.lru())
	if db.ks.Policy.LFU || db.ks.NoTouch {
		db.ks.touch(&n.Val)
		o.setLRU(n.Val.lru())
	} else {
		o.setLRU(db.ks.initialLRU())
	}
	return db.assign(n, o)
}

func (db *DB) assign(n *Entry[Object], o Object) *Object {
	o.snapshotEpoch = db.ks.snapshotEpoch
	if o.Kind() == KindList {
		db.ks.compressList(&o)
	}
	n.Val = o
	if o.Kind() == KindHash && o.boxed().(*Hash).expiries != nil {
		db.scheduleFieldExpiry(n)
	}
	db.usedBytes += int64(o.Size())
	return &n.Val
}

// Delete removes a key, expired or not, and reports whether it existed.
func (db *DB) Delete(key []byte) bool {
	n := db.table().Find(key)
	if n == nil {
		return false
	}
	db.ks.beforeWrite(db, n)
	db.releaseValue(n)
	db.ks.finishEdits(&n.Val)
	db.dropExpiry(key)
	db.table().Delete(key)
	db.usedBytes -= int64(keySize(n.Key()) + n.Val.Size())
	db.ks.recycleString(&n.Val)
	return true
}

// Take removes a key and returns its object unchanged, for RENAME and MOVE. expireAt is 0 if the key has no expiry.
func (db *DB) Take(key []byte) (o Object, expireAt int64, ok bool) {
	n := db.unexpiredEntry(key)
	if n == nil {
		return Object{}, 0, false
	}
	expireAt, _ = db.ExpireAt(key)
	o = n.Val
	n.Val.flags &^= flagUnshared
	db.Delete(key)
	return o, expireAt, true
}

// expiryOverhead is the size of an entry of the expiry table. The key's bytes are shared with the table of keys.
const expiryOverhead = 40

// SetExpire sets the time at which an existing key expires, in milliseconds of Unix time.
func (db *DB) SetExpire(key []byte, at int64) {
	n := db.table().Find(key)
	if n == nil {
		return
	}
	db.ks.beforeWrite(db, n)
	if db.ks.Policy.LRM {
		db.ks.touch(&n.Val)
	}
	e, added := db.expiryTable().Insert(n.Key())
	if added {
		db.usedBytes += expiryOverhead
	}
	e.Val = at
}

// Persist removes a key's expiry and reports whether it had one.
func (db *DB) Persist(key []byte) bool {
	n := db.table().Find(key)
	if n == nil {
		return false
	}
	db.ks.beforeWrite(db, n)
	return db.dropExpiry(key)
}

func (db *DB) dropExpiry(key []byte) bool {
	if db.expiryTable().Len() == 0 || db.expiryTable().Delete(key) == nil {
		return false
	}
	db.usedBytes -= expiryOverhead
	return true
}

// ExpireAt returns the time at which a key expires, in milliseconds of Unix time.
func (db *DB) ExpireAt(key []byte) (int64, bool) {
	if db.expiryTable().Len() == 0 {
		return 0, false
	}
	e := db.expiryTable().Find(key)
	if e == nil {
		return 0, false
	}
	return e.Val, true
}

// Modified tells watchers that the key has changed. Handlers call it through Ctx.Changed.
func (db *DB) Modified(key []byte) {
	if h := db.ks.Hooks.Modified; h != nil {
		h(db, key)
	}
}

// ScanKeys visits the names of keys from cursor on, including those of expired keys, and returns the next cursor: see
// Dict.Scan. In a database that is split by slot, a cursor is slot.Count × the position in a slot + that slot.
func (db *DB) ScanKeys(cursor uint64, fn func(key string)) uint64 {
	return db.table().Scan(cursor, func(n *Entry[Object]) {
		if !db.ks.hides(n.Key()) {
			fn(n.Key())
		}
	})
}

// Footprint returns the approximate memory of a key with its value in bytes, expired or not, for MEMORY USAGE. ok is false if the key does
// not exist.
func (db *DB) Footprint(key []byte) (bytes int, ok bool) {
	n := db.table().Find(key)
	if n == nil {
		return 0, false
	}
	return keySize(n.Key()) + n.Val.Size(), true
}

// Each visits all keys that have not expired until fn returns false. fn must not change the database.
func (db *DB) Each(fn func(key string, o *Object) bool) {
	db.table().Each(func(n *Entry[Object]) bool {
		return db.Expired(n.Key()) || db.ks.hides(n.Key()) || fn(n.Key(), &n.Val)
	})
}

// Expired reports whether a key has expired under the current expiry mode. It deletes nothing.
func (db *DB) Expired(key string) bool {
	if db.expiryTable().Len() == 0 || db.ks.Expiry == ExpiryIgnore {
		return false
	}
	e := db.expiryTable().FindString(key)
	return e != nil && db.ks.Now > e.Val
}

// Random returns a random key that has not expired.
func (db *DB) Random(r *rand.Rand) (string, bool) {
	// A replica does not delete expired keys: give up after a while, as Redis does.
	for tries := 100; db.Len() > 0; tries-- {
		key := db.randomVisibleKey(r)
		if db.ks.Expiry != ExpiryDelete && tries <= 0 && (db.Expires() == db.Len() || len(db.ks.hidden.ranges) > 0) {
			return key, true
		}
		if db.unexpiredEntry([]byte(key)) != nil {
			return key, true
		}
	}
	return "", false
}

// Flush empties the database and returns the number of keys it had. A running snapshot keeps the old content.
func (db *DB) Flush() int {
	n := db.table().Len()
	db.ks.Settle()
	db.keys, db.expires, db.hashExpiries, db.usedBytes, db.expireCursor, db.AvgTTL = nil, nil, nil, 0, 0, 0
	db.ks.stringPool = stringBlockPool{}
	return n
}
