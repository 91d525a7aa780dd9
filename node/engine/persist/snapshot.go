package persist

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"redislab/node/base/thread"
	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
)

// Gate is the execution lock of a node. Enter returns false, without the lock, when the node has ended. HasEagerWaiter reports whether a thread
// that clients wait for is waiting for the lock; background work should then leave. Wait waits without the lock, on the node's clock, until
// d is over, stop is closed or the node has ended.
type Gate interface {
	Enter() bool
	Leave()
	HasEagerWaiter() bool
	Wait(d time.Duration, stop <-chan struct{})
}

// Purpose is what a snapshot is made for.
type Purpose int

// The purposes of snapshots.
const (
	ForSave     Purpose = iota // SAVE and the like: nobody else gets in meanwhile
	ForBgsave                  // an RDB file
	ForReplicas                // a full sync
	ForRewrite                 // the base of the append-only file
)

// SnapshotConfig says what a snapshot contains, and in which format.
type SnapshotConfig struct {
	Purpose     Purpose
	Commands    bool             // instead of an RDB file
	RDB         rdb.Options      // its version is raised to 12 if fields of a hash expire
	KeepVersion bool             // Encode fails instead
	Aux         [][2]string      // facts at the head of an RDB file
	Libraries   []string         // of functions: their texts
	Imports     []rdb.SlotImport // only version 80 has them
	Idle        bool             // save how long keys have been idle
	Freq        bool             // save how often keys are used
	KeyDelay    int64            // rdb-key-save-delay; it does not delay what is written under the lock
}

// Snapshot is one walk over the keyspace while commands keep running. There is only one at a time, as Redis has only one child process. The fields
// belong to whoever holds the lock.
type Snapshot struct {
	SnapshotConfig
	Began       time.Time
	Keys, Total int64
	Delay       time.Duration // how long Encode waits before it writes; it may be set until Encode is called

	gate    Gate
	ks      *store.Keyspace
	walk    *store.Walk
	format  snapshotFormat
	batch   snapshotBatch // taken out, but not handed to the writer yet
	db      int
	dbSizes map[int][2]int // database → keys, keys with expiry
	loans   *store.Loans   // nil while the caller of EncodeLocked keeps the lock
	aborted bool
	refusal error         // why the data can't be written at all
	quit    chan struct{} // closed by Abort
	ended   chan struct{} // closed by End
}

// ErrAborted ends a snapshot or a load that nobody wants any more, because of SHUTDOWN, FLUSHALL or a killed node.
var ErrAborted = errors.New("the snapshot was aborted")

// BeginSnapshot starts a walk. The caller must hold the lock. It returns nil while another walk is under way.
func BeginSnapshot(gate Gate, ks *store.Keyspace, now time.Time, c SnapshotConfig) *Snapshot {
	s := newSnapshot(gate, ks, now, c)
	s.walk = ks.BeginWalk(s.addKey)
	if s.walk == nil {
		return nil
	}
	s.setSizes(s.walk.Parts())
	return s
}

func newSnapshot(gate Gate, ks *store.Keyspace, now time.Time, c SnapshotConfig) *Snapshot {
	tooOld := !c.Commands && c.RDB.Version < rdb.Version12 && ks.HasExpiringFields()
	if tooOld && !c.KeepVersion {
		c.RDB.Version = rdb.Version12
	}
	s := &Snapshot{SnapshotConfig: c, Began: now, gate: gate, ks: ks, db: -1, dbSizes: map[int][2]int{}, loans: ks.Loans(), quit: make(chan struct{}), ended: make(chan struct{})}
	if tooOld && c.KeepVersion {
		s.refusal = fmt.Errorf("Can't store a hash with expiring fields in RDB version %d", c.RDB.Version)
	}
	if c.Commands {
		s.format = &commandFormat{libraries: c.Libraries}
	} else {
		s.format = &rdbFormat{options: c.RDB, aux: c.Aux, libraries: c.Libraries, imports: c.Imports, lockedSerializer: rdb.NewSerializer(c.RDB.Compress)}
	}
	return s
}

// EncodeKeyspace writes a snapshot of ks to w while the caller holds the lock. Another snapshot may be under way.
func EncodeKeyspace(w io.Writer, ks *store.Keyspace, c SnapshotConfig) error {
	return newSnapshot(nil, ks, time.Time{}, c).encodeAtOnce(w)
}

// SaveKeyspace is like EncodeKeyspace, and also writes the size of each database, as any saved RDB file has it.
func SaveKeyspace(w io.Writer, ks *store.Keyspace, c SnapshotConfig) error {
	s := newSnapshot(nil, ks, time.Time{}, c)
	s.setSizes(ks.Parts())
	return s.encodeAtOnce(w)
}

// setSizes takes the sizes of the databases from the result of store.Walk.Parts.
func (s *Snapshot) setSizes(parts [][3]int) {
	for _, p := range parts {
		s.dbSizes[p[0]] = [2]int{p[1], p[2]}
		s.Total += int64(p[1])
	}
}

