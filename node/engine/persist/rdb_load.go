package persist

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"time"

	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/redis/aof"
	"redislab/node/redis/rdb"
)

// Load loads files into the keyspace. They are read and decoded on a goroutine of their own. The result is stored in batches, each in one
// hold of the lock, so that clients are answered in between. As in Redis, no client gets in before Pace.Interval bytes are loaded: with
// little data, no client is ever told to wait. The fields belong to whoever holds the lock.
type Load struct {
	Gate     Gate
	Keyspace *store.Keyspace
	Context  context.Context

	Held        bool                    // the caller keeps the lock from the first key to the last, as DEBUG RELOAD does
	Strict      bool                    // a key that exists already is an error
	KeepExpired bool                    // load expired keys too: somebody else will delete them
	NoChecksum  bool                    // rdbchecksum no
	Library     func(code string) error // loads a library of functions, under the lock; may be nil
	SlotImport  func(rdb.SlotImport)    // gets an unfinished migration before the keys, under the lock; may be nil
	BadVersion  func(version int)       // see rdb.Handler; it runs on another goroutine and may be nil
	Pulse       func()                  // runs now and then without the lock; may be nil
	Pace        func() Pace             // called now and then, under the lock; may be nil

	Since       time.Time
	Total, Done int64 // bytes
	UsedMemory  int64 // memory used by the node that wrote the file
	Keys        int64
	Aux         map[string]string // facts at the head of an RDB file
	Expired     []Key             // left out because they had expired

	holdsLock     bool  // Load has the lock
	previousBytes int64 // bytes of the files before this one
	pace          Pace  // as of the last hold of the lock
}

// Pace says how slowly a file is loaded, and how often clients are answered meanwhile.
type Pace struct {
	KeyDelay int64 // key-load-delay
	Interval int64 // loading-process-events-interval-bytes, for the first time; later batches may be shorter
}

// Key names a key of a database.
type Key struct {
	DB   int
	Name string
}

// ErrDuplicate means that a file holds a key that must not exist yet.
var ErrDuplicate = errors.New("duplicated key found in RDB file")

// RDB loads an RDB file. The caller must hold the lock. RDB returns with the lock held, so that the caller can finish in the same hold as
// the last key. Only with ErrAborted does it return without the lock.
func (l *Load) RDB(r io.Reader) error {
	l.holdsLock = true
	if l.Aux == nil {
		l.Aux = map[string]string{}
	}
	every := int64(maxBatchBytes)
	if l.Pace != nil {
		l.pace = l.Pace()
		every = min(every, l.pace.Interval)
	}
	a := startRDBPrefetch(r, rdb.Handler{
		Databases: l.Keyspace.Databases(), NoChecksum: l.NoChecksum, Every: every,
		Newest: data.NewestReadableRDB(l.Keyspace.Limits.Speaks), BadVersion: l.BadVersion,
	}, l.Keyspace.Limits)
	defer a.stop()
	for {
		b := <-a.full
		if !l.enter(len(b.names)) {
			return ErrAborted
		}
		err := l.storeBatch(b)
		if err == nil {
			err = rethrowIfPanic(b.err)
		}
		if err == nil && !b.isLast {
			err = l.Context.Err()
		}
		if err != nil || b.isLast {
			return err
		}
		a.empty <- b
		l.leave()
	}
}

// Commands passes the commands of an append-only file to run, which is called under the lock. Callers must hold the lock as for RDB. The
// error is io.EOF when all is well.
func (l *Load) Commands(r *aof.Reader, run func(*aof.Batch) error) error {
	l.holdsLock = true
	a := startCommandPrefetch(r)
	defer a.stop()
	for {
		b := <-a.full
		if !l.enter(b.Len()) {
			return ErrAborted
		}
		if err := run(&b.Batch); err != nil {
			return err
		}
		l.Done = l.previousBytes + b.End
		if b.err != nil {
			l.shrinkToFit()
			return rethrowIfPanic(b.err)
		}
		if err := l.Context.Err(); err != nil {
			return err
		}
		a.empty <- b
		l.leave()
	}
}

