package view

import (
	"slices"

	"redislab/lab/say"
)

// Incumbent is a master that a failover can replace.
type Incumbent struct {
	ID   string
	Name string // under which sentinels watch it; "" in a cluster
}

// Incumbents returns the masters that own slots, and those that the latest failovers of sentinels have chosen.
func Incumbents(v View) (all []Incumbent) {
	add := func(m Incumbent) {
		if m.ID != "" && !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	for _, o := range v.SlotMap() {
		add(Incumbent{ID: o.Node})
	}
	for _, w := range v.Watched() {
		addr, _ := latestMasterAddr(v, w.Name, "")
		add(Incumbent{v.NodeAt(addr), w.Name})
	}
	return all
}

// Successor returns the ID of a running node that has replaced one of the given masters, once clients are sent there. Until then it
// returns what is missing.
func Successor(v View, before []Incumbent) (id string, why []say.Text) {
	now := Incumbents(v)
	for _, m := range before {
		var missing []say.Text
		switch {
		case m.Name != "":
			id, missing = NewMaster(v, m.Name, v.Node(m.ID).Addr)
		case slices.Contains(now, m):
			missing = []say.Text{say.Textf("%s still owns its slots%s", "%s 仍拥有它的槽%s", m.ID, WhyNoSuccessor(v, m.ID))}
		default:
			id, missing = newSlotOwner(v, before)
		}
		if n := v.Node(id); len(missing) == 0 && n.State != StateUp {
			missing = []say.Text{say.Textf("%s has replaced %s, but is %s", "%s 已取代 %s，但它%s", id, m.ID, n.State)}
		}
		if len(missing) == 0 {
			return id, nil
		}
		why = append(why, missing...)
	}
	return "", why
}

// newSlotOwner returns a node that owns slots and is not among the given masters, and what is missing until all nodes send clients there.
func newSlotOwner(v View, before []Incumbent) (string, []say.Text) {
	for _, o := range v.SlotMap() {
		if o.Node == "" || slices.Contains(before, Incumbent{ID: o.Node}) {
			continue
		}
		if n := v.Node(o.Node); n.Role != Master || n.Cluster == nil || !n.Cluster.OK {
			return "", []say.Text{say.Textf("%s does not serve its slots yet", "%s 还没有开始服务它的槽", o.Node)}
		}
		return o.Node, UnawareOfOwner(v, o.First, o.Node)
	}
	return "", []say.Text{say.Textf("no replica has taken over slots", "没有从节点接管槽")}
}
