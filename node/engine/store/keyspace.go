package store

import (
	"math/rand/v2"

	"redislab/node/engine/stream"
	"redislab/node/redis/lzf"
	"redislab/node/redis/version"
)

// ExpiryMode says how look-ups treat an expired key.
type ExpiryMode uint8

const (
	// ExpiryDelete deletes the key and calls Hooks.Expired. A master uses it.
	ExpiryDelete ExpiryMode = iota
	// ExpiryHide treats the key as absent and leaves it for the master to delete. A replica uses it.
	ExpiryHide
	// ExpiryIgnore treats the key as if it had not expired. It is for commands that come from the master, and for loading.
	ExpiryIgnore
)

// Hooks are called by the keyspace while a command runs. Each may be nil.
type Hooks struct {
	// Modified is called for each key whose value, expiry or existence changed.
	Modified func(db *DB, key []byte)
	// Expired is called after a key was deleted because it had expired.
	Expired func(db *DB, key string)
	// FieldExpired is called after a field of a hash was deleted because it had expired. Its arguments are valid until it returns.
	FieldExpired func(db *DB, key, field []byte)
	// Added is called when a list, a sorted set or a stream is stored at a key that did not exist, and by Grown: blocked clients may now be
	// served. As in Redis 7.0, a value that replaces another one wakes nobody.
	Added func(db *DB, key string, kind Kind)
	// Gone is called when a stream is deleted or replaced by another value: clients may still be blocked on it.
	Gone func(db *DB, key string)
	// New is called when a key is created (event class 'n').
	New func(db *DB, key string)
	// Missed is called when a key is read that does not exist (event class 'm').
	Missed func(db *DB, key []byte)
}

// Keyspace is the set of numbered databases. It does no I/O and reads no clock. The caller sets Now (milliseconds of Unix time) and Expiry
// before it runs a command.
type Keyspace struct {
	Now    int64
	Expiry ExpiryMode
	Policy Policy
	Hooks  Hooks
	Rand   *rand.Rand
	Stats  Stats
	Limits Limits

	NoTouch bool // look-ups and overwrites don't count as a use

	dbs                 []*DB
	hidden              hiddenSlots
	pendingEdits        []pendingEdit // values that Edit returned during this command
	stringPool          stringBlockPool
	spareLimitReduction int   // by how much LimitSpares has lowered maxSpareBytes
	loans               Loans // a running snapshot counts as one
	runningWalk         *Walk
	evictionPool        []evictionCandidate // for eviction, see evict.go
	lastVictimDB        int                 // database that the last random victim came from
	packer              *lzf.Packer         // nil before the first list is compressed
	snapshotEpoch       uint16              // objects with this epoch were created or saved since the snapshot began
}

// Stats are counters that INFO prints.
type Stats struct {
	Hits, Misses, Expired, Evicted int64
	ExpiredFields                  int64
	ExpiredStale                   float64
	ExpiredTimeCapReached          int64
}

// Policy says what the 24 bits of usage data in each object mean.
type Policy struct {
	LFU          bool
	LRM          bool // least recently modified: reading a key doesn't count as using it
	LFULogFactor int
	LFUDecayTime int
}

// Limits are the thresholds up to which values keep their small encodings: see "ADVANCED CONFIG" in redis.conf.
type Limits struct {
	Speaks                 version.Version // decides which encodings there are
	HashEntries, HashValue int
	ZSetEntries, ZSetValue int
	SetIntEntries          int
	SetEntries, SetValue   int
	ListSize               int    // list-max-listpack-size: > 0 entries, -1 … -5 size classes
	ListDepth              int    // list-compress-depth
	ListPlain              uint32 // size from which an element of a new list gets a node of its own; 0 means 1 GB
	Stream                 stream.Limits
}

// DefaultLimits returns the defaults of Redis 7.0.
func DefaultLimits() Limits {
	return Limits{Speaks: version.Redis70, SetEntries: 128, SetValue: 64, HashEntries: 512, HashValue: 64, ZSetEntries: 128, ZSetValue: 64, SetIntEntries: 512, ListSize: -2,
		Stream: stream.DefaultLimits()}
}

type pendingEdit struct {
	db         *DB
	o          *Object
	sizeBefore int
}

