package view

import (
	"cmp"
	"maps"
	"slices"

	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// clusterReadyPredicates returns the conditions for a cluster to be ready; none before its nodes have met.
func clusterReadyPredicates(v View) []Predicate {
	if !v.isClusterFormed() {
		return nil
	}
	return []Predicate{nodesAgreePredicate(v), slotsCoveredPredicate(v), SlotsClosed(v), clusterStateOKPredicate(v)}
}

// nodesAgreePredicate checks that each node knows all others, considers none of them down, and sees the same roles and slots as most nodes.
func nodesAgreePredicate(v View) Predicate {
	nodes, of := ClusterNodes(v), 0
	majority, missing := v.SlotMap(), []say.Text(nil)
	for _, n := range nodes {
		if why := describeDisagreement(n, nodes, majority); why.En != "" {
			missing = append(missing, why)
		}
	}
	ok := len(nodes) - len(missing)
	for _, n := range v.Nodes {
		if n.Cluster != nil || n.ClusterMode {
			of++
		}
		if n.ClusterMode && (n.Cluster == nil || !n.Answers()) {
			missing = append(missing, say.Textf("%s does not answer", "%s 没有响应", n.ID))
		}
	}
	return countPredicate("nodes agree", "看法一致的节点", ok, of, missing)
}

// describeDisagreement returns a belief of the node that is wrong, or that differs from what most nodes believe; an empty text when there is none.
func describeDisagreement(n NodeView, nodes []NodeView, majority []Owned) say.Text {
	for _, o := range nodes {
		m, self := n.Cluster.Member(o.ID), o.Cluster.Me()
		switch {
		case m == nil:
			return say.Textf("%s does not know %s", "%s 不认识 %s", n.ID, o.ID)
		case m.Health != HealthOK:
			return say.Textf("%s considers %s %s", "%s 认为 %s 的状态是 %s", n.ID, o.ID, m.Health)
		case !m.Linked:
			return say.Textf("%s has no link to %s", "%s 没有连接到 %s", n.ID, o.ID)
		case self != nil && (m.Role != self.Role || m.MasterID != self.MasterID):
			return say.Textf("%s takes %s for %s", "%s 认为 %s 是%s", n.ID, o.ID, roleText(m))
		case self != nil && o.HostName != "" && self.HostName != "" && m.HostName == "": // MOVED would name "?"
			return say.Textf("%s does not know the host name of %s", "%s 不知道 %s 的主机名", n.ID, o.ID)
		}
	}
	for _, s := range majority {
		if m := n.Cluster.Owner(s.First); memberName(m) != s.Node {
			return say.Textf("%s gives slot %d to %s, others to %s",
				"%s 认为槽 %d 属于 %s，其他节点认为属于 %s", n.ID, s.First, ownerText(memberName(m)), ownerText(s.Node))
		}
	}
	return say.Text{}
}

func ownerText(node string) say.Text {
	if node == "" {
		return say.Text{En: "nobody", Zh: "无"}
	}
	return say.Text{En: node}
}

func roleText(m *Member) say.Text {
	if m.Role == Replica {
		return say.Textf("a replica of %s", " %s 的从节点", m.MasterID)
	}
	return say.Text{En: "a master", Zh: "主节点"}
}

// slotsCoveredPredicate checks that each slot has a running master.
func slotsCoveredPredicate(v View) Predicate {
	up := map[string]bool{}
	for _, n := range ClusterNodes(v) {
		up[n.ID] = true
	}
	covered, missing := 0, []say.Text(nil)
	for _, o := range v.SlotMap() {
		switch {
		case o.Node == "":
			missing = append(missing, say.Textf("%s have no master", "%s 没有主节点", o.Slots))
		case !up[o.Node]:
			missing = append(missing, say.Textf("%s are %s's, which is down", "%s 属于已下线的 %s", o.Slots, o.Node))
		default:
			covered += o.Last - o.First + 1
		}
	}
	const maxListed = 4
	if len(missing) > maxListed {
		missing = append(missing[:maxListed], say.Text{En: "…"})
	}
	return countPredicate("slots served", "有主节点服务的槽", covered, SlotCount, missing)
}

// SlotsClosed checks that no slot is moving from one node to another.
func SlotsClosed(v View) Predicate {
	open := map[int]say.Text{}
	for _, n := range ClusterNodes(v) {
		for _, o := range n.Cluster.Open {
			open[o.Slot] = say.Textf("%d from %s to %s", "%d 从 %s 到 %s", o.Slot, o.From, o.To)
		}
	}
	list := slices.SortedFunc(maps.Values(open), func(a, b say.Text) int { return cmp.Compare(a.En, b.En) })
	const maxListed = 8 // a node opens each foreign slot of which it has loaded a key
	if len(list) > maxListed {
		list = append(list[:maxListed], say.Text{En: "…"})
	}
	return newPredicate(say.Textf("open slots %d", "迁移中的槽 %d", len(open)), len(open) == 0, list)
}

// clusterStateOKPredicate checks that each node serves its slots (cluster_state).
func clusterStateOKPredicate(v View) Predicate {
	nodes, missing := ClusterNodes(v), []say.Text(nil)
	for _, n := range nodes {
		if !n.Cluster.OK {
			missing = append(missing, say.Textf("%s says fail", "%s 报告 fail", n.ID))
		}
	}
	return countPredicate("cluster state ok", "cluster_state 为 ok 的节点", len(nodes)-len(missing), len(nodes), missing)
}

// UnawareOfOwner lists the running nodes that don't know yet that owner has a slot, or don't serve clients yet. It leaves out those that a fault cuts off
// from others.
func UnawareOfOwner(v View, slot int, owner string) (list []say.Text) {
	nodes := ClusterNodes(v)
	for _, o := range nodes {
		isCut := slices.ContainsFunc(v.Faults, func(f Fault) bool {
			return f.Kind == rule.Cut && slices.ContainsFunc(nodes, func(x NodeView) bool { return f.Touches(o.ID, x.ID, BusLink) || f.Touches(x.ID, o.ID, BusLink) })
		})
		isSpare := len(o.Cluster.Members) == 1 && o.ID != owner // it has left the cluster, or has yet to join
		if !isCut && !isSpare && (memberName(o.Cluster.Owner(slot)) != owner || !o.Cluster.OK) {
			list = append(list, say.Textf("%s does not know yet that %s is the master", "%s 还不知道 %s 是主节点", o.ID, owner))
		}
	}
	return list
}
