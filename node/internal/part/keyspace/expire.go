package keyspace

import (
	"time"

	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
)

// OnFieldExpired is the keyspace's hook for a field of a hash that was deleted because it had expired.
func (mgr *Manager) OnFieldExpired(db *store.DB, key, field []byte) {
	mgr.Propagation.BeginUnit()
	if mgr.Propagation.HasAudience() {
		mgr.Propagation.Add(db.ID, core.CopyArgs([][]byte{[]byte("HDEL"), key, field}))
	}
	mgr.OnKeyModified(db, key)
	mgr.Clients.TrackExpiry(key)
	mgr.Propagation.EndUnit(nil)
}

func (mgr *Manager) notifyExpiredFields(db *store.DB, key string, gone bool) {
	data.NotifyExpiredFields(mgr.CommandServer, db, key, gone)
}

func (mgr *Manager) OnKeyExpired(db *store.DB, key string) {
	mgr.Propagation.BeginUnit()
	mgr.Propagation.AddDelete(db.ID, key, mgr.Settings.LazyExpire)
	mgr.OnKeyModified(db, []byte(key))
	mgr.Clients.TrackExpiry([]byte(key))
	mgr.Clients.NotifyKeyspace('x', "expired", db.ID, key)
	mgr.Propagation.EndUnit(nil)
}

// activeExpireBudgetPercent is the share of each tick, in percent, that active expiry may take.
const activeExpireBudgetPercent = 25

// ExpireCron deletes expired keys and fields. Its budget is in real time, because the node's clock does not show how long we hold the
// processor.
func (mgr *Manager) ExpireCron() {
	if mgr.Replication.IsReplica() && !mgr.Debug.NoActiveExpire {
		mgr.Replication.ExpireReplicaLocalKeys()
	}
	if mgr.Debug.NoActiveExpire || mgr.Replication.IsReplica() || mgr.Clients.Pause.BlocksExpiry() || mgr.Disk.IsLoading() {
		return
	}
	began := time.Now()
	limit := time.Second * activeExpireBudgetPercent / 100 / time.Duration(max(mgr.Settings.Hz, 1))
	stale := 10 - min(9, int(mgr.Directives.Int("active-expire-effort"))-1)
	mgr.Keys.Expiry = store.ExpiryDelete
	rounds := 0
	mgr.Keys.ActiveExpire(stale, func() bool {
		rounds++
		return rounds%16 != 0 || time.Since(began) < limit
	})
	mgr.Keys.Settle()
	limit = max(limit, time.Since(began)+limit/4) // fields get a share even when the keys have used up the budget
	mgr.Keys.ActiveExpireFields(mgr.notifyExpiredFields, func() bool { return time.Since(began) < limit })
	took := time.Since(began)
	mgr.Stats.ExpireCPU += took
	mgr.RecordLatency("expire-cycle", took)
}
