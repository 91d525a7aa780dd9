package replication

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"redislab/node/base/files"
	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/engine/persist"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/storage"
	"redislab/node/machine/repl"
	"redislab/node/redis/event"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

// checksBeforeFlushSince is the release whose replicas keep their data if they can't read the format of their master's RDB.
const checksBeforeFlushSince = version.Valkey91

// receiveSnapshot receives the RDB into a file and replaces the data set with it.
func (l *masterLink) receiveSnapshot(sameHistory bool) error {
	tmp, usedMark, err := l.receiveToTempFile()
	if tmp != nil {
		defer tmp.Discard() // unless it has become dbfilename
	}
	if l.rep.Version.Behaves(checksBeforeFlushSince) && (err == nil || errors.Is(err, rdb.ErrVersion)) {
		l.rep.Noticef("Loading the RDB and finalizing primary-replica sync...")
		l.rep.replNoticef("MASTER <-> REPLICA sync: Loading DB in memory")
		if err != nil {
			l.rep.replNoticef("MASTER <-> REPLICA sync: Skipping flush, no new data was loaded.")
			_ = l.step(repl.Unreadable{}) // if the link was given up, the error below goes nowhere either
			return l.loadError(err, false)
		}
	}
	if err != nil {
		return err
	}
	l.loadJob.AwaitTurn()
	return l.loadReceived(tmp, sameHistory, func(db int) { l.adoptHistory(usedMark, db) })
}

// adoptHistory takes over the place in the master's history that belongs to the data just loaded. The lock has been held since the
// last key was stored, so that no client sees the one without the other. db is the database in which the stream continues.
func (l *masterLink) adoptHistory(usedMark bool, db int) {
	rep := l.rep
	rep.replica.streamDB = db
	rep.master.backlog = nil // the one of the new history begins here
	rep.Step(repl.Loaded{})
	rep.Disk.ResumeAOF()
	if usedMark {
		rep.sendAck()
	}
}

// receiveToTempFile stores the RDB in a temporary file, and returns that closed. The file is valid if there is no
// error; the caller discards it. usedMark means that the transfer ended with a mark (diskless), not at a given length.
func (l *masterLink) receiveToTempFile() (tmp *files.Replacement, usedMark bool, err error) {
	head, standIn, err := l.receiveStandIn()
	if err != nil {
		return nil, false, err
	}
	mark, size, err := l.parseBulkHeader(head)
	if err != nil {
		return nil, false, err
	}
	out, err := l.createTemp()
	if err != nil {
		return nil, false, err
	}
	defer out.Close()
	handler := l.rdbCheck
	handler.Function = l.rep.Scripts.LibraryChecker()
	if l.rep.loadsDespiteError(rdb.ErrVersion) {
		handler.BadVersion = nil // the load logs it
	}
	check := persist.NewCheck(handler)
	both := io.MultiWriter(out, lenientVersionCheck{check, l.rep})
	if standIn == 0 {
		l.logReceiving(mark != "", size)
	}
	if mark != "" {
		err = l.receiveUntilEOFMark(both, mark, standIn)
	} else {
		err = l.receiveWithLength(both, standIn, standIn+size)
	}
	switch err = check.End(err); { // an error of the transfer comes first
	case l.rep.loadsDespiteError(err):
		err = nil
	case errors.Is(err, persist.ErrUnfit):
		err = fmt.Errorf("The old data stays: %w", err)
	}
	if err == nil {
		err = out.Sync()
	}
	return out, mark != "", err
}

func (l *masterLink) logReceiving(streamed bool, size int64) {
	if streamed {
		l.rep.replNoticef("MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF to disk")
	} else {
		l.rep.replNoticef("MASTER <-> REPLICA sync: receiving %d bytes from master to disk", size)
	}
}

