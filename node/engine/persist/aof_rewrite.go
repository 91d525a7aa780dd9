package persist

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"redislab/node/base/files"
)

// After failuresBeforeBackoff failures in a row, the next rewrite has to wait: one minute at first, and twice as long each time.
const (
	failuresBeforeBackoff = 3
	maxBackoffMinutes     = 60 // minutes
)

// rewriteState is the state of the log's rewrites.
type rewriteState struct {
	current             *Rewrite // nil for none
	startedAt           time.Time
	scheduled           bool
	count               int64
	lastFailed          bool
	consecutiveFailures int64 // in a row
	lastDuration        time.Duration

	retryAt        int64 // when to retry a rewrite that could not even begin, in seconds
	backoffMinutes int64 // length of the last pause, in minutes
	nextAllowedAt  int64 // when the next rewrite is allowed, in seconds; 0 for now
}

// Switch turns appendonly on or off. Turning it on schedules a rewrite, which writes the data set.
func (a *AOF) Switch(on bool) {
	if on == a.On() {
		return
	}
	if on {
		a.state, a.scheduled = aofWaitRewrite, true
		a.lastSyncAt = a.host.Now().Unix()
		if a.syncError.Swap(nil) != nil {
			a.host.Warnf("AOF reopen, just ignore the AOF fsync error in bio job")
		}
		return
	}
	a.Finish()
	a.switchIncr(nil)
	a.state, a.scheduled = aofOff, false
}

// Finish writes everything to disk. Nothing may be appended after it.
func (a *AOF) Finish() {
	if a.incrFile == nil {
		return
	}
	_ = a.flush(true)
	if err := a.incrFile.Sync(); err != nil {
		a.host.Warnf("Fail to fsync the AOF file: %v.", Cause(err))
	}
}

// Close closes the current increment without writing anything, as the end of a process does.
func (a *AOF) Close() {
	if a.incrFile != nil {
		a.incrFile.release()
		a.incrFile = nil
	}
}

// switchIncr makes next the current increment, nil for none. The former one is synced and closed in the background.
func (a *AOF) switchIncr(next *sharedFile) {
	if a.incrFile != nil {
		job := &fsyncJob{} // it adds nothing to the fsyncs before it
		if next != nil && a.hasUnsyncedBytes() {
			job = a.beginSync()
		}
		a.syncInBackground(a.incrFile, job)
	}
	a.incrFile, a.incrBytes, a.syncRequestedBytes, a.db = next, 0, 0, -1
	if next == nil {
		a.buf, a.writeError = nil, nil // without a log, a failed write no longer matters
	}
}

func (a *AOF) tempIncrName() string { return "temp-" + a.Config.FileName + ".incr" }

// Rewrite is a new base that is being written.
type Rewrite struct {
	RDB bool // the base is an RDB file, not commands

	fs              FS
	tempPath        string
	fsyncEveryBytes int   // bytes between two fsyncs, 0 for a single one at the end
	timestamp       int64 // of the annotation, in seconds; 0 for none
}

// TempBasePrefix returns how the temporary names of this process's new bases begin.
func TempBasePrefix() string { return fmt.Sprintf("temp-rewriteaof-bg-%d.", os.Getpid()) }

// fsyncEveryBytes is the number of bytes after which aof-rewrite-incremental-fsync syncs the new base.
const fsyncEveryBytes = 4 << 20

// BeginRewrite prepares the log for a new base: from now on, changes go into a new increment. The caller must take the snapshot in the same
// hold of the lock, write it with Create, and then call EndRewrite.
func (a *AOF) BeginRewrite() (*Rewrite, error) {
	if err := a.beginIncr(); err != nil {
		a.lastFailed, a.retryAt = true, a.host.Now().Unix()+1
		a.host.Warnf("%v", err)
		return nil, err
	}
	a.count++
	name := fmt.Sprintf("%s%d.aof", TempBasePrefix(), a.count)
	r := &Rewrite{RDB: a.Config.RDB, fs: a.fs, tempPath: filepath.Join(a.Config.Dir, name)}
	if a.Config.Steady {
		r.fsyncEveryBytes = fsyncEveryBytes
	}
	a.current, a.scheduled, a.startedAt = r, false, a.host.Now()
	if a.Config.Times && !r.RDB {
		r.timestamp = a.startedAt.Unix()
	}
	a.host.Noticef("Background append only file rewriting started by pid %d", os.Getpid())
	return r, nil
}

