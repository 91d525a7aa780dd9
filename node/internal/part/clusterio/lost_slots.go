package clusterio

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/machine/cluster"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// onSlotsMoved cleans up after slots that this node no longer serves.
func (sh *Shell) onSlotsMoved(out cluster.SlotsMoved) {
	sh.Clients.UnsubscribeLostShardChannels(out.Slots)
	if out.Delete {
		sh.deleteKeysInSlots(out.Slots)
	}
}

// RedirectBlockedClients ends the wait of clients whose keys this node no longer serves, and redirects them.
func (sh *Shell) RedirectBlockedClients() {
	if !sh.Clients.HasBlocked() {
		return
	}
	for _, c := range sh.Clients.Connected() {
		if c.Block == nil || c.Block.KeyWait == nil || len(c.Block.KeyWait.Keys) == 0 {
			continue
		}
		spec := c.Block.Spec
		text := sh.machine.Route(cluster.Query{
			Slot: slot.Of([]byte(c.Block.KeyWait.Keys[0])), Keys: 1, Blocked: true, Plain: c.IsPlaintext(), IPv6: c.IsIPv6(),
			Write: spec.Flags&command.Write != 0, ReadOnly: c.HasFlag(clients.FlagReadOnly) && spec.Flags&command.Write == 0,
		})
		if text != "" {
			sh.Clients.UnblockWithError(c, text)
		}
	}
}

// propagateSlotDeletionSince is the release since which replicas, the log and watchers learn that the keys of a lost slot are deleted.
const propagateSlotDeletionSince = version.Redis72

// deleteKeysInSlots deletes the keys of slots that another node serves now. Subscribers of keyspace events are never told.
func (sh *Shell) deleteKeysInSlots(slots []int) {
	lazy := sh.Directives.Bool("lazyfree-lazy-server-del")
	for _, slot := range slots {
		sh.eachKeyInSlot(slot, func(db *store.DB, key string) {
			db.Delete([]byte(key))
			if sh.Version.Behaves(propagateSlotDeletionSince) {
				sh.Propagation.BeginUnit()
				sh.Propagation.AddDelete(db.ID, key, lazy)
				sh.Keyspace.OnKeyModified(db, []byte(key))
				sh.Disk.AddChanges(1)
				sh.Propagation.EndUnit(nil)
			}
		})
	}
}
