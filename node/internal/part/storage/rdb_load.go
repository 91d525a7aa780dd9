package storage

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"syscall"

	"redislab/node/base/syserr"
	"redislab/node/engine/data"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/redis/rdb"
)

// loadState describes the load in progress. Load is nil when nothing is being loaded.
type loadState struct {
	active bool // clients have to wait; otherwise they are served from the data that the node had before
	*persist.Load
}

// LoadsAsync reports whether clients are served while something is loaded.
func (disk *Disk) LoadsAsync() bool { return disk.loading.Load != nil && !disk.loading.active }

func (disk *Disk) writeLoadingInfo(t *core.InfoText) {
	l := &disk.loading
	perc, eta := 0.0, int64(1)
	if l.Total > 0 {
		perc = float64(l.Done) * 100 / float64(l.Total)
	}
	if elapsed := disk.Now.Sub(l.Since).Seconds(); elapsed >= 1 && l.Done > 0 {
		eta = int64(elapsed * float64(l.Total-l.Done) / float64(l.Done))
	}
	t.AddLine("loading_start_time", l.Since.Unix())
	t.AddLine("loading_total_bytes", l.Total)
	t.AddLine("loading_rdb_used_mem", l.UsedMemory)
	t.AddLine("loading_loaded_bytes", l.Done)
	t.AddLine("loading_loaded_perc", perc)
	t.AddLine("loading_eta_seconds", eta)
}

// BeginLoad marks the node as loading files of total bytes: from now on clients get the error LOADING. The caller holds the lock.
//
// A master leaves expired keys out. A replica keeps them until its master deletes them. The directive `replicaof` is enough for
// that: the node need not follow its master yet.
func (disk *Disk) BeginLoad(ctx context.Context, total int64) *persist.Load {
	l := &persist.Load{
		Gate: disk.Host, Keyspace: disk.Keys, Context: ctx, KeepExpired: disk.StartsAsReplica(), NoChecksum: disk.skipsChecksums(),
		Since: disk.Now, Total: total, Library: disk.Scripts.LibraryLoader(disk.Scripts.Libraries()), BadVersion: disk.warnRDBTooNew, SlotImport: disk.Cluster.ResetSlotImports(),
		Pace: func() persist.Pace {
			return persist.Pace{KeyDelay: disk.Directives.Int("key-load-delay"), Interval: disk.Directives.Int("loading-process-events-interval-bytes")}
		},
	}
	if disk.Config.Image != nil && !disk.CronsStarted {
		// The start from an image takes no time on the clock, and nobody gets LOADING.
		l.Pace = func() persist.Pace { return persist.Pace{Interval: math.MaxInt64} }
	}
	disk.loading = loadState{active: true, Load: l}
	return l
}

// RDBCheck returns how a received RDB file is checked before it is loaded. The caller holds the lock.
func (disk *Disk) RDBCheck() rdb.Handler {
	return rdb.Handler{Databases: disk.Keys.Databases(), NoChecksum: disk.skipsChecksums(), Newest: data.NewestReadableRDB(disk.Version), BadVersion: disk.warnRDBTooNew}
}

// warnRDBTooNew logs Redis's line about an RDB file that is too new. It needs no lock.
func (disk *Disk) warnRDBTooNew(version int) { disk.Warnf("%v %d", rdb.ErrVersion, version) }

// StartsAsReplica reports whether the directives, or in a cluster nodes.conf, make the node a replica at its start.
func (disk *Disk) StartsAsReplica() bool {
	_, _, replica := disk.Directives.ReplicaOf()
	return replica || disk.ClusterOpen && disk.Cluster.Machine().IsReplica()
}

// endLoad ends a load and keeps its figures for INFO. The caller holds the lock.
func (disk *Disk) endLoad() {
	if disk.loading.Held {
		disk.reloadStandIn(disk.loading.Load)
	}
	disk.loadedKeys, disk.loadedExpired = disk.loading.Keys, int64(len(disk.loading.Expired))
	disk.loading = loadState{}
}

// openRDB opens the file that dbfilename names. It returns nil and no error if there is none.
func (disk *Disk) openRDB() (*os.File, error) {
	f, err := os.Open(disk.FilePath(disk.Directives.String("dbfilename")))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, disk.unreadableRDBError(disk.FilePath(disk.Directives.String("dbfilename")), err)
	}
	return f, nil
}

func (disk *Disk) unreadableRDBError(path string, err error) error {
	err = fmt.Errorf("Fatal error loading the DB: %w. Exiting.", syserr.Plain(err))
	disk.Warnf("%v", err)
	return fmt.Errorf("%w The server must be able to read %s", err, path)
}

func FileSize(f *os.File) int64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// loadFromDisk loads the file that openRDB opened. The caller holds the lock; loadFromDisk releases it. A file that
// cannot be read stops the start and is left as it is.
func (disk *Disk) loadFromDisk(f *os.File) error {
	began := disk.Host.Now()
	load := disk.loading.Load
	err := disk.LoadRDB(load, f, func() {
		disk.Noticef("DB loaded from disk: %.3f seconds", disk.Host.Now().Sub(began).Seconds())
		disk.Replication.RestoreReplState(load)
	})
	if errno := syscall.Errno(0); errors.As(err, &errno) {
		return disk.unreadableRDBError(f.Name(), err)
	}
	if errors.As(err, new(*rdb.UnsupportedError)) {
		err = fmt.Errorf("Error loading the RDB file %s: %w. The file was left as it is", f.Name(), err)
		disk.Warnf("%v", err)
	} else if err != nil && !isCanceled(err) {
		err = fmt.Errorf("Error loading the RDB file %s: %w. The file was left as it is: check it with redis-check-rdb, restore it from a backup, or move it away to start empty", f.Name(), err)
		disk.Warnf("%v", err)
	}
	return err
}

// isCanceled reports whether a load ended because the node or its start did, rather than because of its files.
func isCanceled(err error) bool {
	return errors.Is(err, persist.ErrAborted) || errors.Is(err, context.Canceled)
}

// LoadRDB carries out the load l. The caller must have held the lock since the load began, so that no client gets in
// between. LoadRDB releases the lock. It calls after in the same hold of the lock in which the last key is stored.
func (disk *Disk) LoadRDB(l *persist.Load, f *os.File, after func()) error {
	err := l.RDB(f)
	if err == nil {
		err = disk.loadStandIn(l)
	}
	if errors.Is(err, persist.ErrAborted) {
		return err // the node has ended, the lock is not held
	}
	// Clients must never see part of the data, nor may it be saved. A node whose start failed needs no flush: it is
	// still marked as loading.
	if err != nil && disk.CronsStarted && l.Keyspace == disk.Keys {
		disk.Keyspace.FlushAll()
	}
	if err == nil || disk.CronsStarted {
		disk.endLoad()
	}
	if err == nil {
		after()
	}
	disk.Leave()
	return err
}

// IsLoading reports whether clients have to wait for a load.
func (disk *Disk) IsLoading() bool { return disk.loading.active }

// RunningLoad returns the load in progress, or nil.
func (disk *Disk) RunningLoad() *persist.Load { return disk.loading.Load }

// ServeWhileLoading says whether clients get the old data during the running load.
func (disk *Disk) ServeWhileLoading(serve bool) { disk.loading.active = !serve }

// skipsChecksums reports whether the node loads RDB files without checking their checksums.
func (disk *Disk) skipsChecksums() bool {
	return disk.Debug.SkipChecksums || !disk.Directives.Bool("rdbchecksum")
}
