package view

import (
	"slices"
	"strings"

	"redislab/lab/say"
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
