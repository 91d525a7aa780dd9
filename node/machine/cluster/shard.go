package cluster

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
)

// A shard is a master with its replicas, and with former masters that have failed. Its ID outlasts failovers.
//
// Redis chooses the ID at random. Here it is a hash of the first master's ID, which is random too. So nodes that have not told each other
// their shards guess the same, and a nodes.conf in the format of Redis 7.0 needs to name only the shards that have had a failover.

// initialShardID returns the ID of the shard in which a node begins.
func initialShardID(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:idLen/2])
}

// joinShard moves a node and its replicas to a shard.
func (n *node) joinShard(shard string) {
	if n.shardID == shard {
		return
	}
	n.shardID = shard
	for _, r := range n.replicas {
		r.joinShard(shard)
	}
}

// updateShard adopts the shard that a node has announced. A replica stays in its master's: Redis refuses a nodes.conf in which they differ.
func (ms *membership) updateShard(n *node, shard string) {
	if n.master != nil || !validID(shard) {
		return
	}
	n.shardKnown = true
	if shard != n.shardID {
		n.joinShard(shard)
		ms.scheduleSave(n == ms.me.master)
	}
}

// leaveShard gives us a shard of our own if we share ours.
func (ms *membership) leaveShard() {
	if slices.ContainsFunc(ms.nodes, func(n *node) bool { return n != ms.me && n.shardID == ms.me.shardID }) {
		ms.me.shardID = initialShardID(ms.me.shardID + ms.me.id + strconv.FormatInt(ms.now, 10))
		ms.logValkey9(Notice, "Moving myself to a new shard %s.", ms.me.shardID)
	}
}

// shardEntry is an element of CLUSTER SHARDS.
type shardEntry struct {
	owner *node // of the shard's slots
	nodes []*node
}

// listShards groups the nodes for CLUSTER SHARDS.
func (rep *reporter) listShards() (list []*shardEntry) {
	byID := map[string]*shardEntry{}
	for _, n := range rep.nodes {
		if !n.isMaster() { // a replica, or one that we have not met yet
			continue
		}
		e := byID[n.shardID]
		// Two masters with slots have the same shard after CLUSTER RESET SOFT of a replica. Clients need the slots of both.
		if e == nil || !rep.version.Behaves(shardIDsSince) || e.owner.slotCount > 0 && n.slotCount > 0 {
			e = &shardEntry{owner: n}
			byID[n.shardID], list = e, append(list, e)
		}
		if n.slotCount > 0 {
			e.owner = n
		}
		e.nodes = append(append(e.nodes, n), n.replicas...)
	}
	return list
}
