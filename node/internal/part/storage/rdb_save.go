package storage

import (
	"cmp"
	"errors"
	"io"
	"os"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/redis/event"
	"redislab/node/redis/rdb"
)

func (disk *Disk) progress() (done, total int64) {
	if disk.runningSnapshot == nil {
		return 0, 0
	}
	return disk.runningSnapshot.Keys, disk.runningSnapshot.Total
}

// SavesRDB reports whether a snapshot is running that is not the base of the append-only file.
func (disk *Disk) SavesRDB() bool {
	return disk.runningSnapshot != nil && disk.runningSnapshot.Purpose != persist.ForRewrite
}

func (disk *Disk) currentSaveSeconds(now int64) int64 {
	if !disk.SavesRDB() {
		return -1
	}
	return now - disk.runningSnapshot.Began.Unix()
}

// beginSnapshot starts a snapshot of the keyspace, or returns nil if another one is running. The caller holds the lock.
func (disk *Disk) beginSnapshot(purpose persist.Purpose, commands bool) *persist.Snapshot {
	return disk.BeginSnapshotOf(purpose, commands, RDBFilter{})
}

func (disk *Disk) BeginSnapshotOf(purpose persist.Purpose, commands bool, omits RDBFilter) *persist.Snapshot {
	keys := disk.Keys
	if omits.Keys {
		keys = disk.Keys.Sibling()
	}
	disk.FinishForkCopy()
	r := persist.BeginSnapshot(disk.Host, keys, disk.Now, disk.snapshotConfig(purpose, commands, omits))
	if r == nil {
		return nil
	}
	if !omits.Keys {
		r.Delay = disk.StandInSaveTime()
	}
	disk.runningSnapshot = r
	return r
}

func (disk *Disk) snapshotConfig(purpose persist.Purpose, commands bool, omits RDBFilter) persist.SnapshotConfig {
	libraries := disk.Scripts.Libraries().Texts()
	if omits.Functions {
		libraries = nil
	}
	policy := disk.Settings.MaxmemoryPolicy
	return persist.SnapshotConfig{
		Purpose: purpose, Commands: commands,
		Aux: disk.rdbAuxFields(purpose), Libraries: libraries, Imports: disk.Cluster.SlotImports(),
		RDB: rdb.Options{
			Compress: disk.Directives.Bool("rdbcompression"),
			Checksum: disk.Directives.Bool("rdbchecksum"),
			Version:  cmp.Or(omits.Format, data.DefaultRDBVersion(disk.Version)),
		},
		KeepVersion: omits.Format != 0,
		Freq:        policy == "allkeys-lfu" || policy == "volatile-lfu",
		Idle:        policy == "allkeys-lru" || policy == "volatile-lru",
		KeyDelay:    disk.Directives.Int("rdb-key-save-delay"),
	}
}

// rdbAuxFields returns the metadata at the head of an RDB file. The replication ID lets a restarted node resume with its replicas or
// its master. The base of an append-only file has none, because the file goes further than its base.
func (disk *Disk) rdbAuxFields(purpose persist.Purpose) [][2]string {
	aux := [][2]string{
		{strings.ToLower(disk.Version.Product()) + "-ver", disk.Version.Release()}, {"redis-bits", "64"},
		{"ctime", strconv.FormatInt(disk.Now.Unix(), 10)},
		{"used-mem", strconv.FormatInt(core.StartupMemory+disk.Keys.Used()+disk.DataSet(), 10)},
	}
	aux = append(aux, disk.standIn.auxFields()...)
	if purpose == persist.ForRewrite {
		return append(aux, [2]string{"aof-base", "1"})
	}
	if stream, ok := disk.Replication.ReplStateToSave(); ok {
		aux = append(aux, [2]string{"repl-stream-db", strconv.Itoa(stream)},
			[2]string{"repl-id", disk.Replication.ID()}, [2]string{"repl-offset", strconv.FormatInt(disk.Replication.Offset(), 10)})
	}
	return append(append(aux, [2]string{"aof-base", "0"}), disk.Cluster.OpenSlotsAux(purpose)...)
}

// EndSnapshot ends a snapshot. The caller holds the lock.
func (disk *Disk) EndSnapshot(r *persist.Snapshot) {
	r.End()
	if disk.runningSnapshot == r {
		disk.runningSnapshot = nil
	}
}

// CloseSnapshot aborts the running snapshot.
func (disk *Disk) CloseSnapshot() {
	if r := disk.runningSnapshot; r != nil {
		r.Abort()
	}
}

// bgsave starts a save in the background. The caller holds the lock.
func (disk *Disk) bgsave() error {
	if disk.runningSnapshot != nil {
		return errors.New(command.ErrSaveRunning)
	}
	r := disk.beginSnapshot(persist.ForBgsave, false)
	disk.CountFork()
	disk.CountSave()
	disk.Noticef("Background saving started by pid %d", os.Getpid())
	disk.EmitEvent(event.SaveBegin)
	dir, name := disk.Dir(), disk.Directives.String("dbfilename")
	disk.StartJob("save", func(job Job) {
		err := disk.CheckDiskSpace()
		if err == nil {
			err = SaveFileAtomically(dir, name, r.Encode, job.Placer(r))
		}
		if !disk.Enter() {
			return
		}
		if r.Aborted() { // possibly after the rename: a later save has replaced the file then
			err = persist.ErrAborted
		}
		disk.EndSnapshot(r)
		disk.OnSaveEnded(r, err)
		disk.Leave()
	})
	return nil
}