// Create writes the base. It must be called without the lock.
func (r *Rewrite) Create(write func(io.Writer) error) error {
	if r.timestamp > 0 {
		write = withTimestamp(r.timestamp, write)
	}
	return createWithPeriodicSync(r.fs, r.tempPath, write, r.fsyncEveryBytes)
}

// Discard removes the base that Create has written. It needs no lock, so it also works after the node has ended.
func (r *Rewrite) Discard() { _ = r.fs.Remove(r.tempPath) }

func (a *AOF) beginIncr() error {
	if err := a.makeDir(); err != nil {
		return err
	}
	switch a.state {
	case aofWaitRewrite: // the increment joins the log only when the base is complete
		f, err := a.openIncr(a.tempIncrName(), os.O_TRUNC)
		if err != nil {
			return err
		}
		a.host.Noticef("Creating AOF incr file %s on background rewrite", a.tempIncrName())
		a.switchIncr(f)
		a.durable = durability{syncedOffset: a.host.Offset()} // that of the base; an earlier log may belong to another history
	case aofOn:
		if err := a.flush(true); err != nil {
			return err
		}
		if len(a.buf) > 0 { // the snapshot contains these commands, so they must not follow it in the new increment
			return fmt.Errorf("writing the append only file: %w", a.writeError)
		}
		m := a.manifest.Clone()
		incr := m.AddIncr(a.Config.FileName)
		f, err := a.openIncr(incr.Name, os.O_TRUNC)
		if err != nil {
			return err
		}
		a.host.Noticef("Creating AOF incr file %s on background rewrite", incr.Name)
		if err := a.saveManifest(m); err != nil {
			f.release()
			return err
		}
		a.switchIncr(f)
	}
	return nil
}

// EndRewrite puts the new base in place. cause is the error that Create returned. An aborted rewrite is only cleaned up.
func (a *AOF) EndRewrite(r *Rewrite, cause error) {
	if a.current != r {
		r.Discard()
		return
	}
	if errors.Is(cause, ErrAborted) {
		a.AbortRewrite()
		return
	}
	now := a.host.Now()
	a.current, a.lastDuration = nil, now.Sub(a.startedAt)
	if cause != nil {
		a.host.Warnf("Background AOF rewrite terminated with error")
	} else {
		a.host.Noticef("Background AOF rewrite terminated with success")
		cause = a.installBase(r)
	}
	if cause != nil {
		a.host.Warnf("%v", cause)
		a.lastFailed = true
		a.consecutiveFailures++
		r.Discard()
		a.dropTempIncr()
		return
	}
	a.lastFailed, a.consecutiveFailures = false, 0
	a.host.NoteLatency("aof-rename", a.host.Now().Sub(now))
	a.host.Noticef("Background AOF rewrite finished successfully")
}

// AbortRewrite gives up the current rewrite, if there is one.
func (a *AOF) AbortRewrite() {
	if a.current == nil {
		return
	}
	a.current, a.lastDuration = nil, a.host.Now().Sub(a.startedAt)
	a.dropTempIncr()
}

// dropTempIncr deletes the increment of a first rewrite that failed, and schedules another rewrite.
func (a *AOF) dropTempIncr() {
	if a.state != aofWaitRewrite {
		return
	}
	a.closeBeforeRename()
	a.switchIncr(nil)
	_ = a.fs.Remove(a.path(a.tempIncrName()))
	a.scheduled = true
}

// closeBeforeRename closes the increment on systems that can't rename or remove an open file.
func (a *AOF) closeBeforeRename() {
	if files.Strict() {
		a.syncGroup.Wait()
		a.Close()
	}
}

