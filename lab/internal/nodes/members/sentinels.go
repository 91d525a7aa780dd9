package members

import (
	"cmp"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
)

// WatchedGroups returns a group for each name under which sentinels know a data node, or that a sentinel watches. It
// includes the names that SENTINEL MONITOR has added.
func (s Scene) WatchedGroups(id string) (groups []view.Group) {
	add := func(name, master, sentinel string) {
		i := slices.IndexFunc(groups, func(g view.Group) bool { return g.Name == name })
		if i < 0 {
			i, groups = len(groups), append(groups, view.Group{Name: name, Nodes: s.Plan.GroupOf(master).Nodes})
		}
		groups[i].Sentinels = lists.AppendNew(groups[i].Sentinels, sentinel)
	}
	for _, spec := range s.Plan.Nodes {
		for _, w := range s.watchesOf(spec) {
			add(w.Name, w.Master, spec.ID)
		}
	}
	return lists.Filter(groups, func(g view.Group) bool {
		return len(g.Nodes) > 0 && (slices.Contains(g.Nodes, id) || slices.Contains(g.Sentinels, id))
	})
}

// watchesOf returns what a sentinel last said that it watches, or else what its spec says.
func (s Scene) watchesOf(spec backend.NodeSpec) []backend.Watch {
	seen := s.View.Node(spec.ID).Sentinel
	if seen == nil {
		return spec.Watches
	}
	return lists.Map(seen.Masters, func(w view.WatchView) backend.Watch {
		planned := lists.First(spec.Watches, func(p backend.Watch) bool { return p.Name == w.Name })
		return backend.Watch{Name: w.Name, Master: cmp.Or(planned.Master, w.NodeID), Quorum: w.Quorum}
	})
}

// CheckSentinelRemovable returns an error unless the other sentinels can forget this one. Otherwise it would still
// count towards their majority. initial is the plan with which the lab began.
func (s Scene) CheckSentinelRemovable(id string, initial topology.Plan) error {
	beganWithSentinels := slices.ContainsFunc(initial.Nodes, func(o backend.NodeSpec) bool { return o.Sentinel })
	if len(s.Plan.GroupOf(id).Sentinels) == 1 && beganWithSentinels {
		return say.Errorf("it is the last sentinel, and clients ask it for the master", "它是最后一个哨兵，客户端要向它询问主节点")
	}
	for _, g := range s.WatchedGroups(id) {
		if len(g.Sentinels) == 1 {
			continue
		}
		if err := CheckCanResetSentinels(s.View, g, id); err != nil {
			return err
		}
	}
	return nil
}

// CheckCanResetSentinels returns an error if, after SENTINEL RESET, a sentinel would not find all nodes but gone
// again. It could then promote no replica, or would never demote an old master.
func CheckCanResetSentinels(v view.View, g view.Group, gone string) error {
	members := without(slices.Concat(g.Nodes, g.Sentinels), gone)
	master, err := v.MasterIn(g)
	for _, id := range members {
		seen := v.Node(id)
		isCut := func(other string) bool { return other != id && hasCutLink(v, id, other) }
		isAttached := seen.Role == view.SentinelRole || id == master.Node || seen.LinkStatus == "up"
		if !seen.Answers() || err == nil && !isAttached || slices.ContainsFunc(members, isCut) {
			return say.Errorf("the sentinels can't be reset while %s is down or has a broken link",
				"%s 已下线或链路中断，现在不能重置哨兵", id)
		}
	}
	if err != nil || v.Replacing(g.Name) {
		return say.Errorf("the sentinels can't be reset during a failover", "故障转移期间不能重置哨兵")
	}
	return nil
}

// QuorumWarnings names the masters whose sentinels can't reach their quorum without a node.
func (s Scene) QuorumWarnings(id string) (warnings []say.Text) {
	for _, g := range s.WatchedGroups(id) {
		left := without(g.Sentinels, id)
		if len(left) == len(g.Sentinels) {
			continue
		}
		if len(left) == 0 {
			warnings = append(warnings, say.Textf(
				"no sentinel is left to reach a quorum for %s, so nothing replaces that master",
				"已没有哨兵监控 %s，达不到 quorum，主节点故障后不会切换", g.Name))
			continue
		}
		quorum := slices.Min(lists.Map(left, func(sentinel string) int { return s.quorumAt(sentinel, g.Name) }))
		if quorum > len(left) {
			warnings = append(warnings, say.Textf("too few sentinels are left for the quorum of %s (%d, %d needed), "+
				"so no failover can begin. Add one, or send each of them `SENTINEL SET %[1]s quorum %[2]d`",
				"%s 剩下的哨兵达不到 quorum（只有 %d 个，需要 %d 个），无法开始故障转移。"+
					"请添加哨兵，或向每个哨兵发送 `SENTINEL SET %[1]s quorum %[2]d`", g.Name, len(left), quorum))
		}
	}
	return warnings
}

func (s Scene) quorumAt(sentinel, name string) int {
	return lists.First(s.watchesOf(s.spec(sentinel)), func(w backend.Watch) bool { return w.Name == name }).Quorum
}
