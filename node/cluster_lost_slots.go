package node

import (
	"slices"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/slot"
	"redislab/node/store"
	"redislab/node/version"
)

// onSlotsMoved cleans up after slots that this node no longer serves.
func (n *Node) onSlotsMoved(out cluster.SlotsMoved) {
	n.unsubscribeLostShardChannels(out.Slots)
	if out.Delete {
		n.deleteKeysInSlots(out.Slots)
	}
}

// redirectBlockedClients ends the wait of clients whose keys this node no longer serves, and redirects them.
func (n *Node) redirectBlockedClients() {
	if n.blockedClients.count == 0 {
		return
	}
	for _, c := range n.clients {
		if c.block == nil || c.block.keyWait == nil || len(c.block.keyWait.Keys) == 0 {
			continue
		}
		spec := c.block.spec
		text := n.cluster.machine.Route(cluster.Query{
			Slot: slot.Of([]byte(c.block.keyWait.Keys[0])), Keys: 1, Blocked: true, Plain: c.isPlaintext(), IPv6: c.isIPv6(),
			Write: spec.Flags&command.Write != 0, ReadOnly: c.hasFlag(flagReadOnly) && spec.Flags&command.Write == 0,
		})
		if text != "" {
			n.unblockWithError(c, text)
		}
	}
}

// unsubscribeLostShardChannels ends the subscriptions to shard channels of slots that neither this node nor its master serves any more.
func (n *Node) unsubscribeLostShardChannels(slots []int) {
	if n.pubsub.Shard.Len() == 0 {
		return
	}
	for _, channel := range n.pubsub.Shard.Names() {
		if !slices.Contains(slots, slot.Of([]byte(channel))) {
			continue
		}
		for _, c := range slices.Collect(n.pubsub.Shard.Subscribers(channel)) {
			n.pubsub.Shard.Remove(channel, c)
			confirmSubscription(c, "sunsubscribe", channel, n.pubsub.ConfirmationCount(&n.pubsub.Shard, c))
			c.afterPush()
		}
	}
}

// propagateSlotDeletionSince is the release since which replicas, the log and watchers learn that the keys of a lost slot are deleted.
const propagateSlotDeletionSince = version.Redis72

// deleteKeysInSlots deletes the keys of slots that another node serves now. Subscribers of keyspace events are never told.
func (n *Node) deleteKeysInSlots(slots []int) {
	lazy := n.directives.Bool("lazyfree-lazy-server-del")
	for _, slot := range slots {
		n.eachKeyInSlot(slot, func(db *store.DB, key string) {
			db.Delete([]byte(key))
			if n.version.Behaves(propagateSlotDeletionSince) {
				n.beginExecutionUnit()
				n.propagateDelete(db.ID, key, lazy)
				n.onKeyModified(db, []byte(key))
				n.saveState.dirty++
				n.endExecutionUnit(nil)
			}
		})
	}
}
