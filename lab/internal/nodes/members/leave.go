package members

import (
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// CheckRemovable returns an error if the deployment needs a data node as it is now. It doesn't judge the node's data.
func (s Scene) CheckRemovable(id string) error {
	seen, inCluster := s.View.Node(id), s.spec(id).Cluster
	clusterNodes := lists.Filter(s.Plan.Nodes, func(o backend.NodeSpec) bool { return o.Cluster })
	switch {
	case inCluster && len(s.View.SlotsOf(id)) > 0:
		return say.Errorf("it still has slots", "它仍然有槽")
	case inCluster && len(clusterNodes) == 1:
		return say.Errorf("it is the cluster's last node", "它是集群的最后一个节点")
	case inCluster:
		return nil
	case seen.Answers() && seen.Role == view.Master:
		return say.Errorf("it is a master, and only a cluster can move a master's data elsewhere",
			"它是主节点，而只有集群才能把主节点的数据迁走")
	}
	if _, err := s.MasterOf(id); err != nil {
		return say.Errorf("it may have the last copy of some keys: %w", "它可能持有某些键的最后一份副本：%w", err)
	}
	for _, o := range s.View.Nodes {
		if o.MasterID == id && !o.Ended() {
			return say.Errorf("%s replicates it", "%s 正在复制它", o.ID)
		}
	}
	return nil
}

// CheckCanGiveSlots returns an error unless a node of the cluster can move all its slots now, and is sure to keep them
// meanwhile.
func CheckCanGiveSlots(v view.View, id string) error {
	if slices.ContainsFunc(v.Moving(), func(m view.Moving) bool { return m.From == id || m.To == id }) {
		return say.Errorf("some of its slots are still moving", "它还有槽正在迁移")
	}
	if len(v.SlotsOf(id)) == 0 {
		return nil
	}
	if !v.Node(id).Answers() {
		return say.Errorf("it does not answer, and no replica has taken over its slots", "它没有响应，也还没有从节点接管它的槽")
	}
	masters, missing := v.WithoutOutsiders().Serving(nil)
	for _, master := range masters {
		if hasCutLink(v, id, master) && master != id {
			missing = append(missing, say.Textf("its link to %s is cut", "它到 %s 的链路已被切断", master))
		}
	}
	if !slices.Contains(masters, id) {
		return say.Errorf("it has been replaced, and may have the last copy of its latest writes",
			"它已被取代，但可能持有最近那些写入的最后一份副本")
	}
	if len(missing) > 0 {
		return say.Errorf("its slots can't move now: %s", "它的槽现在无法迁移：%s", missing[0])
	}
	if len(v.MastersExcept(id)) == 0 {
		return say.Errorf("no other master could take its slots", "没有其他主节点能接收它的槽")
	}
	return nil
}

// CheckReplicasAreEmpty returns an error if a node without slots has a replica with keys, which another master would
// replace.
func CheckReplicasAreEmpty(v view.View, id string) error {
	for _, o := range v.Nodes {
		if o.MasterID == id && o.Answers() && o.Keys > 0 {
			return say.Errorf("its replica %s still has keys", "它的从节点 %s 上还有键", o.ID)
		}
	}
	return nil
}

// Share is what another master gets of a master that leaves.
type Share struct {
	Taker    string
	Slots    []view.Slots
	Replicas []string
}

// Shares distributes what a master has: its slots in equal parts, and each replica to the master with the fewest.
func Shares(v view.View, id string) ([]Share, error) {
	own, takers := admin.SlotNumbers(v.SlotsOf(id)), v.MastersExcept(id)
	if len(takers) == 0 && len(own) > 0 {
		return nil, say.Errorf("no other master could take its %d slots", "没有其他主节点能接收它的 %d 个槽", len(own))
	}
	shares := make([]Share, len(takers))
	for i, taker := range takers {
		part := own[i*len(own)/len(takers) : (i+1)*len(own)/len(takers)]
		shares[i] = Share{Taker: taker.ID, Slots: admin.SlotRanges(part)}
	}
	for _, o := range view.ClusterNodes(v) {
		if o.MasterID != id || o.Role != view.Replica || len(takers) == 0 {
			continue
		}
		slices.SortStableFunc(takers, func(a, b view.NodeView) int { return a.Replicas - b.Replicas })
		takers[0].Replicas++
		i := slices.IndexFunc(shares, func(s Share) bool { return s.Taker == takers[0].ID })
		shares[i].Replicas = append(shares[i].Replicas, o.ID)
	}
	return shares, nil
}

// StillRouting lists the nodes that take a node for the owner of slots, unless a fault cuts them off from it.
func StillRouting(v view.View, id string) (late []say.Text) {
	for _, o := range view.ClusterNodes(v) {
		if m := o.Cluster.Member(id); m != nil && len(m.Slots) > 0 && !hasCutLink(v, id, o.ID) {
			late = append(late, say.Text{En: o.ID})
		}
	}
	return late
}

// minElectorate is how many masters with slots a cluster needs, so that a majority is left when one of them fails.
const minElectorate = 3

// ElectionWarnings says so if a cluster can't replace a master once a node has given away its slots. v is from before.
func ElectionWarnings(v view.View, id string) []say.Text {
	left := len(v.SlotOwners()) - 1
	if len(v.SlotsOf(id)) == 0 || left >= minElectorate {
		return nil
	}
	return []say.Text{say.Textf(
		"too few masters are left for an election (%d, %d needed), so no replica can replace a failed master",
		"剩下的主节点太少，无法选举（只有 %d 个，需要 %d 个），主节点故障后不会有从节点接替", left, minElectorate)}
}
