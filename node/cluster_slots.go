package node

import (
	"slices"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/slot"
	"redislab/node/version"
)

// slotsMoved cleans up after slots that this node no longer serves.
func (n *Node) slotsMoved(out cluster.SlotsMoved) {
	n.endShardChannels(out.Slots)
	if out.Delete {
		n.deleteSlots(out.Slots)
	}
}

// redirectBlocked ends the wait of clients whose keys this node no longer serves, and redirects them.
func (n *Node) redirectBlocked() {
	if n.blockedClients.count == 0 {
		return
	}
	for _, c := range n.clients {
		if c.block == nil || c.block.keys == nil || len(c.block.keys.Keys) == 0 {
			continue
		}
		spec := c.block.spec
		text := n.cluster.machine.Route(cluster.Query{
			Slot: slot.Of([]byte(c.block.keys.Keys[0])), Keys: 1, Blocked: true, Plain: c.isPlaintext(), IPv6: c.isIPv6(),
			Write: spec.Flags&command.Write != 0, ReadOnly: c.is(flagReadOnly) && spec.Flags&command.Write == 0,
		})
		if text == "" {
			continue
		}
		n.recordUnblockedCall(c, c.block, true)
		n.unblock(c)
		mark := c.beginReply()
		c.w.Error(text)
		c.afterReply(mark)
		n.resuming = append(n.resuming, c)
	}
}

// endShardChannels ends the subscriptions to shard channels of slots that neither this node nor its master serves any more.
func (n *Node) endShardChannels(slots []int) {
	if n.hub.Shard.Len() == 0 {
		return
	}
	for _, channel := range n.hub.Shard.Names() {
		if !slices.Contains(slots, slot.Of([]byte(channel))) {
			continue
		}
		for _, c := range slices.Collect(n.hub.Shard.Subscribers(channel)) {
			n.hub.Shard.Remove(channel, c)
			confirmSubscription(c, "sunsubscribe", channel, n.hub.CountWith(&n.hub.Shard, c))
			c.afterPush()
		}
	}
}

// propagateSlotDeletionSince is the release since which replicas, the log and watchers learn that the keys of a lost slot are deleted.
const propagateSlotDeletionSince = version.Redis72

// deleteSlots deletes the keys of slots that another node serves now. Subscribers of keyspace events are never told.
func (n *Node) deleteSlots(slots []int) {
	db, lazy := n.ks.DB(0), n.directives.Bool("lazyfree-lazy-server-del")
	for _, slot := range slots {
		for _, key := range db.SlotKeys(slot, db.KeysInSlot(slot)) {
			db.Delete([]byte(key))
			if n.version.Behaves(propagateSlotDeletionSince) {
				n.beginUnit()
				n.propagateDelete(db.ID, key, lazy)
				n.keyModified(db, []byte(key))
				n.persist.dirty++
				n.endUnit(nil)
			}
		}
	}
}
