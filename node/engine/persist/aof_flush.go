package persist

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"redislab/node/redis/version"
)

const (
	maxFsyncWaitSeconds = 2       // seconds that a write waits for an fsync under way
	errorLogInterval    = 30      // seconds between two log lines about the same error
	maxRetainedBuffer   = 1 << 20 // bytes of the buffer that are kept for reuse
)

// flushState holds how much of the log has reached the disk.
type flushState struct {
	syncRequestedBytes int64 // bytes of the increment that an fsync was requested for
	lastSyncAt         int64 // time of the last fsync, in seconds
	runningSyncs       atomic.Int32
	syncGroup          sync.WaitGroup        // the same fsyncs, to wait for
	syncError          atomic.Pointer[error] // of the last fsync in the background

	maxPendingBytes int   // bytes that may wait for an fsync, 0 for any number
	postponedSince  int64 // time since when a write has been waiting for an fsync, in seconds; 0 if none waits
	delayedFsyncs   int64 // writes that gave up waiting for an fsync
	writeError      error
	errorLoggedAt   int64 // time when writeError was last logged, in seconds
}

// LimitBuffer sets how many bytes may pile up in memory during an fsync. Beyond that, Flush waits for the disk, and all clients with it.
func (a *AOF) LimitBuffer(bytes int) { a.maxPendingBytes = bytes }

// Flush writes what was appended and syncs it as appendfsync says. Replies may be sent only after it. An error means that the node must
// end: it promised that every change is on disk, and can't keep that promise.
func (a *AOF) Flush() error { return a.flush(false) }

func (a *AOF) flush(force bool) error {
	if a.incrFile == nil {
		return nil
	}
	began := a.host.Now()
	now := began.Unix()
	if len(a.buf) > 0 {
		if a.maxPendingBytes > 0 && len(a.buf) > a.maxPendingBytes && a.Config.Fsync == EverySecond {
			a.syncGroup.Wait()
		}
		if !force && a.mustWaitForFsync(now) {
			return nil
		}
		if err := a.write(began); err != nil {
			return err
		}
	}
	if a.writeError != nil || !a.hasUnsyncedBytes() {
		a.advanceDurableOffset()
		return nil
	}
	return a.sync(now)
}

// mustWaitForFsync reports whether the buffer must wait because an fsync is under way. A write would block until the fsync is over, and all clients
// with it. The fsync may also be that of the previous increment, whose end must not be lost if this increment survives. Only everysec
// waits: acknowledged commands may then be lost when the process is killed. With no, the operating system decides when to sync, so it must
// get the data at once.
func (a *AOF) mustWaitForFsync(now int64) bool {
	if a.Config.Fsync != EverySecond || a.runningSyncs.Load() == 0 {
		return false
	}
	if a.postponedSince == 0 {
		a.postponedSince = now
		return true
	}
	if now-a.postponedSince < maxFsyncWaitSeconds {
		return true
	}
	a.delayedFsyncs++
	a.host.Noticef("Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer without waiting for fsync to complete, this may slow down %s.",
		a.Config.wordingForVersion("Redis", "the server"))
	return false
}

// write writes the buffer.
func (a *AOF) write(began time.Time) error {
	event := "aof-write-alone"
	switch {
	case a.runningSyncs.Load() > 0:
		event = "aof-write-pending-fsync"
	case a.host.Saving():
		event = "aof-write-active-child"
	}
	n, err := a.incrFile.Write(a.buf)
	took := a.host.Now().Sub(began)
	a.host.NoteLatency("aof-write", took)
	a.host.NoteLatency(event, took)
	a.postponedSince = 0
	if err != nil {
		return a.handleWriteError(n, err, began.Unix())
	}
	if a.writeError != nil {
		log := a.host.Warnf
		if a.Config.Speaks.Behaves(version.Redis72) {
			log = a.host.Noticef
		}
		log("AOF write error looks solved%s can write again.", a.Config.wordingForVersion(", Redis", ". The server"))
		a.writeError = nil
	}
	a.discardWritten(n)
	return nil
}

