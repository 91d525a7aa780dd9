// Package keyspace removes keys that no command names, by expiry, eviction and flushes, and tells the other parts about changed keys.
package keyspace

import (
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/propagation"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/storage"
)

// Manager holds the progress of an eviction. Its On methods are the hooks of the store.
type Manager struct {
	Needs

	evictionScheduled bool  // a timer is set to continue evicting
	evictionLowMark   int64 // the least memory that an unfinished eviction has reached, 0 if there is none
}

// Needs is what a Manager uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Propagation *propagation.Queue
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell
	Scripts     *scripting.Runtime
}

func (mgr *Manager) OnKeyModified(db *store.DB, key []byte) {
	mgr.Replication.RecordLocalWrite(db, key)
	mgr.Clients.TouchKey(db, key)
}

func (mgr *Manager) OnNewKey(db *store.DB, key string) {
	mgr.Clients.NotifyKeyspace('n', "new", db.ID, key)
}

func (mgr *Manager) OnKeyMiss(db *store.DB, key []byte) {
	if mgr.Settings.NotifyClasses['m'] != 0 {
		mgr.Clients.NotifyKeyspace('m', "keymiss", db.ID, string(key))
	}
}
