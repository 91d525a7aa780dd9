package node

import (
	"time"

	"redislab/node/cluster"
	"redislab/node/repl"
)

// clusterData answers what the machine asks about the keys and their replication.
type clusterData struct{ n *Node }

// KeysInSlot implements cluster.Data.
func (d clusterData) KeysInSlot(slot int) int {
	if db := d.n.cluster.selectedDB; db != nil {
		return db.KeysInSlot(slot)
	}
	return d.n.keysInSlot(slot)
}

// Keys implements cluster.Data.
func (d clusterData) Keys(slot, limit int) []string {
	return d.n.cluster.selectedDB.SlotKeys(slot, limit)
}

// Empty implements cluster.Data.
func (d clusterData) Empty() bool { return d.n.ks.Size() == 0 }

// Offset implements cluster.Data. A replica without a place in its master's history has offset 0.
func (d clusterData) Offset() uint64 {
	if d.n.isReplica() && !d.n.replica.HasMasterHistory() {
		return 0
	}
	return uint64(d.n.replHistory.Offset)
}

// MasterLink implements cluster.Data.
func (d clusterData) MasterLink() (up bool, silent time.Duration) {
	v := d.n.replica.View()
	up = v.State == repl.LinkConnected
	since := v.DownSince // 0, which is long ago, if there has been no link yet
	if up {
		since = v.Heard
	}
	return up, time.Duration(d.n.nowMs-since) * time.Millisecond
}

// Queued implements cluster.Data.
func (d clusterData) Queued(id cluster.ConnID) int64 { return int64(d.n.cluster.links.QueuedBytes(id)) }

// flushForCluster deletes all keys of a replica that leaves its master.
func (n *Node) flushForCluster() { n.saveState.dirty += int64(n.flushAll()) }

// pauseForCluster pauses writes until a replica has taken over, but no longer than limit.
func (n *Node) pauseForCluster(limit time.Duration) {
	n.pause.forFailover = true
	n.cluster.pauseTimer.Stop()
	n.cluster.pauseTimer = n.host.AfterFunc(limit, n.resumeAfterCluster)
}

func (n *Node) resumeAfterCluster() {
	n.cluster.pauseTimer.Stop()
	n.endFailoverPause()
}

// reportProgressToCluster must be called after a replica has applied what its master sent.
func (n *Node) reportProgressToCluster() {
	if n.cluster != nil && n.cluster.machine.AwaitsOffset() {
		n.clusterStep(cluster.Progress{})
	}
}

// publishLocally delivers a message from another node to the subscribers of this one.
func (n *Node) publishLocally(channel, message string, sharded bool) {
	if sharded {
		if n.slotStatsEnabled() {
			n.countSlotDelivery(channel, len(message))
		}
		deliverToSubscribers(&n.pubsub.Shard, "smessage", channel, message)
		return
	}
	n.publish(channel, message)
}
