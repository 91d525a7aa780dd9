package storage

import (
	"redislab/node/command"
	"redislab/node/internal/core"
	"redislab/node/persist"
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
