package node

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"redislab/node/command"
	"redislab/node/data"
	"redislab/node/event"
	"redislab/node/files"
	"redislab/node/persist"
	"redislab/node/rdb"
)

// persistence is the state of RDB saving.
type persistence struct {
	savePoints       bool
	dirty            int64 // changes since the last save
	dirtyAtSaveStart int64 // dirty when the running save began
	lastSave         int64 // Unix seconds
	lastOK           bool
	lastTry          int64
	lastDuration     time.Duration // -1 for none yet
	scheduled        bool
	running          *persist.Snapshot
	loadedKeys       int64
	loadedExpired    int64
}

func (p *persistence) progress() (done, total int64) {
	if p.running == nil {
		return 0, 0
	}
	return p.running.Keys, p.running.Total
}

// savesRDB reports whether a snapshot is running that is not the base of the append-only file.
func (p *persistence) savesRDB() bool {
	return p.running != nil && p.running.Purpose != persist.ForRewrite
}

func (p *persistence) currentSeconds(now int64) int64 {
	if !p.savesRDB() {
		return -1
	}
	return now - p.running.Began.Unix()
}

// beginSnapshot starts a snapshot of the keyspace, or returns nil if another one is running. The caller holds the lock.
func (n *Node) beginSnapshot(purpose persist.Purpose, commands bool) *persist.Snapshot {
	return n.beginSnapshotOf(purpose, commands, rdbFilter{})
}

func (n *Node) beginSnapshotOf(purpose persist.Purpose, commands bool, omits rdbFilter) *persist.Snapshot {
	keys, libraries := n.ks, n.functions.set.Texts()
	if omits.keys {
		keys = n.ks.Sibling()
	}
	if omits.functions {
		libraries = nil
	}
	n.finishCopy()
	policy := n.settings.maxmemoryPolicy
	r := persist.BeginSnapshot(n.host, keys, n.now, persist.SnapshotConfig{
		Purpose: purpose, Commands: commands, Aux: n.rdbAux(purpose), Libraries: libraries,
		RDB:      rdb.Options{Compress: n.directives.Bool("rdbcompression"), Checksum: n.directives.Bool("rdbchecksum"), Version: data.FormatWritten(n.version)},
		Freq:     policy == "allkeys-lfu" || policy == "volatile-lfu",
		Idle:     policy == "allkeys-lru" || policy == "volatile-lru",
		KeyDelay: n.directives.Int("rdb-key-save-delay"),
	})
	if r == nil {
		return nil
	}
	n.persist.running = r
	return r
}

// rdbAux returns the metadata at the head of an RDB file. The replication ID lets a restarted node resume with its replicas or
// its master. The base of an append-only file has none, because the file goes further than its base.
func (n *Node) rdbAux(purpose persist.Purpose) [][2]string {
	aux := [][2]string{
		{strings.ToLower(n.version.Product()) + "-ver", n.version.Release()}, {"redis-bits", "64"},
		{"ctime", strconv.FormatInt(n.now.Unix(), 10)},
		{"used-mem", strconv.FormatInt(startupMemory+n.ks.Used(), 10)},
	}
	if purpose == persist.ForRewrite {
		return append(aux, [2]string{"aof-base", "1"})
	}
	if stream, ok := n.replStateToSave(); ok {
		aux = append(aux, [2]string{"repl-stream-db", strconv.Itoa(stream)},
			[2]string{"repl-id", n.history.ID}, [2]string{"repl-offset", strconv.FormatInt(n.history.Offset, 10)})
	}
	return append(aux, [2]string{"aof-base", "0"})
}

// endSnapshot ends a snapshot. The caller holds the lock.
func (p *persistence) endSnapshot(r *persist.Snapshot) {
	r.End()
	if p.running == r {
		p.running = nil
	}
}

// closeSnapshot aborts the running snapshot.
func (p *persistence) closeSnapshot() {
	if r := p.running; r != nil {
		r.Abort()
	}
}

// runLocked is the place function of saveFile for callers that hold the lock throughout.
func runLocked(rename func() error) error { return rename() }

// createTemp creates a temporary file in dir that is going to replace the file `name`.
func createTemp(dir, name string) (*os.File, error) {
	return os.CreateTemp(dir, tempPrefix(name)+"*.rdb")
}

func tempPrefix(name string) string { return fmt.Sprintf("temp-%d-%s.", os.Getpid(), name) }

