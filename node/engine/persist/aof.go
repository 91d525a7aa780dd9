package persist

import (
	"io"
	"path/filepath"
	"strconv"
	"time"

	"redislab/node/redis/aof"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Host is what the append-only file needs from its node.
type Host interface {
	// Go runs a function in the background. The node does not end before the function does.
	Go(func())
	Now() time.Time
	Noticef(format string, args ...any)
	Warnf(format string, args ...any)
	// NoteLatency records how long an event made clients wait.
	NoteLatency(event string, took time.Duration)
	// Saving reports whether a snapshot is being written.
	Saving() bool
	// Offset returns the node's replication offset. Every change up to it has been passed to Append.
	Offset() int64
	// Synced is called without the lock after an fsync in the background has ended.
	Synced()
}

// Fsync is appendfsync: when the operating system is told to write the log to disk.
type Fsync string

// The values of appendfsync.
const (
	Always      Fsync = "always"
	EverySecond Fsync = "everysec"
	Never       Fsync = "no"
)

// AOFConfig holds the directives for the append-only file.
type AOFConfig struct {
	Dir       string // where the temporary base is written
	DirName   string // appenddirname, in Dir
	FileName  string // appendfilename
	Fsync     Fsync
	LazySync  bool  // no-appendfsync-on-rewrite
	Times     bool  // aof-timestamp-enabled
	KeepOld   bool  // aof-disable-auto-gc
	RDB       bool  // aof-use-rdb-preamble
	Truncated bool  // aof-load-truncated
	Steady    bool  // aof-rewrite-incremental-fsync
	Growth    int64 // auto-aof-rewrite-percentage
	MinSize   int64 // auto-aof-rewrite-min-size
	// CatchUp lets Durable pass what is only replicated, such as PUBLISH, without another fsync.
	CatchUp bool
	Speaks  version.Version // for the words of the log
}

// aofState says whether changes are appended.
type aofState int

const (
	aofOff         aofState = iota
	aofWaitRewrite          // switched on, but the files lack the data set until a rewrite has written it
	aofOn
)

// AOF is a node's append-only file. Callers must hold the node's lock, unless a method says otherwise.
type AOF struct {
	Config AOFConfig

	host     Host
	fs       FS
	state    aofState
	manifest *aof.Manifest

	incrFile      *sharedFile // the current increment, nil when off
	incrBytes     int64       // bytes of it
	buf           []byte      // appended but not written yet
	db            int         // database of the last command, -1 if the next one needs a SELECT
	lastTimestamp int64       // time of the last annotation, in seconds
	inMulti       bool        // a transaction has begun and not ended

	totalSize int64 // of all files
	baseSize  int64 // of all files after the last rewrite

	durable durability
	flushState
	rewriteState
}

// NewAOF returns the append-only file of a node. Call Open before anything else.
func NewAOF(fsys FS, host Host) *AOF {
	a := &AOF{fs: fsys, host: host, manifest: &aof.Manifest{}, db: -1}
	a.rewriteState.lastDuration = -1
	return a
}

// On reports whether appendonly is on. A rewrite may still have to write the data set: see Complete.
func (a *AOF) On() bool { return a.state != aofOff }

// Complete reports whether the files hold the whole data set.
func (a *AOF) Complete() bool { return a.state == aofOn }

// Appends reports whether changes must be passed to Append.
func (a *AOF) Appends() bool { return a.incrFile != nil || a.state == aofWaitRewrite }

// Pending reports whether there is something to write.
func (a *AOF) Pending() bool { return len(a.buf) > 0 }

// Append appends a command that changed the data set. db is -1 for commands that do not depend on the database. MULTI and EXEC enclose a
// transaction. No annotation may come within it: redis-check-aof can cut the file before any annotation, which would leave half of the
// transaction.
func (a *AOF) Append(db int, argv [][]byte) {
	if a.incrFile == nil {
		return // the rewrite that is still to begin will have this change
	}
	if a.Config.Times && !a.inMulti {
		if now := a.host.Now().Unix(); now > a.lastTimestamp {
			a.lastTimestamp = now
			a.buf = aof.AppendTime(a.buf, now)
		}
	}
	if db >= 0 && db != a.db {
		a.db = db
		a.buf = resp.AppendCommand(a.buf, "SELECT", strconv.Itoa(db))
	}
	a.buf = resp.AppendCommand(a.buf, argv...)
	if len(argv) == 1 {
		a.inMulti = string(argv[0]) == "MULTI" || a.inMulti && string(argv[0]) != "EXEC"
	}
}

// withTimestamp returns a function that writes an annotation before it calls write. A base made of commands thus says when it was written.
func withTimestamp(seconds int64, write func(io.Writer) error) func(io.Writer) error {
	return func(w io.Writer) error {
		if _, err := w.Write(aof.AppendTime(nil, seconds)); err != nil {
			return err
		}
		return write(w)
	}
}

// path returns the path of a file of the log.
func (a *AOF) path(name string) string { return a.Config.path(name) }

func (c *AOFConfig) path(name string) string { return filepath.Join(c.Dir, c.DirName, name) }

// wordingForVersion returns the words that the log of the node's version has.
func (c *AOFConfig) wordingForVersion(redis, valkey string) string {
	if c.Speaks.Behaves(version.Valkey80) {
		return valkey
	}
	return redis
}

// AOFInfo holds the figures that INFO prints.
type AOFInfo struct {
	On                           bool
	Size, BaseSize               int64
	Buffered                     int
	Scheduled                    bool
	Rewrites, Failures           int64
	LastOK, WriteOK              bool
	LastTook                     time.Duration // -1 for none
	PendingSyncs, PostponedSyncs int64
}

// ResetStats resets the counters for CONFIG RESETSTAT.
func (a *AOF) ResetStats() { a.delayedFsyncs = 0 }

// Info returns the figures of the log.
func (a *AOF) Info() AOFInfo {
	return AOFInfo{
		On: a.On(), Size: a.totalSize, BaseSize: a.baseSize, Buffered: len(a.buf), Scheduled: a.scheduled,
		Rewrites: a.count, Failures: a.consecutiveFailures, LastOK: !a.lastFailed, WriteOK: a.Refusal() == nil,
		LastTook: a.lastDuration, PendingSyncs: int64(a.runningSyncs.Load()), PostponedSyncs: a.delayedFsyncs,
	}
}