// renameIncr gives the increment of a first rewrite its final name. Appending continues in the same file.
func (a *AOF) renameIncr(name string) (err error) {
	a.closeBeforeRename()
	if err := a.renameFile(a.path(a.tempIncrName()), name, "incr"); err != nil || a.incrFile != nil {
		return err
	}
	a.incrFile, err = a.openIncr(name, 0)
	return err
}

// installBase makes the new file the base. The files that it replaces become history.
func (a *AOF) installBase(r *Rewrite) error {
	m := a.manifest.Clone()
	base := m.AddBase(a.Config.FileName, r.RDB)
	if err := a.renameFile(r.tempPath, base.Name, "base"); err != nil {
		return err
	}
	added := []string{base.Name}
	if a.state == aofWaitRewrite {
		incr := m.AddIncr(a.Config.FileName)
		added = append(added, incr.Name)
		if err := a.renameIncr(incr.Name); err != nil {
			a.removeFiles(added)
			return err
		}
	}
	if a.On() {
		m.RetireIncr(1)
	} else {
		m.RetireIncr(0)
	}
	save := a.saveManifestNoDirSync
	if a.state == aofWaitRewrite {
		save = a.saveManifest // there was no log yet that has the writes acknowledged from now on
	}
	if err := save(m); err != nil && a.manifest != m {
		a.removeFiles(added)
		return err
	}
	if a.On() {
		a.state = aofOn
		length, _ := fileSize(a.fs, a.path(base.Name))
		a.totalSize = length + a.incrBytes
		a.baseSize = a.totalSize
	}
	a.deleteHistoryFiles()
	return nil
}

// removeFiles removes the files of a rewrite that could not be completed.
func (a *AOF) removeFiles(names []string) {
	if a.state == aofWaitRewrite {
		a.closeBeforeRename() // the increment is one of them
	}
	for _, name := range names {
		_ = a.fs.Remove(a.path(name))
	}
}

func (a *AOF) renameFile(from, to, kind string) error {
	if err := a.fs.Rename(from, a.path(to)); err != nil {
		return fmt.Errorf("Error trying to rename the temporary AOF %s file %s into %s: %w", kind, filepath.Base(from), to, Cause(err))
	}
	a.host.Noticef("Successfully renamed the temporary AOF %s file %s into %s", kind, filepath.Base(from), to)
	return nil
}

// RewriteDue reports whether it is time to rewrite the log: a rewrite is scheduled, or the log has grown since the last one by as much as
// the directives say.
func (a *AOF) RewriteDue() bool {
	if a.host.Now().Unix() < a.retryAt {
		return false
	}
	if a.scheduled {
		return !a.inBackoff()
	}
	c := &a.Config
	if a.state != aofOn || c.Growth == 0 || a.totalSize <= c.MinSize {
		return false
	}
	growth := a.totalSize*100/max(a.baseSize, 1) - 100
	if growth < c.Growth || a.inBackoff() {
		return false
	}
	a.host.Noticef("Starting automatic rewriting of AOF on %d%% growth", growth)
	return true
}

// inBackoff reports whether rewrites have failed so often that the next one has to wait.
func (a *AOF) inBackoff() bool {
	if a.consecutiveFailures < failuresBeforeBackoff {
		a.backoffMinutes, a.nextAllowedAt = 0, 0
		return false
	}
	now := a.host.Now().Unix()
	if a.nextAllowedAt != 0 {
		if now < a.nextAllowedAt {
			return true
		}
		a.nextAllowedAt = 0
		return false
	}
	a.backoffMinutes = min(max(2*a.backoffMinutes, 1), maxBackoffMinutes)
	a.nextAllowedAt = now + a.backoffMinutes*60
	a.host.Warnf("Background AOF rewrite has repeatedly failed and triggered the limit, will retry in %d minutes", a.backoffMinutes)
	return true
}

// Schedule requests a rewrite as soon as possible.
func (a *AOF) Schedule() { a.scheduled, a.consecutiveFailures = true, 0 }

// Rewriting reports whether a rewrite is under way, and when it began.
func (a *AOF) Rewriting() (began time.Time, ok bool) { return a.startedAt, a.current != nil }
