package node

import (
	"redislab/node/command"
	"redislab/node/slot"
	"redislab/node/store"
	"redislab/node/version"
)

// clusterDatabasesSince is the release since which a cluster has cluster-databases databases. A slot has keys in each of them.
const clusterDatabasesSince = version.Valkey90

// clusterHasDatabases reports whether SELECT works in a cluster. By default it does if cluster-databases is above 1.
func (n *Node) clusterHasDatabases() bool {
	return n.version.Behaves(clusterDatabasesSince) || n.version.Offers(clusterDatabasesSince) && n.directives.Int("cluster-databases") > 1
}

// keysInSlot returns the number of keys in a slot, in all databases.
func (n *Node) keysInSlot(at int) (count int) {
	for id := range n.ks.Databases() {
		count += n.ks.DB(id).KeysInSlot(at)
	}
	return count
}

// eachKeyInSlot calls f for the keys of a slot in all databases. f may delete them.
func (n *Node) eachKeyInSlot(at int, f func(db *store.DB, key string)) {
	for id := range n.ks.Databases() {
		db := n.ks.DB(id)
		for _, key := range db.SlotKeys(at, db.KeysInSlot(at)) {
			f(db, key)
		}
	}
}

// cmdClusterFlushSlot deletes the keys of a slot in all databases.
func (n *Node) cmdClusterFlushSlot(ctx *command.Ctx) {
	at, ok := intArg(ctx, 2)
	switch {
	case n.cluster == nil:
		ctx.Error(command.ErrNoCluster)
	case len(ctx.Argv) > 4:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	case !ok || at < 0 || at >= slot.Count:
		ctx.Error(command.ErrSlotRange)
	case len(ctx.Argv) == 4 && !argEqualsFold(ctx.Argv[3], "sync") && !argEqualsFold(ctx.Argv[3], "async"):
		ctx.Error(command.ErrSyntax)
	default:
		ctx.NoPropagate = !n.version.Writes(atomicMigrationSince) // older replicas don't know the command
		n.eachKeyInSlot(int(at), func(db *store.DB, key string) {
			db.Delete([]byte(key))
			if ctx.NoPropagate {
				n.propagateDelete(db.ID, key, false)
			}
			db.Modified([]byte(key))
			n.Notify('g', "del", db.ID, key)
			ctx.Dirty++
		})
		ctx.OK()
	}
}

// leavesDatabase reports whether a command takes a key from db to another database. That must wait while the key's slot is being moved,
// because the other database may have been moved already.
func leavesDatabase(spec *command.Spec, argv [][]byte, db *store.DB) bool {
	if spec.Name == "copy" && len(argv) > 4 && argEqualsFold(argv[3], "db") {
		id, ok := store.ParseInt(argv[4])
		return !ok || id != int64(db.ID)
	}
	return spec.Name == "move"
}

// databaseAfter returns the database that is selected after a command of a transaction.
func (n *Node) databaseAfter(spec *command.Spec, argv [][]byte, db *store.DB) *store.DB {
	if spec.Name == "select" {
		if id, ok := store.ParseInt(argv[1]); ok && n.dbAt(id) != nil {
			return n.dbAt(id)
		}
	}
	return db
}
