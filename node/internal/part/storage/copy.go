package storage

import (
	"strings"

	"redislab/node/base/thread"
	"redislab/node/engine/store"
)

// bucketsPerCopyStep is how many buckets of the keyspace are copied before others may take the lock.
const bucketsPerCopyStep = 256

// CopyKeysToFork copies all keys as they are at the time of the call. The lock is held, but others may take it in between. If the node ends
// meanwhile, CopyKeysToFork returns false, without the lock.
func (disk *Disk) CopyKeysToFork(to *store.Keyspace) bool {
	hooks := to.Hooks
	to.Hooks, to.Expiry, to.Now = store.Hooks{}, store.ExpiryIgnore, disk.Keys.Now
	defer func() { to.Hooks = hooks }()
	disk.FinishForkCopy() // a copy for another fork
	snap := disk.Keys.BeginWalk(func(k store.Saved) { copyKey(to, disk.Keys, k) })
	if snap == nil { // another walk is running, so this copy must be made in one go
		disk.copyKeysLocked(to)
		return true
	}
	disk.forkWalk = snap
	for disk.forkWalk == snap && !snap.Step(bucketsPerCopyStep) {
		disk.Leave()
		thread.Yield()
		if !disk.Enter() {
			return false
		}
	}
	if disk.forkWalk == snap {
		disk.FinishForkCopy()
	}
	return true
}

// FinishForkCopy completes the running copy at once, because there can be only one walk over the keyspace at a time.
func (disk *Disk) FinishForkCopy() {
	if snap := disk.forkWalk; snap != nil {
		disk.forkWalk = nil
		for !snap.Step(bucketsPerCopyStep) {
		}
		snap.Close()
	}
}

func (disk *Disk) copyKeysLocked(to *store.Keyspace) {
	for i := range disk.Keys.Databases() {
		db := disk.Keys.DB(i)
		db.Each(func(key string, o *store.Object) bool {
			at, _ := db.ExpireAt([]byte(key))
			copyKey(to, disk.Keys, store.Saved{DB: i, Key: key, Object: o, ExpireAt: at})
			return true
		})
	}
}

func copyKey(to, from *store.Keyspace, k store.Saved) {
	db := to.DB(k.DB)
	o, _ := db.Load(strings.Clone(k.Key), k.Object.Clone())
	to.SetIdle(o, from.Idle(k.Object)) // only one of the two is kept, depending on maxmemory-policy
	to.SetFreq(o, uint8(from.Freq(k.Object)))
	if k.ExpireAt != 0 {
		db.SetExpire([]byte(k.Key), k.ExpireAt)
	}
}