// removeTemps removes the temporary files that a killed process left, if it had our process ID. In a container the ID is always
// 1, so the files would pile up.
func (n *Node) removeTemps() {
	entries, _ := os.ReadDir(n.dir()) // an unreadable folder is reported when the node writes to it
	for _, f := range entries {
		if strings.HasPrefix(f.Name(), tempPrefix(n.directives.String("dbfilename"))) {
			_ = files.Remove(n.path(f.Name()))
		}
	}
}

// saveFile lets write fill a temporary file in dir and then renames it to name. place decides whether and when to rename it.
func saveFile(dir, name string, write func(io.Writer) error, place func(rename func() error) error) error {
	f, err := createTemp(dir, name)
	if err != nil {
		return fmt.Errorf("Failed opening the temp RDB file in %s for saving: %w", dir, rootCause(err))
	}
	err = write(f)
	if err == nil {
		err = f.Chmod(0o644)
	}
	if err == nil {
		err = f.Sync()
	}
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err == nil {
		path := filepath.Join(dir, name)
		defer files.Hold(path)()
		err = place(func() error { return files.Rename(f.Name(), path) })
	}
	if err != nil {
		files.Remove(f.Name())
		return fmt.Errorf("Write error saving DB on disk: %w", err)
	}
	return nil
}

// bgsave starts a save in the background. The caller holds the lock. then, which may be nil, runs under the lock when the save is
// over; it does not run if the node has ended.
func (n *Node) bgsave(then func(error)) error {
	if n.persist.running != nil {
		return errors.New(command.ErrSaveRunning)
	}
	r := n.beginSnapshot(persist.ForBgsave, false)
	n.stats.totalForks++ // Redis forks for every background save
	n.persist.dirtyAtSaveStart = n.persist.dirty
	n.persist.lastTry = n.now.Unix()
	n.stats.saves++
	n.noticef("Background saving started by pid %d", os.Getpid())
	n.emit(event.SaveBegin)
	dir, name := n.dir(), n.directives.String("dbfilename")
	n.host.Go(func() {
		err := n.checkDiskSpace()
		if err == nil {
			err = saveFile(dir, name, r.Encode, r.Place)
		}
		if !n.enter() {
			return
		}
		n.persist.endSnapshot(r)
		n.saveEnded(r, err)
		if then != nil {
			then(err)
		}
		n.leave()
	})
	return nil
}

// recordSaveTime keeps for INFO how long the last snapshot took, whether it went to disk or to replicas.
func (n *Node) recordSaveTime(r *persist.Snapshot) { n.persist.lastDuration = n.now.Sub(r.Began) }

func (n *Node) saveEnded(r *persist.Snapshot, err error) {
	p := &n.persist
	n.recordSaveTime(r)
	switch {
	case errors.Is(err, persist.ErrAborted):
		n.noticef("Background saving aborted")
	case err != nil:
		p.lastOK = false
		n.warnf("Background saving error: %v", err)
	default:
		p.dirty -= p.dirtyAtSaveStart
		p.lastSave, p.lastOK = n.now.Unix(), true
		n.noticef("Background saving terminated with success")
	}
	n.emit(event.SaveEnd, "ok", strconv.FormatBool(err == nil))
}

// save writes the RDB file for SAVE, SHUTDOWN and DEBUG RELOAD. The caller holds the lock throughout, so no client is served
// meanwhile.
func (n *Node) save() error {
	if n.persist.savesRDB() {
		return errors.New(command.ErrSaveRunning)
	}
	if n.persist.running != nil { // only one snapshot can run at a time: the rewrite of the append-only file starts again later
		n.abortRewrite()
		n.aof.Schedule()
	}
	n.stats.saves++ // counted when it begins, as Redis does
	r := n.beginSnapshot(persist.ForSave, false)
	err := n.checkDiskSpace()
	if err == nil {
		err = saveFile(n.dir(), n.directives.String("dbfilename"), r.EncodeLocked, runLocked)
	}
	n.persist.endSnapshot(r)
	if err != nil {
		n.warnf("%v", err) // lastOK stays as it is: writes are refused only after a failed BGSAVE
		return err
	}
	n.persist.dirty, n.persist.lastSave, n.persist.lastOK = 0, n.now.Unix(), true
	n.noticef("DB saved on disk")
	return nil
}
