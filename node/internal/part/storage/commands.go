package storage

import (
	"errors"
	"fmt"
	"os"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
)

// AbortBackgroundSave stops a background save to disk, even if replicas wait for its file: they ask again. Snapshots that go directly to replicas
// continue, because they stand for the moment when they were requested.
func (disk *Disk) AbortBackgroundSave() {
	r := disk.Snapshot()
	if !disk.SavesRDB() || r.Purpose == persist.ForReplicas && disk.Replication.SyncsDiskless() {
		return
	}
	r.Abort()
	disk.EndSnapshot(r)
}

// errSaveFailed is the reply when saving fails. As in Redis, the reason is only in the log.
const errSaveFailed = "ERR"

// SaveWithoutStats is SaveRDB for FLUSHALL and DEBUG RELOAD, which do not count in rdb_saves. It stops a snapshot for replicas instead of
// waiting for it: only one snapshot can run at a time, and the replicas ask again.
func (disk *Disk) SaveWithoutStats() error {
	if r := disk.Snapshot(); disk.SavesRDB() {
		r.Abort()
		disk.EndSnapshot(r)
	}
	counted := disk.Stats.Saves
	defer func() { disk.Stats.Saves = counted }()
	return disk.SaveRDB()
}

func (disk *Disk) CmdSave(ctx *command.Ctx) {
	if disk.SavesRDB() {
		ctx.Error(command.ErrSaveRunning)
		return
	}
	if disk.SaveRDB() != nil {
		ctx.Error(errSaveFailed)
		return
	}
	ctx.OK()
}

// CmdBgsave starts a save in the background. In a transaction it leaves that to the cron, because nothing is forked there.
func (disk *Disk) CmdBgsave(ctx *command.Ctx) {
	schedule := len(ctx.Argv) == 2 && core.ArgEqualsFold(ctx.Argv[1], "schedule")
	if len(ctx.Argv) > 1 && !schedule {
		ctx.Error(command.ErrSyntax)
		return
	}
	switch {
	case disk.SavesRDB():
		ctx.Error(command.ErrSaveRunning)
	case disk.Snapshot() != nil && !schedule && !disk.InExec:
		ctx.Error(command.ErrRewriteBlocksSave)
	case disk.Snapshot() != nil || disk.InExec:
		disk.bgsaveScheduled = true
		ctx.Simple("Background saving scheduled")
	case disk.bgsave() != nil:
		ctx.Error(errSaveFailed)
	default:
		ctx.Simple("Background saving started")
	}
}

func (disk *Disk) CmdLastSave(ctx *command.Ctx) { ctx.Int(disk.lastSaveAt) }

// reloadOptions are the options of DEBUG RELOAD.
type reloadOptions struct{ noSave, noFlush, merge bool }

func parseReload(ctx *command.Ctx) (o reloadOptions, ok bool) {
	for _, a := range ctx.Argv[2:] {
		switch {
		case core.ArgEqualsFold(a, "merge"):
			o.merge = true
		case core.ArgEqualsFold(a, "noflush"):
			o.noFlush = true
		case core.ArgEqualsFold(a, "nosave"):
			o.noSave = true
		default:
			return o, false
		}
	}
	return o, true
}

// DebugReload saves the data set and loads it again, while no client is served. The node keeps its run ID, its replication IDs
// and offset, and its clients.
func (disk *Disk) DebugReload(ctx *command.Ctx) {
	o, ok := parseReload(ctx)
	if !ok {
		ctx.Error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.")
		return
	}
	if !o.noSave {
		disk.AbortBackgroundSave() // the next line saves the same data
		if err := disk.SaveWithoutStats(); err != nil {
			ctx.Error(errSaveFailed)
			return
		}
	}
	if !o.noFlush {
		disk.Keyspace.FlushAll()
	}
	switch err := disk.loadRDBLocked(!o.merge); {
	case errors.Is(err, persist.ErrDuplicate):
		// Part of the file has been loaded by now. Redis gives up here as well.
		disk.Warnf("%v", err)
		disk.Host.End(err)
		return
	case err != nil:
		disk.Warnf("%v", err)
		ctx.Error("ERR Error trying to load the RDB dump, check server logs")
		return
	}
	disk.Warnf("DB reloaded by DEBUG RELOAD")
	ctx.OK()
}

// loadRDBLocked loads the file that dbfilename names. It holds the lock throughout.
func (disk *Disk) loadRDBLocked(strict bool) error {
	path := disk.FilePath(disk.Directives.String("dbfilename"))
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("opening the RDB file: %w", err)
	}
	defer f.Close()
	l := disk.BeginLoad(disk.Host.Context(), FileSize(f))
	l.Held, l.Strict = true, strict
	err = l.RDB(f)
	disk.endLoad()
	if err != nil {
		return fmt.Errorf("loading %s: %w", path, err)
	}
	return nil
}