// loadsDespiteError reports whether the node goes on to load an RDB whose check has failed with err. A real server drops its data before it
// finds out that the format is too new, and so does a node that speaks its version, until checksBeforeFlushSince.
func (rep *Shell) loadsDespiteError(err error) bool {
	return errors.Is(err, rdb.ErrVersion) && rep.Version != version.All && !rep.Version.Behaves(checksBeforeFlushSince)
}

// lenientVersionCheck is a check that doesn't stop the transfer of an RDB that the node loads anyway.
type lenientVersionCheck struct {
	*persist.Check
	rep *Shell
}

func (c lenientVersionCheck) Write(p []byte) (int, error) {
	if size, err := c.Check.Write(p); !c.rep.loadsDespiteError(err) {
		return size, err
	}
	return len(p), nil
}

// tooNewError ends a link whose RDB has a format that the node can't read.
type tooNewError struct{ error }

// loadError returns the error that ends the link after the load has failed with err.
func (l *masterLink) loadError(err error, fromMemory bool) error {
	const failed = "Failed trying to load the MASTER synchronization DB from %s"
	if !errors.Is(err, rdb.ErrVersion) {
		return l.rep.replErrorf(failed+": %w", "disk", err)
	}
	source, hint := "disk", ": Invalid argument"
	if fromMemory {
		source = "socket"
	}
	if l.rep.Version.Behaves(version.Redis72) {
		hint = ", check server logs."
	}
	return tooNewError{l.rep.replErrorf(failed+"%s", source, hint)}
}

// createTemp creates the file that receives the RDB. closeMasterLink removes the file when the link is given up.
func (l *masterLink) createTemp() (*files.Replacement, error) {
	if err := l.rep.Disk.CheckDiskSpace(); err != nil {
		return nil, l.rep.replErrorf("Opening the temp file needed for MASTER <-> REPLICA synchronization: %w", syserr.Plain(err))
	}
	if err := l.enter(); err != nil {
		return nil, err
	}
	defer l.rep.Leave()
	out, err := storage.CreateTempFile(filepath.Join(l.dir, l.dbfile), storage.ReceivedRDBPerm)
	if err != nil {
		return nil, l.rep.replErrorf("Opening the temp file needed for MASTER <-> REPLICA synchronization: %w", syserr.Plain(err))
	}
	l.tempPath, l.loadJob = out.Name(), l.rep.Disk.NewJob("load")
	return out, nil
}

// parseBulkHeader parses the line before the RDB. That has either the mark that will end the RDB, or its size.
func (l *masterLink) parseBulkHeader(head string) (mark string, size int64, err error) {
	switch {
	case strings.HasPrefix(head, "-"):
		return "", 0, l.rep.replErrorf("MASTER aborted replication with an error: %s", head[1:])
	case !strings.HasPrefix(head, "$"):
		return "", 0, l.rep.replErrorf("Bad protocol from MASTER, the first byte is not '$' (we received '%s'), are you sure the host and port are right?", head)
	}
	if mark, ok := strings.CutPrefix(head, "$EOF:"); ok && len(mark) == 40 {
		return mark, 0, nil
	}
	if size, err = strconv.ParseInt(head[1:], 10, 64); err != nil || size < 0 {
		return "", 0, fmt.Errorf("bad bulk length from master: %q", head)
	}
	return "", size, nil
}

// reportProgress tells the machine how much has been received. more is how much of that is new.
func (l *masterLink) reportProgress(more int, read, total int64) error {
	if err := l.enter(); err != nil {
		return err
	}
	defer l.rep.Leave()
	l.rep.Stats.InputReplBytes += int64(more)
	l.rep.Step(repl.Received{Read: read, Total: total})
	return nil
}

// receiveWithLength reads the rest of size bytes, of which read have arrived.
func (l *masterLink) receiveWithLength(out io.Writer, read, size int64) error {
	buf := make([]byte, 64<<10)
	if err := l.reportProgress(0, read, size); err != nil {
		return err
	}
	for left := size - read; left > 0; {
		n, err := l.r.Read(buf[:min(int64(len(buf)), left)])
		if n > 0 {
			if _, werr := out.Write(buf[:n]); werr != nil {
				return werr
			}
			left -= int64(n)
			if perr := l.reportProgress(n, size-left, size); perr != nil {
				return perr
			}
		}
		if err != nil && left > 0 {
			return l.interruptedSyncError(err)
		}
	}
	return nil
}

