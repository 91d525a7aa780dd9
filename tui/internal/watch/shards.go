package watch

import (
	"cmp"
	"slices"

	"redislab/lab/view"
)

// shard is what needs one master: some slots of a cluster, a replicated group, or a lone server.
type shard struct {
	group  *group
	addr   string // of its master; "" if a cluster has lost it
	master *node  // nil if nobody asks that address

	name     string       // by which sentinels know it
	memberID string       // of its master, in a cluster
	slots    []view.Slots // in a cluster
	epoch    uint64       // of the claim to those slots

	missedBy, reachedBy []*node // the peers whose current replies say so of its master
}

// hear records what a peer says about the master. A peer that no longer answers has no say.
func (s *shard) hear(peer *node, isDown, isLinked bool) {
	switch {
	case !peer.answers():
	case isDown:
		s.missedBy = append(s.missedBy, peer)
	case isLinked:
		s.reachedBy = append(s.reachedBy, peer)
	}
}

// shardsOf returns a group's shards, each with its latest master. The last replies of stopped nodes count too.
func (s *nodeSet) shardsOf(g *group) []*shard {
	return append(s.clusterShards(g), s.replicatedShards(g)...)
}

func (s *nodeSet) clusterShards(g *group) []*shard {
	var claims []*shard
	byID := map[string]*shard{}
	for _, n := range g.nodes {
		if n.self.Cluster == nil {
			continue
		}
		for _, m := range n.self.Cluster.Members {
			isOutdated := !m.Me && !n.answers()
			if len(m.Slots) == 0 || isOutdated {
				continue
			}
			if byID[m.ID] == nil {
				byID[m.ID] = &shard{group: g, memberID: m.ID}
				claims = append(claims, byID[m.ID])
			}
			byID[m.ID].takeMember(n, m, s.byAddr[m.NodeID])
		}
	}
	return slices.DeleteFunc(slices.Clone(claims), func(c *shard) bool { return c.isSuperseded(claims) })
}

// takeMember adds what one node's CLUSTER NODES says about the master. at is the node at that member's address, or nil.
func (s *shard) takeMember(from *node, m view.Member, at *node) {
	if m.Epoch >= s.epoch {
		s.slots, s.epoch = m.Slots, m.Epoch
	}
	lacksAddr := slices.Contains(m.Flags, "noaddr")
	isOwnReply := m.Me && from.answers()
	if isOwnReply || s.master == nil && !lacksAddr {
		s.addr, s.master = cmp.Or(m.NodeID, m.Addr), at
	}
	if !m.Me {
		isFlagged := m.Health == view.HealthFail || m.Health == view.HealthPFail
		isBack := m.Linked && m.Pinged.IsZero() // a master keeps its flag for a while after it returns
		s.hear(from, isFlagged && !isBack || lacksAddr, m.Linked && !isFlagged)
	}
}

// isSuperseded reports whether all slots of a claim have gone to masters with a later epoch, or to masters that have
// forgotten the claimant.
func (s *shard) isSuperseded(claims []*shard) bool {
	var taken []view.Slots
	for _, other := range claims {
		if overlap(s.slots, other.slots) && (other.epoch > s.epoch || other.master.hasForgotten(s.memberID)) {
			taken = append(taken, other.slots...)
		}
	}
	for _, r := range s.slots {
		for slot := r.First; slot <= r.Last; slot++ {
			if !view.HasSlot(taken, slot) {
				return false
			}
		}
	}
	return true
}

// hasForgotten reports whether a node, which may be nil, is in a cluster without a member.
func (n *node) hasForgotten(memberID string) bool {
	if n == nil || n.self.Cluster == nil || len(n.self.Cluster.Members) < 2 {
		return false
	}
	isMeant := func(m view.Member) bool { return m.ID == memberID }
	return n.answers() && !slices.ContainsFunc(n.self.Cluster.Members, isMeant)
}

func overlap(x, y []view.Slots) bool {
	return slices.ContainsFunc(x, func(a view.Slots) bool {
		return slices.ContainsFunc(y, func(b view.Slots) bool { return a.First <= b.Last && b.First <= a.Last })
	})
}

// replicatedShards returns the masters that sentinels name, and those of the servers that no sentinel lists.
func (s *nodeSet) replicatedShards(g *group) (shards []*shard) {
	shardAt := func(addr string) *shard {
		master := s.byAddr[addr].latestMaster()
		if master != nil {
			addr = master.addr
		}
		i := slices.IndexFunc(shards, func(o *shard) bool { return o.addr == addr })
		if i < 0 {
			i = len(shards)
			shards = append(shards, &shard{group: g, addr: addr, master: master})
		}
		return shards[i]
	}
	isListedReplica := map[string]bool{}
	for _, n := range g.nodes {
		for _, w := range g.latestWatches(n) {
			named := shardAt(w.Gives())
			named.name = w.Name
			if named.addr == w.Gives() {
				named.hear(n, w.SDown, !slices.Contains(w.Flags, "disconnected"))
			}
			for _, replica := range w.Replicas {
				isListedReplica[replica.NodeID] = true
			}
		}
	}
	for _, n := range g.nodes {
		master := n.latestMaster()
		hasOtherRule := n.self.Role == view.SentinelRole || n.self.Cluster.Me() != nil || isListedReplica[master.addr]
		isJoining := n.self.ClusterMode && n.isLoading() // it doesn't list its slots yet
		if n.reply == nil || hasOtherRule || isJoining || master.self.Role == view.Replica {
			continue
		}
		own := shardAt(master.addr)
		if n.self.Role == view.Replica && n.followed == master {
			own.hear(n, n.missesMaster(), n.self.LinkStatus == "up")
		}
	}
	return slices.DeleteFunc(shards, func(o *shard) bool { return o.master != nil && o.master.self.Cluster.Me() != nil })
}

// latestWatches returns the masters that a sentinel monitors, except those of which another knows a later failover.
func (g *group) latestWatches(n *node) []view.WatchView {
	if n.self.Sentinel == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.self.Sentinel.Masters), func(w view.WatchView) bool {
		return slices.ContainsFunc(g.nodes, func(o *node) bool {
			other := o.self.Sentinel.Master(w.Name)
			return other != nil && other.ConfigEpoch > w.ConfigEpoch
		})
	})
}

// missesMaster reports whether a replica's link shows that its master is down. If neither the replica nor we have ever
// reached that address, a firewall and a wrong password would look the same.
func (n *node) missesMaster() bool {
	isConfirmed := n.followed.refuses() || n.wasLinked() && n.followed.isMute()
	return n.self.LinkStatus == "down" && isConfirmed
}

// latestMaster follows a node's masters and their successors as far as they are known. It returns nil for nil.
func (n *node) latestMaster() *node {
	var seen []*node
	for n != nil && !slices.Contains(seen, n) {
		seen = append(seen, n)
		switch {
		case n.sameAs != nil:
			n = n.sameAs
		case n.self.Role == view.Replica && n.followed != nil:
			n = n.followed
		case n.successor != nil && !n.answersAsMaster():
			n = n.successor
		}
	}
	return n
}