// RecordSaveTime keeps for INFO how long the last snapshot took, whether it went to disk or to replicas.
func (disk *Disk) RecordSaveTime(r *persist.Snapshot) { disk.lastDuration = disk.Now.Sub(r.Began) }

func (disk *Disk) OnSaveEnded(r *persist.Snapshot, err error) {
	disk.RecordSaveTime(r)
	switch {
	case errors.Is(err, persist.ErrAborted):
		disk.Noticef("Background saving aborted")
	case err != nil:
		disk.lastSaveOK = false
		disk.Warnf("Background saving error: %v", err)
	default:
		disk.dirty -= disk.dirtyAtSaveStart
		disk.lastSaveAt, disk.lastSaveOK = disk.Now.Unix(), true
		disk.Noticef("Background saving terminated with success")
	}
	disk.EmitEvent(event.SaveEnd, "ok", strconv.FormatBool(err == nil))
}

// SaveRDB writes the RDB file for SAVE, SHUTDOWN and DEBUG RELOAD. The caller holds the lock throughout, so no client is served
// meanwhile. A rewrite of the append-only file goes on afterwards.
func (disk *Disk) SaveRDB() error {
	if disk.SavesRDB() {
		return errors.New(command.ErrSaveRunning)
	}
	disk.Stats.Saves++ // counted when it begins, as Redis does
	err := disk.CheckDiskSpace()
	if err == nil {
		err = SaveFileAtomically(disk.Dir(), disk.Directives.String("dbfilename"), disk.encodeRDBLocked, runWithLockHeld)
	}
	if err != nil {
		disk.Warnf("%v", err) // lastSaveOK stays as it is: writes are refused only after a failed BGSAVE
		return err
	}
	disk.dirty, disk.lastSaveAt, disk.lastSaveOK = 0, disk.Now.Unix(), true
	disk.Noticef("DB saved on disk")
	disk.blockFor(disk.StandInSaveTime())
	return nil
}

// encodeRDBLocked writes the data set as an RDB file, while the caller holds the lock.
func (disk *Disk) encodeRDBLocked(w io.Writer) error {
	if disk.runningSnapshot != nil { // a rewrite has the only walk over the keyspace
		return persist.SaveKeyspace(w, disk.Keys, disk.snapshotConfig(persist.ForSave, false, RDBFilter{}))
	}
	r := disk.beginSnapshot(persist.ForSave, false)
	defer disk.EndSnapshot(r)
	return r.EncodeLocked(w)
}

// Snapshot returns the snapshot that is being taken, or nil.
func (disk *Disk) Snapshot() *persist.Snapshot { return disk.runningSnapshot }

// AddChanges counts changes towards the next save point.
func (disk *Disk) AddChanges(count int) { disk.dirty += int64(count) }

// CountSave records that a background save begins.
func (disk *Disk) CountSave() {
	disk.dirtyAtSaveStart, disk.lastAttemptAt = disk.dirty, disk.Now.Unix()
	disk.Stats.Saves++
}

// LastSaveFailed reports whether the latest background save has failed.
func (disk *Disk) LastSaveFailed() bool { return !disk.lastSaveOK }

// CopySaveStatus makes a fork refuse writes if its original does.
func (disk *Disk) CopySaveStatus(from *Disk) { disk.lastSaveOK = from.lastSaveOK }

// bgsaveRetrySeconds is how many seconds must pass after a failed background save before the next one.
const bgsaveRetrySeconds = 5

// SaveCron starts a background save when a save point is reached.
func (disk *Disk) SaveCron() {
	if disk.runningSnapshot != nil || disk.RunningLoad() != nil {
		return
	}
	now := disk.Now.Unix()
	if disk.bgsaveScheduled && (now-disk.lastAttemptAt > bgsaveRetrySeconds || disk.lastSaveOK) {
		disk.bgsaveScheduled = false
		_ = disk.bgsave()
		return
	}
	for _, sp := range disk.Settings.SavePoints {
		if disk.dirty >= sp.Changes && now-disk.lastSaveAt > sp.Seconds && (now-disk.lastAttemptAt > bgsaveRetrySeconds || disk.lastSaveOK) {
			disk.Noticef("%d changes in %d seconds. Saving...", sp.Changes, sp.Seconds)
			_ = disk.bgsave()
			return
		}
	}
}

// RDBFilter is what a full sync leaves out for a client that asks for only a part, like redis-cli --functions-rdb, or for a replica that
// needs another format than that of the node's own file.
type RDBFilter struct {
	Keys, Functions bool
	Format          int // of the RDB, 0 for the usual one
}
