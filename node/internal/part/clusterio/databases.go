package clusterio

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
	"redislab/node/redis/slot"
)

// keysInSlot returns the number of keys in a slot, in all databases.
func (sh *Shell) keysInSlot(at int) (count int) {
	for id := range sh.Keys.Databases() {
		count += sh.Keys.DB(id).KeysInSlot(at)
	}
	return count
}

// eachKeyInSlot calls f for the keys of a slot in all databases. f may delete them.
func (sh *Shell) eachKeyInSlot(at int, f func(db *store.DB, key string)) {
	for id := range sh.Keys.Databases() {
		db := sh.Keys.DB(id)
		for _, key := range db.SlotKeys(at, db.KeysInSlot(at)) {
			f(db, key)
		}
	}
}

// cmdClusterFlushSlot deletes the keys of a slot in all databases.
func (sh *Shell) cmdClusterFlushSlot(ctx *command.Ctx) {
	at, ok := core.IntArg(ctx, 2)
	switch {
	case len(ctx.Argv) > 4:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	case !ok || at < 0 || at >= slot.Count:
		ctx.Error(command.ErrSlotRange)
	case len(ctx.Argv) == 4 && !core.ArgEqualsFold(ctx.Argv[3], "sync") && !core.ArgEqualsFold(ctx.Argv[3], "async"):
		ctx.Error(command.ErrSyntax)
	default:
		ctx.NoPropagate = !sh.Version.Writes(AtomicMigrationSince) // older replicas don't know the command
		sh.eachKeyInSlot(int(at), func(db *store.DB, key string) {
			db.Delete([]byte(key))
			if ctx.NoPropagate {
				sh.Propagation.AddDelete(db.ID, key, false)
			}
			db.Modified([]byte(key))
			sh.Clients.NotifyKeyspace('g', "del", db.ID, key)
			ctx.Dirty++
		})
		ctx.OK()
	}
}

// leavesDatabase reports whether a command takes a key from db to another database. That must wait while the key's slot is being moved,
// because the other database may have been moved already.
func leavesDatabase(spec *command.Spec, argv [][]byte, db *store.DB) bool {
	if spec.Name == "copy" && len(argv) > 4 && core.ArgEqualsFold(argv[3], "db") {
		id, ok := store.ParseInt(argv[4])
		return !ok || id != int64(db.ID)
	}
	return spec.Name == "move"
}

// databaseAfter returns the database that is selected after a command of a transaction.
func (sh *Shell) databaseAfter(spec *command.Spec, argv [][]byte, db *store.DB) *store.DB {
	if spec.Name == "select" {
		if id, ok := store.ParseInt(argv[1]); ok && sh.DBAt(id) != nil {
			return sh.DBAt(id)
		}
	}
	return db
}