// interruptedSyncError returns the error for a connection that ended in the middle of the RDB.
func (l *masterLink) interruptedSyncError(err error) error {
	why := "connection lost"
	if !errors.Is(err, io.EOF) {
		why = config.Reason(syserr.Plain(err))
	}
	return l.rep.replErrorf("I/O error trying to sync with MASTER: %s", why)
}

// receiveUntilEOFMark reads up to the mark. It holds back the last bytes until it is certain that they are not part of the mark. A
// master sends nothing after the mark before it gets our ACK. read is how many bytes have arrived before.
func (l *masterLink) receiveUntilEOFMark(out io.Writer, mark string, read int64) error {
	buf := make([]byte, 64<<10)
	var held []byte
	for {
		n, err := l.r.Read(buf)
		if n > 0 {
			held = append(held, buf[:n]...)
			read += int64(n)
			if perr := l.reportProgress(n, read, 0); perr != nil {
				return perr
			}
			if strings.HasSuffix(string(held[max(0, len(held)-len(mark)):]), mark) {
				_, werr := out.Write(held[:len(held)-len(mark)])
				return werr
			}
			if keep := len(mark); len(held) > keep {
				if _, werr := out.Write(held[:len(held)-keep]); werr != nil {
					return werr
				}
				held = append(held[:0], held[len(held)-keep:]...)
			}
		}
		if err != nil {
			return l.interruptedSyncError(err)
		}
	}
}

// loadReceived loads the received file. done runs under the lock as soon as the last key is stored.
func (l *masterLink) loadReceived(tmp *files.Replacement, sameHistory bool, done func(db int)) error {
	rep := l.rep
	path := filepath.Join(l.dir, l.dbfile)
	release := sync.OnceFunc(files.Hold(path))
	defer release()
	if err := l.enter(); err != nil {
		return err
	}
	how := rep.Directives.String("repl-diskless-load")
	swap := how == "swapdb"
	fromMemory := how != "disabled" && (how != "on-empty-db" || rep.Keys.Size() == 0) // the received file is not kept, and dbfilename stays as it is
	f, err := l.openReceived(tmp, path, fromMemory)
	if err != nil {
		rep.Leave()
		return err
	}
	rep.Host.Go(release)
	load := rep.Disk.BeginLoad(l.ctx, storage.FileSize(f))
	load.KeepExpired, load.Pulse = true, l.keepaliveFunc()
	loaded := func() {
		rep.Cluster.AdoptOpenSlots(load.Aux)
		// A master that is itself a replica passes on a stream whose last SELECT was long ago: only the file tells the database.
		db, _ := strconv.Atoi(load.Aux["repl-stream-db"])
		if fromMemory {
			rep.Disk.AddChanges(1) // no file has this data: the next save point must not wait for another change
		}
		done(db)
	}
	if swap {
		loaded = rep.loadAndSwap(load, sameHistory, loaded)
	} else {
		rep.flushForFullSync()
	}
	err = rep.Disk.LoadRDB(load, f, loaded)
	f.Close()
	if err != nil {
		if swap {
			rep.replNoticef("MASTER <-> REPLICA sync: Discarding temporary DB in background")
		} else if rep.Version.Behaves(version.Valkey80) {
			rep.replNoticef("MASTER <-> REPLICA sync: Discarding the half-loaded data")
		}
		return l.loadError(err, fromMemory)
	}
	if !fromMemory {
		rep.removeSyncFile(path)
	}
	return nil
}

