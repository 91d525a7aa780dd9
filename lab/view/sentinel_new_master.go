package view

import (
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// CheckWatched returns an error if it is certain that no sentinel will ever replace the named master.
func CheckWatched(v View, name string) error {
	sentinels, silent := 0, 0
	var names []string
	for _, n := range v.Nodes {
		if n.Role != SentinelRole {
			continue
		}
		sentinels++
		if !n.Answers() || n.Sentinel == nil {
			silent++
			continue
		}
		for _, w := range n.Sentinel.Masters {
			if w.Name == name {
				return nil
			}
			names = append(names, w.Name)
		}
	}
	switch {
	case sentinels == 0:
		return say.Errorf("no failover of %s: the lab has no sentinel", "%s 不会发生故障转移：实验环境中没有哨兵", name)
	case silent == 0 && len(names) > 0:
		return say.Errorf("no failover of %s: the sentinels watch %s", "%s 不会发生故障转移：哨兵监控的是 %s", name, strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
	}
	return nil
}

// NewMaster returns the ID of the node that has replaced the named master, which was at the address before. It also returns what is still
// missing for the failover to be complete.
func NewMaster(v View, name, before string) (string, []say.Text) {
	at := map[string]NodeView{}
	for _, n := range v.Nodes {
		at[n.Addr], at[NamedAddr(n.ID, n.Addr)] = n, n
	}
	to, informed := latestMasterAddr(v, name, before)
	var why []say.Text
	for _, n := range v.Nodes {
		w := n.Sentinel.Master(name)
		switch {
		case w == nil || n.State != StateUp:
		case w.Addr != to && to != "" && !canLearnNewMaster(v.Faults, n.ID, w, informed, at):
		case v.isSameNode(w.Addr, before):
			why = append(why, say.Textf("%s still gives %s%s", "%s 仍给出 %s%s", n.ID, w.Addr, blockerText(w)))
		case w.Leads() && allReplicasUp(w.Replicas, at): // it tells its clients when it has finished, within two seconds
			why = append(why, say.Textf("%s still makes replicas follow %s", "%s 仍在让从节点复制 %s", n.ID, w.Addr))
		case w.Addr != to:
			why = append(why, say.Textf("%s gives %s", "%s 给出 %s", n.ID, w.Addr))
		}
	}
	n := at[to]
	switch {
	case to == "" && len(why) > 0:
	case to == "":
		why = append(why, say.Textf("no running sentinel knows a master %q", "没有在线的哨兵报告主节点 %q", name))
	case len(why) > 0:
		why = append(why, say.Textf("%s is the new master for %s", "%s 是新的主节点（据 %s）", to, strings.Join(informed, ", ")))
	case n.ID == "":
		why = append(why, say.Textf("the sentinels give %s, which is none of the lab's nodes", "哨兵给出 %s，它不是实验环境的节点", to))
	case n.Role != Master:
		why = append(why, say.Textf("%s (%s) is %q", "%s（%s）的角色是 %q", to, n.ID, n.Role))
	}
	return n.ID, why
}

// latestMasterAddr returns the address that the latest failover gave the named master, and the sentinels that know it. The address is "" while
// there is only the one before.
func latestMasterAddr(v View, name, before string) (addr string, informed []string) {
	var epoch uint64
	for _, n := range v.Nodes {
		w := n.Sentinel.Master(name)
		if w == nil || n.State != StateUp || v.isSameNode(w.Addr, before) {
			continue
		}
		if addr == "" || w.ConfigEpoch > epoch {
			addr, epoch, informed = w.Addr, w.ConfigEpoch, nil
		}
		if w.Addr == addr {
			informed = append(informed, n.ID)
		}
	}
	return addr, informed
}

// canLearnNewMaster reports whether a sentinel can learn the new master from the informed ones: sentinels publish it on the nodes that they
// watch, so a link to one of these nodes must work for both.
func canLearnNewMaster(faults []Fault, sentinel string, w *WatchView, informed []string, at map[string]NodeView) bool {
	cut := func(sentinel, node string) bool {
		return slices.ContainsFunc(faults, func(f Fault) bool {
			return f.Kind == rule.Cut && (f.Touches(sentinel, node, SentinelLink) || f.Touches(node, sentinel, SentinelLink))
		})
	}
	return slices.ContainsFunc(append([]SeenNode{{Addr: w.Addr}}, w.Replicas...), func(s SeenNode) bool {
		n := at[s.Addr]
		return n.State == StateUp && !cut(sentinel, n.ID) && slices.ContainsFunc(informed, func(id string) bool { return !cut(id, n.ID) })
	})
}

// allReplicasUp reports whether all replicas are up, so that the leader can finish its failover.
func allReplicasUp(replicas []SeenNode, at map[string]NodeView) bool {
	return !slices.ContainsFunc(replicas, func(r SeenNode) bool { return at[r.Addr].State != StateUp })
}

func blockerText(w *WatchView) say.Text {
	if len(w.Why) == 0 {
		return say.Text{}
	}
	return say.Textf(" (%s)", "（%s）", w.Why[0].Text())
}

// FailingOver lists the sentinels that are about to replace a master that is back. What a test reads now could be gone a moment later.
func FailingOver(v View) (list []say.Text) {
	for _, n := range v.Nodes {
		if n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w WatchView) bool { return w.Failover != "" }) {
			list = append(list, say.Textf("%s is in a failover", "%s 正在进行故障转移", n.ID))
		}
	}
	return list
}