// discardWritten removes the first n bytes from the buffer, after they were written.
func (a *AOF) discardWritten(n int) {
	a.incrBytes += int64(n)
	a.totalSize += int64(n)
	a.buf = a.buf[:copy(a.buf, a.buf[n:])]
	if len(a.buf) == 0 && cap(a.buf) > maxRetainedBuffer {
		a.buf = nil
	}
}

// handleWriteError handles a failed write, for example on a full disk. It keeps the buffer for another try; meanwhile the node refuses writes:
// see Refusal. It cuts off what did get into the file, so that the file ends with a whole command.
func (a *AOF) handleWriteError(n int, err error, now int64) error {
	if now-a.errorLoggedAt > errorLogInterval || a.writeError == nil {
		a.errorLoggedAt = now
		if n == 0 {
			a.host.Warnf("Error writing to the AOF file: %v", Cause(err))
		} else {
			a.host.Warnf("Short write while writing to the AOF file: (nwritten=%d, expected=%d)", n, len(a.buf))
		}
	}
	a.writeError = Cause(err)
	if n > 0 {
		if cut := a.incrFile.Truncate(a.incrBytes); cut != nil {
			a.host.Warnf("Could not remove short write from the append-only file. %s may refuse to load the AOF the next time it starts.  ftruncate: %v",
				a.Config.wordingForVersion(" Redis", "The server"), Cause(cut))
			a.discardWritten(n)
		}
	}
	if a.Config.Fsync == Always {
		a.host.Warnf("Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting...")
		return fmt.Errorf("writing the append only file: %w", err)
	}
	return nil
}

// sync syncs what was written to disk, as appendfsync says.
func (a *AOF) sync(now int64) error {
	if a.Config.LazySync && a.host.Saving() {
		return nil
	}
	switch a.Config.Fsync {
	case Always:
		began := a.host.Now()
		if err := a.incrFile.Sync(); err != nil {
			a.host.Warnf("Can't persist AOF for fsync error when the AOF fsync policy is 'always': %v. Exiting...", Cause(err))
			return fmt.Errorf("writing the append only file to disk: %w", err)
		}
		a.host.NoteLatency("aof-fsync-always", a.host.Now().Sub(began))
		a.syncRequestedBytes, a.lastSyncAt = a.incrBytes, now
		a.syncError.Store(nil)
		a.markSynced()
	case Never, EverySecond:
		if a.Config.Fsync == Never && a.syncError.Load() == nil {
			return nil // only a failed fsync is repeated: writes are refused until it works
		}
		if now > a.lastSyncAt && a.runningSyncs.Load() == 0 {
			a.advanceDurableOffset()
			a.syncRequestedBytes, a.lastSyncAt = a.incrBytes, now
			a.syncInBackground(a.incrFile.retain(), a.beginSync())
		}
	}
	return nil
}

// syncInBackground syncs a file in the background, and then releases it. It notes the outcome in job.
func (a *AOF) syncInBackground(f *sharedFile, job *fsyncJob) {
	a.runningSyncs.Add(1)
	a.syncGroup.Add(1)
	a.host.Go(func() {
		defer a.host.Synced() // last: it takes the lock, whose holder may be waiting for syncGroup
		defer a.syncGroup.Done()
		err := f.Sync()
		if err != nil {
			a.host.Warnf("Fail to fsync the AOF file: %v", Cause(err))
			a.syncError.Store(&err)
		} else {
			a.syncError.Store(nil)
		}
		f.release()
		job.failed = err != nil
		job.ended.Store(true)
		a.runningSyncs.Add(-1)
	})
}

// Refusal returns why nothing may be changed at present: the log could not be written. It returns nil when all is well.
func (a *AOF) Refusal() error {
	if a.writeError != nil {
		return a.writeError
	}
	if err := a.syncError.Load(); err != nil && a.On() {
		return Cause(*err)
	}
	return nil
}