// openReceived renames the received file to path, unless it is not to be kept, and opens it. The caller holds the lock, so that no save
// replaces the file in between.
func (l *masterLink) openReceived(tmp *files.Replacement, path string, discard bool) (*os.File, error) {
	l.rep.Disk.CloseSnapshot() // it would replace the new file with the old data
	if discard {
		defer files.Unlink(tmp.Name())
		return os.Open(tmp.Name())
	}
	if err := tmp.Rename(); err != nil {
		return nil, l.rep.replErrorf("Failed trying to rename the temp DB into %s in MASTER <-> REPLICA synchronization: %w", path, syserr.Plain(err))
	}
	if err := tmp.SyncDir(); err != nil {
		const failed = "Failed trying to sync DB directory %s in MASTER <-> REPLICA synchronization: %w"
		return nil, l.rep.replErrorf(failed, path, syserr.Plain(err))
	}
	return os.Open(path)
}

// loadAndSwap implements repl-diskless-load swapdb: the old data stays until everything is loaded, and for good if loading fails.
// Meanwhile clients are served from it if it is an earlier state of the same history. loadAndSwap returns the function to run at
// the end of the load.
func (rep *Shell) loadAndSwap(load *persist.Load, sameHistory bool, done func()) func() {
	rep.Disk.AbortAOFRewrite()
	rep.Disk.AOF.Switch(false)
	load.Keyspace = rep.Keys.Sibling()
	load.Keyspace.Expiry = store.ExpiryIgnore
	var libraries script.Functions
	load.Library = rep.Scripts.LibraryLoader(&libraries)
	rep.Disk.ServeWhileLoading(sameHistory)
	rep.announceLoad()
	return func() {
		rep.master.disconnectReplicas()
		rep.replNoticef("MASTER <-> REPLICA sync: Swapping active DB with loaded DB")
		rep.Keyspace.ReplaceKeyspace(load.Keyspace)
		*rep.Scripts.Libraries() = libraries
		rep.replNoticef("MASTER <-> REPLICA sync: Discarding old DB in background")
		rep.replica.localExpiry = nil
		done()
	}
}

// flushForFullSync drops the node's data. It also disconnects our replicas, because the history that they follow ends here.
func (rep *Shell) flushForFullSync() {
	rep.Disk.AbortAOFRewrite()
	rep.Disk.AOF.Switch(false)
	rep.master.disconnectReplicas()
	rep.master.backlog = nil
	if rep.Version.Behaves(checksBeforeFlushSince) {
		rep.Noticef("RDB signature and version check passed. Flushing old data")
	} else {
		rep.replNoticef("MASTER <-> REPLICA sync: Flushing old data")
	}
	rep.EmitEvent(event.Flush)
	rep.Keyspace.FlushAll()
	rep.replica.localExpiry = nil
	rep.Step(repl.Flushed{})
	rep.announceLoad()
}

// announceLoad tells the observer and the log that the master's RDB is being loaded.
func (rep *Shell) announceLoad() {
	if !rep.Version.Behaves(checksBeforeFlushSince) { // or the line is there already
		rep.replNoticef("MASTER <-> REPLICA sync: Loading DB in memory")
	}
	rep.EmitEvent(event.Load)
}

// keepaliveFunc returns a function that tells the master, at most once a second, that we are alive while we load.
func (l *masterLink) keepaliveFunc() func() {
	last := l.rep.Host.Now()
	return func() {
		if now := l.rep.Host.Now(); now.Sub(last) >= time.Second {
			last = now
			_, _ = io.WriteString(l.conn, "\n")
		}
	}
}

// removeSyncFile implements rdb-del-sync-files: a node that keeps nothing on disk does not keep the file of a full sync either.
func (rep *Shell) removeSyncFile(path string) {
	if !rep.Enter() {
		return
	}
	remove := rep.Directives.Bool("rdb-del-sync-files") && !rep.HasSavePoints() && !rep.Disk.AOF.On() && rep.Disk.Snapshot() == nil
	rep.Leave()
	if remove {
		rep.Noticef("Removing the RDB file used to feed replicas in a persistence-less instance")
		files.Remove(path)
	}
}
