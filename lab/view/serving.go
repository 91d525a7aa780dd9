package view

import (
	"slices"

	"redislab/lab/say"
)

// Serving returns the masters that serve the groups and the cluster's slots, and what keeps Redis from serving all of them. A dead
// node doesn't count once it has been replaced and clients are sent to its successor.
func (v View) Serving(groups []Group) (masters []string, missing []say.Text) {
	add := func(id string, isEndangered bool) {
		masters = append(masters, id)
		if isEndangered {
			missing = append(missing, say.Textf("%s has yet to be replaced", "%s 尚未被替换", id))
		}
	}
	for _, g := range groups {
		m, err := v.MasterIn(g)
		if err != nil {
			missing = append(missing, say.Textf("%s", "%s", err))
			continue
		}
		add(m.Node, len(m.Successors) > 0)
		for _, n := range v.Nodes {
			if w := n.Sentinel.Master(g.Name); w != nil && n.Answers() && w.Failover != "" && w.Promoted != m.Node {
				missing = append(missing, say.Textf("%s is in a failover", "%s 正在进行故障转移", n.ID))
			}
		}
		if g.Name != "" {
			_, unaware := NewMaster(v, g.Name, "")
			missing = append(missing, unaware...)
		}
	}
	for _, o := range v.SlotMap() {
		if o.Node == "" {
			missing = append(missing, say.Textf("slot %d has no master now", "槽 %d 现在没有主节点", o.First))
			continue
		}
		n, s := v.Node(o.Node), v.clusterSuspect(o.Node, v.slotOwners())
		add(o.Node, !n.Answers() || n.Role != Master || s.Condition == ConditionCutOff || s.Replacing())
		missing = append(missing, UnawareOfOwner(v, o.First, o.Node)...)
	}
	isWrong := func(id string) bool { return !slices.Contains(masters, id) }
	switch e := v.Endpoint; {
	case len(missing) > 0:
	case len(masters) == 0:
		missing = append(missing, say.Textf("no master answers", "没有主节点响应"))
	case e != nil && (len(e.Targets) == 0 || slices.ContainsFunc(e.Targets, isWrong)):
		missing = append(missing, say.Textf("the endpoint doesn't lead to the master", "入口没有指向主节点"))
	}
	return masters, missing
}
