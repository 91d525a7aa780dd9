package clusterio

import (
	"time"

	"redislab/node/internal/part/clients"
	"redislab/node/machine/cluster"
	"redislab/node/machine/repl"
)

// clusterData answers what the machine asks about the keys and their replication.
type clusterData struct{ sh *Shell }

// KeysInSlot implements cluster.Data.
func (d clusterData) KeysInSlot(slot int) int {
	if db := d.sh.selectedDB; db != nil {
		return db.KeysInSlot(slot)
	}
	return d.sh.keysInSlot(slot)
}

// Keys implements cluster.Data.
func (d clusterData) Keys(slot, limit int) []string {
	return d.sh.selectedDB.SlotKeys(slot, limit)
}

// Empty implements cluster.Data.
func (d clusterData) Empty() bool { return d.sh.Keys.Size() == 0 }

// Offset implements cluster.Data. A replica without a place in its master's history has offset 0.
func (d clusterData) Offset() uint64 {
	if d.sh.Replication.IsReplica() && !d.sh.Replication.Follower().HasMasterHistory() {
		return 0
	}
	return uint64(d.sh.Replication.Offset())
}

// MasterLink implements cluster.Data.
func (d clusterData) MasterLink() (up bool, silent time.Duration) {
	v := d.sh.Replication.Follower().View()
	up = v.State == repl.LinkConnected
	since := v.DownSince // 0, which is long ago, if there has been no link yet
	if up {
		since = v.Heard
	}
	return up, time.Duration(d.sh.NowMs-since) * time.Millisecond
}

// Queued implements cluster.Data.
func (d clusterData) Queued(id cluster.ConnID) int64 { return int64(d.sh.links.QueuedBytes(id)) }

// pauseForCluster pauses writes until a replica has taken over, but no longer than limit.
func (sh *Shell) pauseForCluster(limit time.Duration) {
	sh.Clients.Pause.BeginFailover()
	sh.pauseTimer.Stop()
	sh.pauseTimer = sh.Host.AfterFunc(limit, sh.resumeAfterCluster)
}

func (sh *Shell) resumeAfterCluster() {
	sh.pauseTimer.Stop()
	sh.Clients.EndFailoverPause()
}

// ReportProgress must be called after a replica has applied what its master sent.
func (sh *Shell) ReportProgress() {
	if sh.ClusterOpen && sh.machine.AwaitsOffset() {
		sh.clusterStep(cluster.Progress{})
	}
}

// publishLocally delivers a message from another node to the subscribers of this one.
func (sh *Shell) publishLocally(channel, message string, sharded bool) {
	if sharded {
		if sh.CountsSlotUsage() {
			sh.countSlotDelivery(channel, len(message))
		}
		clients.DeliverToSubscribers(&sh.Clients.PubSub.Shard, "smessage", channel, message)
		return
	}
	sh.Clients.Publish(channel, message)
}
