package clusteradmin

import (
	"maps"
	"slices"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Repair says how to close slots that an interrupted move has left open.
type Repair struct {
	Slots []int
	Owner string // the master that serves them now
	// Takers are the other masters that were to get the slots, or have keys of them. The slots go from the owner to each in turn, and
	// collect those keys on the way. Without takers, only the marks must go.
	Takers []string
}

// OpenSlots is what is known about a cluster after an interrupted move.
type OpenSlots struct {
	Masters []view.NodeView  // those that work
	Strays  map[string][]int // by master, the slots of other masters in which it has keys

	view       view.View
	successors map[string]string // by master that is still away, the replica that has replaced it
}

// FindOpenSlots reads a view and the events up to it. The caller adds the Strays.
func FindOpenSlots(v view.View, events []view.Event) OpenSlots {
	w := OpenSlots{Masters: WorkingMasters(v), Strays: map[string][]int{}, view: v, successors: map[string]string{}}
	for _, f := range view.Elections(events) {
		if won, ok := f.First(view.StageElected); ok {
			w.successors[f.Master] = won.Node
			delete(w.successors, won.Node)
		}
		_, isBack := f.First(view.StageBack)
		if _, isDemoted := f.First(view.StageDemoted); isBack || isDemoted {
			delete(w.successors, f.Master)
		}
	}
	return w
}

// Orphans returns the slots that a master took so shortly before it was replaced that its successor never heard of them. The successor
// has their keys, but no working master claims them.
func (w OpenSlots) Orphans() (bySuccessor map[string][]int) {
	bySuccessor = map[string][]int{}
	for number := range view.SlotCount {
		if len(claimants(w.Masters, number)) > 0 {
			continue
		}
		for _, n := range w.Masters {
			if old := n.Cluster.Owner(number); old != nil && w.successors[old.Name()] != "" {
				if heir, found := w.successor(old.Name()); found && heir != "" && heir != old.Name() {
					bySuccessor[heir] = append(bySuccessor[heir], number)
					break
				}
			}
		}
	}
	return bySuccessor
}

// WorkingMasters returns the masters that answer and that the cluster still reaches.
func WorkingMasters(v view.View) (masters []view.NodeView) {
	nodes, cutOff := view.ClusterNodes(v.WithoutOutsiders()), CutOff(v)
	for _, n := range nodes {
		flagged := 0
		for _, o := range nodes {
			if m := o.Cluster.Member(n.ID); m != nil && m.Health == view.HealthFail {
				flagged++
			}
		}
		if n.Role == view.Master && n.Cluster.Me() != nil && 2*flagged < len(nodes) && !slices.Contains(cutOff, n.ID) {
			masters = append(masters, n)
		}
	}
	return masters
}

// CutOff returns the masters whose links to most other masters are cut. Slow links don't count, because a move can wait for those.
func CutOff(v view.View) (ids []string) {
	v.Faults = slices.DeleteFunc(slices.Clone(v.Faults), func(f view.Fault) bool { return f.Kind != rule.Cut })
	for _, s := range v.Suspects() {
		if s.Condition == view.ConditionCutOff {
			ids = append(ids, s.Node)
		}
	}
	return ids
}

// Repairs returns the repairs that close all open slots and lose no key, or else what they must wait for.
func (w OpenSlots) Repairs() (repairs []Repair, missing []say.Text) {
	takers, missing := w.takersBySlot()
	for _, number := range slices.Sorted(maps.Keys(takers)) {
		owners := claimants(w.Masters, number)
		if len(owners) != 1 {
			return nil, []say.Text{describeClaims(number, owners)}
		}
		wanted := slices.Compact(slices.Sorted(slices.Values(takers[number])))
		wanted = slices.DeleteFunc(wanted, func(id string) bool { return id == owners[0] || id == "" })
		i := slices.IndexFunc(repairs, func(r Repair) bool { return r.Owner == owners[0] && slices.Equal(r.Takers, wanted) })
		if i < 0 {
			i, repairs = len(repairs), append(repairs, Repair{Owner: owners[0], Takers: wanted})
		}
		repairs[i].Slots = append(repairs[i].Slots, number)
	}
	if len(repairs) > 0 {
		missing = unknownMasters(w.Masters)
	}
	if len(missing) > 0 {
		return nil, missing
	}
	return repairs, nil
}

// takersBySlot returns the masters that may have keys of each open slot.
func (w OpenSlots) takersBySlot() (takers map[int][]string, missing []say.Text) {
	takers = map[int][]string{}
	for _, n := range view.ClusterNodes(w.view) {
		for _, o := range n.Cluster.Open {
			to, found := w.successor(o.To)
			if !found {
				return nil, []say.Text{say.Textf("%s may have keys of slot %d, but it is unreachable and no replica has replaced it: bring it back",
					"%s 上可能有槽 %d 的键，但它无法访问，也没有从节点接替它：请先恢复它", o.To, o.Slot)}
			}
			takers[o.Slot] = append(takers[o.Slot], to)
		}
		for _, number := range w.Strays[n.ID] {
			takers[number] = append(takers[number], n.ID)
		}
	}
	return takers, nil
}

// successor returns the working master that has a node's keys: the node itself, or the replica that has replaced it. For a node that
// has left the lab, it returns "" and true.
func (w OpenSlots) successor(id string) (master string, found bool) {
	switch n := w.view.Node(id); {
	case n.ID == "":
		return "", true
	case n.Answers() && n.Role == view.Replica:
		id = n.MasterID
	}
	for range w.view.Nodes { // a successor may have been replaced too
		if slices.ContainsFunc(w.Masters, func(m view.NodeView) bool { return m.ID == id }) {
			return id, true
		}
		id = w.successors[id]
	}
	return "", false
}

func claimants(masters []view.NodeView, number int) (ids []string) {
	for _, n := range masters {
		if view.HasSlot(n.Cluster.Me().Slots, number) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func describeClaims(number int, owners []string) say.Text {
	if len(owners) > 1 {
		return say.Textf("%s and %s both claim slot %d", "%s 和 %s 都声称拥有槽 %d", owners[0], owners[1], number)
	}
	return say.Textf("slot %d has no working master: bring its master back, or wait for a failover",
		"槽 %d 没有可用的主节点：请恢复它的主节点，或等待故障转移", number)
}

// unknownMasters lists the masters that still take another master for a replica. They would refuse its ID in CLUSTER SETSLOT.
func unknownMasters(masters []view.NodeView) (missing []say.Text) {
	for _, n := range masters {
		for _, o := range masters {
			if m := n.Cluster.Member(o.ID); m != nil && m.Role != view.Master {
				missing = append(missing, say.Textf("%s does not know yet that %s is a master", "%s 还不知道 %s 是主节点", n.ID, o.ID))
			}
		}
	}
	return missing
}
