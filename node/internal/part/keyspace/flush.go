package keyspace

import (
	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// emptyDB empties one database and returns the number of keys that it had. Transactions that watch one of these keys will fail. The
// garbage collector frees the memory, so SYNC and ASYNC are the same here.
func (mgr *Manager) emptyDB(db *store.DB) int {
	mgr.Clients.TouchAll(db, nil)
	mgr.Clients.MarkAllKeysReady(db.ID)
	mgr.Cluster.FailSlotMigrations()
	if db.ID == 0 {
		mgr.Disk.DropStandIn()
	}
	return db.Flush()
}

// FlushAll is flushAllDatabases, and deletes the functions too.
func (mgr *Manager) FlushAll() (removed int) {
	*mgr.Scripts.Libraries() = script.Functions{}
	return mgr.flushAllDatabases()
}

// flushAllDatabases empties all databases and returns the number of keys that they had. It propagates nothing.
func (mgr *Manager) flushAllDatabases() (removed int) {
	for i := range mgr.Keys.Databases() {
		removed += mgr.emptyDB(mgr.Keys.DB(i))
	}
	mgr.Clients.InvalidateAll()
	return removed
}

// checkFlushArgs checks the argument of FLUSHDB and FLUSHALL.
func checkFlushArgs(ctx *command.Ctx) bool {
	if len(ctx.Argv) == 1 || len(ctx.Argv) == 2 && (core.ArgEqualsFold(ctx.Argv[1], "sync") || core.ArgEqualsFold(ctx.Argv[1], "async")) {
		return true
	}
	ctx.Error(command.ErrSyntax)
	return false
}

// CmdFlushDB is propagated even if the database is empty, because it may not be empty elsewhere.
func (mgr *Manager) CmdFlushDB(ctx *command.Ctx) {
	if !checkFlushArgs(ctx) {
		return
	}
	mgr.Disk.AddChanges(mgr.emptyDB(ctx.DB))
	mgr.Clients.InvalidateAll()
	mgr.endFlush(ctx)
}

// CmdFlushAll also stops a background save, and replaces the RDB file if there are save points: after a restart, the
// old data must not come back.
func (mgr *Manager) CmdFlushAll(ctx *command.Ctx) {
	if !checkFlushArgs(ctx) {
		return
	}
	mgr.Disk.AddChanges(mgr.flushAllDatabases())
	mgr.Disk.AbortBackgroundSave()
	if mgr.HasSavePoints() && !mgr.Disk.IsLoading() {
		_ = mgr.Disk.SaveWithoutStats() // a failure is in the log; the flush is done all the same
	}
	mgr.endFlush(ctx)
}

// endFlush propagates FLUSHDB or FLUSHALL and replies. Redis 7.4 lets the client of a SYNC flush wait while the memory is freed, so
// that client is told to forget its keys before it gets the reply.
func (mgr *Manager) endFlush(ctx *command.Ctx) {
	mgr.Propagation.Force(ctx, true)
	async := mgr.Directives.Bool("lazyfree-lazy-user-flush")
	if len(ctx.Argv) > 1 {
		async = core.ArgEqualsFold(ctx.Argv[1], "async")
	}
	if c := ctx.Client.(*clients.Client); !async && ctx.CanBlock && ctx.Speaks.Behaves(version.Redis74) {
		mgr.Clients.SendDeferredInvalidations(c)
		mgr.Clients.BroadcastInvalidations()
		c.FlushHeldPushes()
	}
	ctx.OK()
}

func (mgr *Manager) CmdSwapDB(ctx *command.Ctx) {
	if mgr.ClusterOpen {
		ctx.Error(command.ErrClusterSwap)
		return
	}
	first, ok := core.IntArg(ctx, 1)
	if !ok || int64(int32(first)) != first {
		ctx.Error(command.ErrFirstDB)
		return
	}
	second, ok := core.IntArg(ctx, 2)
	if !ok || int64(int32(second)) != second {
		ctx.Error(command.ErrSecondDB)
		return
	}
	a, b := mgr.DBAt(first), mgr.DBAt(second)
	if a == nil || b == nil {
		ctx.Error(command.ErrDBIndex)
		return
	}
	if a != b {
		mgr.Clients.TouchAll(a, b)
		mgr.Clients.TouchAll(b, a)
		mgr.Keys.Swap(a.ID, b.ID)
		mgr.Clients.MarkAllKeysReady(a.ID)
		mgr.Clients.MarkAllKeysReady(b.ID)
	}
	ctx.Dirty++
	ctx.OK()
}

// ReplaceKeyspace replaces all data with that of ks.
func (mgr *Manager) ReplaceKeyspace(ks *store.Keyspace) {
	if r := mgr.Disk.Snapshot(); r != nil {
		r.Abort() // it would write the old data, and count as a save of the new data
		mgr.Disk.EndSnapshot(r)
	}
	for i := range ks.Databases() {
		mgr.Clients.TouchAll(mgr.Keys.DB(i), ks.DB(i))
	}
	mgr.Disk.FinishForkCopy()
	mgr.Keys.Adopt(ks)
	for i := range ks.Databases() {
		mgr.Clients.MarkAllKeysReady(i)
	}
	mgr.Clients.InvalidateAll()
}