// NewKeyspace returns a keyspace with n empty databases.
func NewKeyspace(n int, r *rand.Rand) *Keyspace {
	ks := &Keyspace{Rand: r, Limits: DefaultLimits(), snapshotEpoch: 1}
	for i := range n {
		ks.dbs = append(ks.dbs, &DB{ID: i, ks: ks})
	}
	return ks
}

// DB returns database i, or nil if i is out of range.
func (ks *Keyspace) DB(i int) *DB {
	if i < 0 || i >= len(ks.dbs) {
		return nil
	}
	return ks.dbs[i]
}

// Databases returns the number of databases.
func (ks *Keyspace) Databases() int { return len(ks.dbs) }

// Used returns the approximate memory of all keys and values in bytes, as of the last Settle.
func (ks *Keyspace) Used() int64 {
	var total int64
	for _, db := range ks.dbs {
		total += db.usedBytes
	}
	return total
}

// Settle updates the memory figures for what a command changed in place. It must be called after each command.
func (ks *Keyspace) Settle() {
	for i := range ks.pendingEdits {
		ks.pendingEdits[i].accountSize()
		ks.pendingEdits[i] = pendingEdit{}
	}
	ks.pendingEdits = ks.pendingEdits[:0]
	ks.stringPool.reclaim()
}

// recordEdit records the size that an object had before this command. Only the first call for an object counts.
func (ks *Keyspace) recordEdit(db *DB, o *Object) {
	for i := range ks.pendingEdits {
		if ks.pendingEdits[i].o == o {
			return
		}
	}
	ks.pendingEdits = append(ks.pendingEdits, pendingEdit{db, o, o.Size()})
}

// compressList compresses a list's inner nodes if the list has list-compress-depth.
func (ks *Keyspace) compressList(o *Object) {
	if l, ok := o.boxed().(*List); ok && l.compressDepth > 0 {
		if ks.packer == nil {
			ks.packer = new(lzf.Packer)
		}
		l.compressInner(ks.packer)
	}
}

func (e *pendingEdit) accountSize() {
	if e.o != nil {
		if e.o.Kind() == KindList {
			e.db.ks.compressList(e.o)
		}
		e.db.usedBytes += int64(e.o.Size() - e.sizeBefore)
	}
	e.o = nil
}

// finishEdits settles the edits of an object that is about to leave the keyspace.
func (ks *Keyspace) finishEdits(o *Object) {
	for i := range ks.pendingEdits {
		if ks.pendingEdits[i].o == o {
			ks.pendingEdits[i].accountSize()
		}
	}
}

// Swap exchanges the content of two databases (SWAPDB).
func (ks *Keyspace) Swap(a, b int) {
	ks.Settle()
	x, y := ks.dbs[a], ks.dbs[b]
	x.keys, y.keys = y.keys, x.keys
	x.expires, y.expires = y.expires, x.expires
	x.hashExpiries, y.hashExpiries = y.hashExpiries, x.hashExpiries
	x.usedBytes, y.usedBytes = y.usedBytes, x.usedBytes
	x.AvgTTL, y.AvgTTL = y.AvgTTL, x.AvgTTL
	x.expireCursor, y.expireCursor = y.expireCursor, x.expireCursor
}

// Sibling returns an empty keyspace with the same settings, for data that may replace the data of this one.
func (ks *Keyspace) Sibling() *Keyspace {
	other := NewKeyspace(len(ks.dbs), ks.Rand)
	other.Now, other.Limits, other.Policy = ks.Now, ks.Limits, ks.Policy
	for i, db := range ks.dbs {
		other.dbs[i].splitBySlot = db.splitBySlot
	}
	return other
}

// Adopt takes over the data of a keyspace from Sibling, which must not be used any more. No snapshot may be under way.
func (ks *Keyspace) Adopt(other *Keyspace) {
	ks.Settle()
	other.Settle()
	for i, db := range ks.dbs {
		from := other.dbs[i]
		db.keys, db.expires, db.usedBytes, db.AvgTTL, db.expireCursor = from.keys, from.expires, from.usedBytes, from.AvgTTL, 0
		db.hashExpiries = from.hashExpiries
	}
	ks.evictionPool = nil
}

// Size returns the number of keys in all databases, including hidden ones.
func (ks *Keyspace) Size() int {
	total := 0
	for _, db := range ks.dbs {
		total += db.table().Len()
	}
	return total
}
