package runbook

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// scene is a lab at one moment.
type scene struct {
	view     view.View
	members  []*member
	suspects []view.Suspect
	split    splitCount
}

// member is a node of a lab. Its Node has its ID as the name, and its last known data.
type member struct {
	*Node
	now  view.NodeView
	last *sighting

	leader *member         // the master whose data it has or will get, which may be itself; nil for a sentinel
	watch  *view.WatchView // the newest configuration in which sentinels list it, or nil
}

func (l *Lab) scene() *scene {
	s := &scene{view: l.view, suspects: l.view.Suspects(), split: l.split}
	for _, n := range l.view.Nodes {
		last := l.seen[n.ID]
		if n.State == view.StatePlanned || n.Unstarted {
			continue
		}
		node := *cmp.Or(last.host.Replied, new(Node))
		node.Name, node.IsDown, node.IsMaster = n.ID, !n.Answers(), last.Role == view.Master
		node.Keys, node.Offset, node.IsLinked = last.Keys, last.Offset, n.Answers() && n.LinkStatus == "up"
		node.History = History{ID: last.ReplID, FormerID: last.OldReplID, ForkedAt: last.OldReplIDTo}
		node.HasSlots = last.Cluster.Me() != nil && len(last.Cluster.Me().Slots) > 0
		if i := strings.LastIndex(n.Addr, ":"); i >= 0 {
			node.Host, node.Port = strings.Trim(n.Addr[:i], "[]"), n.Addr[i+1:]
		}
		s.members = append(s.members, &member{Node: &node, now: n, last: last})
	}
	owners := l.view.SlotOwners()
	for _, m := range pick(s.members, (*member).isServer) {
		m.watch = s.watchOf(m)
		m.leader = s.leaderOf(m, owners)
	}
	return s
}

func (m *member) isSentinel() bool { return m.now.Role == view.SentinelRole }
func (m *member) isServer() bool   { return !m.isSentinel() }
func (m *member) answers() bool    { return m.now.Answers() }
func (m *member) isLeader() bool   { return m.leader == m }

func (m *member) isReplacedMaster() bool { return m.answers() && m.IsMaster && !m.isLeader() }

// hasFailover reports whether sentinels or a cluster would replace the member's master.
func (m *member) hasFailover() bool { return m.watch != nil || m.now.ClusterMode }

func (m *member) setting(name string) string { return m.last.host.Settings[name] }

// member returns nil if the lab has no such node.
func (s *scene) member(id string) *member {
	return cmp.Or(pick(s.members, func(m *member) bool { return m.Name == id })...)
}

func (s *scene) shardOf(leader *member) []*member {
	return pick(s.members, func(m *member) bool { return m.leader == leader })
}

// masterOf returns the node that a member replicates, or will replicate once it has started. It may be nil.
func (s *scene) masterOf(m *member) *member {
	addr := m.last.host.StartsAsReplicaOf
	isUnseenReplica := m.last.RunID == "" && !m.IsMaster && m.isServer() // as after a rewind
	switch {
	case isUnseenReplica && m.now.State == view.StatePaused && !m.hasFailover():
		return cmp.Or(s.member(m.now.MasterID), cmp.Or(pick(s.members, func(o *member) bool { return o.IsMaster })...))
	case !m.last.hasEnded || m.now.ClusterMode:
		return s.member(m.last.MasterID)
	case addr == "":
		return nil
	}
	return cmp.Or(s.member(s.view.NodeAt(addr)), s.member(m.last.MasterID))
}

func (s *scene) watchOf(m *member) (newest *view.WatchView) {
	isMember := func(r view.SeenNode) bool { return r.NodeID == m.Name }
	for _, o := range s.members {
		for i := 0; o.last.Sentinel != nil && i < len(o.last.Sentinel.Masters); i++ {
			w := &o.last.Sentinel.Masters[i]
			isListed := w.NodeID == m.Name || slices.ContainsFunc(w.Replicas, isMember)
			if isListed && (newest == nil || s.outranks(w, newest)) {
				newest = w
			}
		}
	}
	return newest
}

// outranks reports whether one configuration counts before another. In the same epoch, one that names a master does.
func (s *scene) outranks(w, other *view.WatchView) bool {
	if w.ConfigEpoch != other.ConfigEpoch {
		return w.ConfigEpoch > other.ConfigEpoch
	}
	return s.view.Node(w.NodeID).Role == view.Master && s.view.Node(other.NodeID).Role != view.Master
}

// topOf returns the end of a member's chain of masters. All who replicate a circle get the same member of it.
func (s *scene) topOf(m *member) *member {
	for range s.members {
		m = cmp.Or(s.masterOf(m), m)
	}
	return cmp.Or(cmp.Or(pick(s.members, func(o *member) bool { return s.replicates(m, o) })...), m)
}

// replicates reports whether another member is in a member's chain of masters.
func (s *scene) replicates(m, other *member) bool {
	for range s.members {
		if m = s.masterOf(m); m == nil || m == other {
			return m != nil
		}
	}
	return false
}

