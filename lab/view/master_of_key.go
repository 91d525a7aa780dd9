package view

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/redis/slot"
)

// Mastership says whose data counts for a key.
type Mastership struct {
	Node       string   // the master of the latest configuration
	Deposed    []string // nodes that still act as the key's master, although they were replaced
	Successors []string // the nodes that may replace Node, if it is cut off or a failover has begun
}

// MasterOf returns the master of a key: the one that the sentinels or the cluster have chosen last, or else the only one. The key matters
// only in a cluster. The error says why no such master answers now.
func (v View) MasterOf(key string) (Mastership, error) {
	masters, _, _ := Roles(v)
	s, endangered := v.chosenMaster(key)
	inCluster := v.Node(s.Node).ClusterMode
	if inCluster {
		masters = slices.DeleteFunc(masters, func(id string) bool {
			c := v.Node(id).Cluster
			return c == nil || c.Me() == nil || !HasSlot(c.Me().Slots, SlotOf(key))
		})
	}
	switch n := v.Node(s.Node); {
	case s.Node == "" && len(masters) == 1 && !v.Node(masters[0]).ClusterMode:
		return Mastership{Node: masters[0]}, nil
	case s.Node == "" && len(masters) > 1 && !v.Node(masters[0]).ClusterMode:
		return Mastership{}, say.Errorf("there are %d masters: %s", "有 %d 个主节点：%s", len(masters), strings.Join(masters, ", "))
	case n.ID == "":
		return Mastership{}, say.Errorf("no master answers", "没有主节点响应")
	case n.State != StateUp:
		return Mastership{}, say.Errorf("the master %s is %s and has not been replaced", "主节点 %s %s，且尚未被替换", n.ID, n.State)
	case !slices.Contains(masters, n.ID):
		return Mastership{}, say.Errorf("%s should be the master but doesn't answer as one", "%s 应是主节点，但没有以主节点的身份响应", n.ID)
	}
	m := Mastership{Node: s.Node, Deposed: slices.DeleteFunc(masters, func(id string) bool { return id == s.Node })}
	for _, n := range v.Nodes {
		if endangered && n.ID != m.Node && n.Answers() && n.Role != SentinelRole && (!inCluster || n.MasterID == m.Node) {
			m.Successors = append(m.Successors, n.ID)
		}
	}
	return m, nil
}

// chosenMaster returns the key's master in the latest configuration of the sentinels or the cluster, and reports whether a failover may
// replace it. Node is "" if there is no such configuration.
func (v View) chosenMaster(key string) (s Suspect, endangered bool) {
	if watched := v.Watched(); len(watched) > 0 {
		s = v.watchedSuspect(watched[0])
		endangered = slices.ContainsFunc(v.Nodes, func(n NodeView) bool {
			w := n.Sentinel.Master(s.Name)
			return w != nil && n.Answers() && len(s.By) >= w.Quorum
		})
	}
	var owner *Member
	for _, n := range ClusterNodes(v) {
		if m := n.Cluster.Owner(SlotOf(key)); m != nil && (owner == nil || m.Epoch > owner.Epoch) {
			owner = m
		}
	}
	if owner != nil {
		s = v.clusterSuspect(owner.Name(), v.slotOwners())
	}
	return s, endangered || s.Condition == ConditionCutOff || s.Replacing()
}

// Group is a master outside of a cluster, with its replicas and sentinels.
type Group struct {
	Nodes     []string // the first master, and then its replicas
	Sentinels []string
	Name      string // under which the sentinels watch it
}

// MasterIn is like MasterOf for one of several groups.
func (v View) MasterIn(g Group) (Mastership, error) {
	isStranger := func(id string) bool { return !slices.Contains(g.Nodes, id) && !slices.Contains(g.Sentinels, id) }
	v.Nodes = slices.DeleteFunc(slices.Clone(v.Nodes), func(n NodeView) bool { // sentinels may promote a node that has joined later
		return isStranger(n.ID) && (n.Role == SentinelRole || n.ClusterMode)
	})
	for i, n := range v.Nodes {
		if n.Sentinel != nil {
			only := *n.Sentinel
			only.Masters = slices.DeleteFunc(slices.Clone(only.Masters), func(w WatchView) bool { return w.Name != g.Name })
			v.Nodes[i].Sentinel = &only
		}
	}
	chosen, _ := v.chosenMaster("")
	v.Nodes = slices.DeleteFunc(v.Nodes, func(n NodeView) bool { return isStranger(n.ID) && n.ID != chosen.Node })
	return v.MasterOf("")
}

// SlotOwner is a master of a cluster, and its slots.
type SlotOwner struct {
	Node  string
	Slots []Slots
}

// SlotOwners returns the masters with slots, by their lowest slot. Unlike SlotMap, it doesn't wait for gossip: a node that answers speaks
// for itself, and of two claims the one with the higher epoch wins.
func (v View) SlotOwners() (owners []SlotOwner) {
	nodes, claims := ClusterNodes(v), map[string]Member{}
	for _, n := range nodes {
		for _, m := range n.Cluster.Members {
			if known, ok := claims[m.ID]; m.Me || !ok || !known.Me && m.Epoch > known.Epoch {
				claims[m.ID] = m
			}
		}
	}
	var taken slot.Set
	newestFirst := func(a, b Member) int { return cmp.Or(cmp.Compare(b.Epoch, a.Epoch), cmp.Compare(a.ID, b.ID)) }
	for _, m := range slices.SortedFunc(maps.Values(claims), newestFirst) {
		var own slot.Set
		for _, r := range m.Slots {
			own.Add(r.First, r.Last)
		}
		for i := range own {
			own[i], taken[i] = own[i]&^taken[i], own[i]|taken[i]
		}
		if ranges := own.Ranges(); len(ranges) > 0 {
			owners = append(owners, SlotOwner{m.Name(), ranges})
		}
	}
	slices.SortFunc(owners, func(a, b SlotOwner) int { return a.Slots[0].First - b.Slots[0].First })
	return owners
}

// FailoverDue returns a master that sentinels are replacing, or that is lost while the timeouts of others still run; "" for none.
func (v View) FailoverDue() string {
	isCut := slices.ContainsFunc(v.Faults, func(f Fault) bool { return f.Kind == rule.Cut })
	for _, s := range v.Suspects() {
		countsDown := slices.ContainsFunc(s.By, func(id string) bool {
			if w := v.Node(id).Sentinel.Master(s.Name); w != nil {
				return !w.SDown
			}
			return v.Node(id).Cluster.Member(s.Node).isOverdue()
		})
		if s.Leader != "" || countsDown && (s.Condition == ConditionDown || s.Condition == ConditionCutOff && isCut) {
			return s.Node
		}
	}
	return ""
}
