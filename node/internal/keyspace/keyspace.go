// Package keyspace removes keys that no command names, by expiry, eviction and flushes, and tells the other parts about changed keys.
package keyspace

import (
	"redislab/node/internal/clients"
	"redislab/node/internal/clusterio"
	"redislab/node/internal/core"
	"redislab/node/internal/propagation"
	"redislab/node/internal/replication"
	"redislab/node/internal/scripting"
	"redislab/node/internal/storage"
	"redislab/node/store"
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