// isStray reports whether a running replica gets data from nowhere: it replicates an address that no node has, or
// itself, maybe through other replicas.
func (s *scene) isStray(m *member) bool {
	if !m.answers() || m.IsMaster || m.now.ClusterMode {
		return false
	}
	return s.replicates(m, m) || (s.masterOf(m) == nil && !m.IsLinked)
}

// takesWrites reports whether a member is a master whose data has just changed.
func (s *scene) takesWrites(m *member) bool {
	const recently = 5 * time.Second
	return m.IsMaster && m.answers() && s.view.At.Sub(m.last.wroteAt) < recently && !m.last.wroteAt.IsZero()
}

func (s *scene) leaderOf(m *member, owners []view.SlotOwner) *member {
	top := s.topOf(m)
	if w := cmp.Or(m.watch, s.watchOf(top)); w != nil {
		if promoted := s.member(w.Promoted); promoted != nil && w.Leads() && promoted.IsMaster {
			return promoted
		}
		return cmp.Or(s.member(w.NodeID), top)
	}
	for _, o := range owners {
		if top.HasSlots && view.HasSlot(o.Slots, top.last.Cluster.Me().Slots[0].First) {
			return cmp.Or(s.member(o.Node), top)
		}
	}
	for _, o := range s.members {
		wasPromotedByHand := o.answers() && o.IsMaster && o.History.FormerID == top.History.ID
		if wasPromotedByHand && !top.answers() && !top.now.ClusterMode {
			return o
		}
	}
	return top
}

// votersOf returns the sentinels, or the masters of the cluster.
func (s *scene) votersOf(leader *member) []*member {
	return pick(s.members, func(m *member) bool {
		if leader.now.ClusterMode {
			return m.isLeader() && m.HasSlots
		}
		return m.isSentinel()
	})
}

// faultsBetween returns the faults on the links from a member to some others, and back. It skips nil.
func (s *scene) faultsBetween(m *member, others ...*member) []view.Fault {
	return slices.DeleteFunc(slices.Clone(s.view.Faults), func(f view.Fault) bool {
		return !slices.ContainsFunc(others, func(o *member) bool {
			return o != nil && o != m && (f.Touches(m.Name, o.Name, f.Class) || f.Touches(o.Name, m.Name, f.Class))
		})
	})
}

func (s *scene) isCutFrom(m *member, others ...*member) bool {
	return slices.ContainsFunc(s.faultsBetween(m, others...), func(f view.Fault) bool { return f.Kind == rule.Cut })
}

// isKeptUnaware reports whether only cuts keep a replaced master from hearing of its successor. One voter that reaches
// both is enough to demote it.
func (s *scene) isKeptUnaware(old *member) bool {
	voters := pick(s.votersOf(old), (*member).answers)
	reachesBoth := func(m *member) bool { return !s.isCutFrom(m, old, old.leader) }
	return len(voters) > 0 && !slices.ContainsFunc(voters, reachesBoth)
}

func (s *scene) isCutFromClients(m *member) bool {
	return slices.ContainsFunc(s.view.Faults, func(f view.Fault) bool {
		touches := f.Touches(m.Name, rule.ClientEnd, rule.Client) || f.Touches(rule.ClientEnd, m.Name, rule.Client)
		return touches && f.Kind == rule.Cut
	})
}

// suspicionOf returns the zero value for a master that nobody misses.
func (s *scene) suspicionOf(master *member) view.Suspect {
	i := slices.IndexFunc(s.suspects, func(o view.Suspect) bool { return o.Node == master.Name })
	if i < 0 {
		return view.Suspect{}
	}
	return s.suspects[i]
}

// isLost reports whether a master doesn't run, or most of its voters miss it.
func (s *scene) isLost(master *member) bool {
	suspicion := s.suspicionOf(master)
	return master.now.State != view.StateUp || len(suspicion.By) > 0 && suspicion.Condition != view.ConditionRunning
}

// typingTime is how long advice must stay true: the reader has yet to read and type it.
const typingTime = 8 * time.Second

// hasTime reports whether the sentinels miss a master, but are still far from considering it down.
func (s *scene) hasTime(master *member) bool {
	suspicion := s.suspicionOf(master)
	isNear := func(id string) bool {
		w := s.view.Node(id).Sentinel.Master(suspicion.Name)
		if w == nil {
			return true
		}
		left, _ := w.DownIn(s.view.At)
		return left < typingTime
	}
	return len(suspicion.By) > 0 && !suspicion.Replacing() && !slices.ContainsFunc(suspicion.By, isNear)
}

// mayBeReplaced reports whether a failover may replace a master before a repair of that master takes effect.
func (s *scene) mayBeReplaced(master *member) bool {
	suspicion := s.suspicionOf(master)
	hasQuorum := master.watch != nil && len(suspicion.By) >= master.watch.Quorum
	return master.hasFailover() && !s.hasTime(master) && (suspicion.Replacing() || hasQuorum || s.isLost(master))
}