// encodeAtOnce writes all keys without a walk.
func (s *Snapshot) encodeAtOnce(w io.Writer) error {
	if s.refusal != nil {
		return s.refusal
	}
	s.loans = nil
	if err := s.format.begin(w); err != nil {
		return err
	}
	for key := range s.ks.AllSaved {
		s.addKey(key)
		if err := s.batch.write(s.format, func() {}); err != nil {
			return err
		}
		s.batch.reset()
	}
	return s.format.end()
}

// addKey adds one key to the batch. The keyspace calls it under the lock.
func (s *Snapshot) addKey(k store.Saved) {
	if k.DB != s.db {
		s.db = k.DB
		if sizes, first := s.dbSizes[k.DB]; first {
			s.batch.selectDatabase(s.format, k.DB, &sizes)
			delete(s.dbSizes, k.DB)
		} else {
			s.batch.selectDatabase(s.format, k.DB, nil)
		}
	}
	meta := rdb.Meta{}
	if k.ExpireAt != 0 {
		meta = rdb.Expires(k.ExpireAt)
	}
	switch {
	case s.Freq:
		meta.HasFreq, meta.Freq = true, uint8(s.ks.Freq(k.Object))
	case s.Idle:
		meta.HasIdle, meta.Idle = true, uint64(s.ks.Idle(k.Object))
	}
	s.batch.add(s.format, s.loans, meta, k.Key, k.Object)
	s.Keys++
}

// Abort makes the writer give up. The caller must hold the lock.
func (s *Snapshot) Abort() {
	if !s.aborted {
		s.aborted = true
		close(s.quit)
	}
}

// Aborted reports whether Abort was called. The caller must hold the lock.
func (s *Snapshot) Aborted() bool { return s.aborted }

// End ends the walk, finished or not. The caller must hold the lock.
func (s *Snapshot) End() {
	s.walk.Close()
	select {
	case <-s.ended:
	default:
		close(s.ended)
	}
}

// Ended returns a channel that End closes.
func (s *Snapshot) Ended() <-chan struct{} { return s.ended }

// Encode writes the whole snapshot to w, piece by piece. It must be called without the lock.
func (s *Snapshot) Encode(w io.Writer) error {
	if s.refusal != nil {
		return s.refusal
	}
	if s.Delay > 0 {
		s.gate.Wait(s.Delay, s.quit)
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	turns := thread.NewYielder()
	defer turns.End()
	if err := s.format.begin(yieldingWriter{w, turns}); err != nil {
		return err
	}
	if !s.gate.Enter() {
		return ErrAborted
	}
	s.ks.Borrow()
	s.gate.Leave()
	defer s.returnLoans()
	var taken snapshotBatch
	for done := false; !done; {
		taken.reset()
		aborted := false
		running := s.withLock(func() {
			if aborted = s.aborted; aborted {
				return
			}
			for more := true; more; more = !done && !s.batch.full() && !s.gate.HasEagerWaiter() {
				done = s.walk.Step(16)
			}
			taken, s.batch = s.batch, taken
		})
		if !running || aborted {
			return ErrAborted
		}
		if err := taken.write(s.format, turns.MaybeYield); err != nil {
			return err
		}
		if delay := delayForKeys(len(taken.items), s.KeyDelay); delay > 0 {
			s.gate.Wait(delay, s.quit)
		}
	}
	return s.format.end()
}

// delegator is a Gate that can let another thread run a function inside: see host.Host.Delegate.
type delegator interface {
	Delegate(fn, yield func()) bool
}

// withLock runs fn under the lock. It returns false when the node has ended.
func (s *Snapshot) withLock(fn func()) bool {
	if d, ok := s.gate.(delegator); ok {
		return d.Delegate(fn, thread.Yield)
	}
	if !s.gate.Enter() {
		return false
	}
	defer s.gate.Leave()
	fn()
	return true
}

// yieldingWriter lets other threads run after each write. A large value takes many writes, without the lock and without any other break.
type yieldingWriter struct {
	io.Writer
	turns *thread.Yielder
}

func (w yieldingWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.turns.MaybeYield()
	return n, err
}

func (s *Snapshot) returnLoans() {
	if s.gate.Enter() {
		s.ks.GiveBack()
		s.gate.Leave()
	}
}

// EncodeLocked writes the whole snapshot to w while the caller holds the lock.
func (s *Snapshot) EncodeLocked(w io.Writer) error {
	s.loans = nil
	if err := s.format.begin(w); err != nil {
		return err
	}
	for done := false; !done; {
		done = s.walk.Step(snapshotBatchKeys)
		if err := s.batch.write(s.format, func() {}); err != nil {
			return err
		}
		s.batch.reset()
	}
	return s.format.end()
}

// Place calls rename, which gives the file its final name, unless the snapshot was aborted. Otherwise a file that is finished just after
// FLUSHALL would undo it.
func (s *Snapshot) Place(rename func() error) error {
	if !s.gate.Enter() {
		return ErrAborted
	}
	defer s.gate.Leave()
	if s.aborted {
		return ErrAborted
	}
	return rename()
}

// delayForKeys returns how long a directive delays the given number of keys. The directive is in microseconds per key; -n stands for 1/n.
func delayForKeys(keys int, directive int64) time.Duration {
	if directive < 0 {
		return time.Duration(keys) * time.Microsecond / time.Duration(-directive)
	}
	return time.Duration(keys) * time.Duration(directive) * time.Microsecond
}