// NextFile must be called between two files, so that Done counts both.
func (l *Load) NextFile() { l.previousBytes = l.Done }

// enter takes the lock to store a number of keys or commands, after the delay that key-load-delay asks for. The directive exists to make a load
// last long enough to watch, so clients get in during the delay, however little is loaded.
func (l *Load) enter(keys int) bool {
	if l.Held {
		return true
	}
	if delay := delayForKeys(keys, l.pace.KeyDelay); delay > 0 {
		if l.holdsLock {
			l.holdsLock = false
			l.Gate.Leave()
		}
		l.Gate.Wait(delay, l.Context.Done())
	}
	if !l.holdsLock {
		l.holdsLock = l.Gate.Enter()
	}
	return l.holdsLock
}

// leave lets clients in for a moment, unless the load has only just begun.
func (l *Load) leave() {
	if l.Held {
		return
	}
	if l.Pace != nil {
		l.pace = l.Pace()
	}
	if l.Done < l.pace.Interval {
		return
	}
	l.holdsLock = false
	l.Gate.Leave()
	if l.Pulse != nil {
		l.Pulse()
	}
	runtime.Gosched()
}

// minEntryBytes is about the smallest size of a key and its value in a file.
const minEntryBytes = 8

// storeBatch stores a batch.
func (l *Load) storeBatch(b *loadBatch) error {
	for _, f := range b.auxFields {
		l.Aux[f[0]] = f[1]
		if f[0] == "used-mem" {
			l.UsedMemory, _ = strconv.ParseInt(f[1], 10, 64)
		}
	}
	for _, code := range b.libraries {
		if l.Library == nil {
			break
		}
		if err := l.Library(code); err != nil {
			return fmt.Errorf("Failed creating the library of functions: %w", err)
		}
	}
	for _, job := range b.imports {
		if l.SlotImport != nil {
			l.SlotImport(job)
		}
	}
	db := l.Keyspace.DB(b.db)
	if b.hasSizeHint {
		limit := uint64(l.Total / minEntryBytes) // trust the numbers only up to what the file can hold
		db.Expect(int(min(b.keyCountHint, limit)), int(min(b.expiryCountHint, limit)))
	}
	for i := range b.names {
		if i%store.PrefetchKeys == 0 {
			db.Prefetch(b.names[i:])
		}
		if err := l.storeKey(db, b.names[i], &b.values[i]); err != nil {
			return err
		}
	}
	if b.isLast {
		l.shrinkToFit()
	}
	if b.bytesRead > 0 {
		l.Done = l.previousBytes + b.bytesRead
	}
	return nil
}

// shrinkToFit frees the space that was reserved for more keys than the file had.
func (l *Load) shrinkToFit() {
	for i := range l.Keyspace.Databases() {
		l.Keyspace.DB(i).Fit()
	}
}

// storeKey stores one key, or leaves it out if it has expired.
func (l *Load) storeKey(db *store.DB, key string, v *loadedValue) error {
	meta := &v.meta
	if meta.HasExpire && meta.ExpireMS < l.Keyspace.Now && !l.KeepExpired {
		l.Expired = append(l.Expired, Key{db.ID, key})
		return nil
	}
	l.Keys++
	o, added := db.Load(key, v.o)
	if l.Strict && !added {
		return fmt.Errorf("%w: '%s' in DB %d", ErrDuplicate, key, db.ID)
	}
	if meta.HasExpire {
		db.SetExpire([]byte(key), meta.ExpireMS)
	}
	if meta.HasIdle {
		l.Keyspace.SetIdle(o, int64(meta.Idle))
	}
	if meta.HasFreq {
		l.Keyspace.SetFreq(o, meta.Freq)
	}
	return nil
}
