package lab

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// waitStart is the state of a failover that has no leader yet.
const waitStart = "wait_start"

// Leads reports whether the sentinel leads a failover.
func (w WatchView) Leads() bool { return w.Failover != "" && w.Failover != waitStart }

// hasPromoted reports whether the sentinel leads a failover in which the new master is already in office.
func (w WatchView) hasPromoted() bool {
	return w.Failover == "reconf_slaves" || w.Failover == "update_config"
}

// Candidate reports whether the sentinel wants to lead and waits for votes.
func (w WatchView) Candidate() bool { return w.Failover == waitStart }

// DownIn returns how long it takes until the sentinel considers the master down, if the master still doesn't answer. It returns false
// when the master owes no answer.
func (w WatchView) DownIn(now time.Time) (left time.Duration, ok bool) {
	i := slices.IndexFunc(w.Why, func(r Reason) bool { return r.Rule == RuleNotDown && !r.Until.IsZero() })
	if i < 0 {
		return 0, false
	}
	return max(0, w.Why[i].Until.Sub(now)), true
}

// Gives returns the node that the sentinel gives clients as the master: its ID, or its address when it is not one of the lab's nodes.
func (w WatchView) Gives() string { return cmp.Or(w.NodeID, w.Addr) }

// Ended reports whether the node was killed or stopped.
func (n NodeView) Ended() bool { return n.State == StateKilled || n.State == StateStopped }

// Watched is a master as all sentinels together see it.
type Watched struct {
	Name           string
	Quorum, Voters int
	Names          []ClaimedMaster // the nodes that sentinels give clients as this master, the most frequent first
}

// ClaimedMaster is a node and the number of sentinels that give it to clients as the master.
type ClaimedMaster struct {
	Node  string
	Count int
}

// Watched returns the masters that sentinels watch, sorted by name, since each sentinel has an order of its own. Names leaves out what
// ended sentinels said.
func (v View) Watched() []Watched {
	var list []Watched
	for _, n := range v.Nodes {
		if n.Sentinel == nil {
			continue
		}
		for _, w := range n.Sentinel.Masters {
			i := slices.IndexFunc(list, func(k Watched) bool { return k.Name == w.Name })
			if i < 0 {
				i = len(list)
				list = append(list, Watched{Name: w.Name})
			}
			k := &list[i]
			k.Quorum, k.Voters = max(k.Quorum, w.Quorum), max(k.Voters, w.Voters)
			if node := w.Gives(); !n.Ended() && node != "" {
				k.name(node)
			}
		}
	}
	slices.SortFunc(list, func(a, b Watched) int { return strings.Compare(a.Name, b.Name) })
	for i := range list {
		slices.SortStableFunc(list[i].Names, func(a, b ClaimedMaster) int { return b.Count - a.Count })
	}
	return list
}

func (k *Watched) name(node string) {
	for i := range k.Names {
		if k.Names[i].Node == node {
			k.Names[i].Count++
			return
		}
	}
	k.Names = append(k.Names, ClaimedMaster{node, 1})
}

// Agreed returns the node that more sentinels name than any other; "" when there is none.
func (k Watched) Agreed() string {
	if len(k.Names) == 0 || len(k.Names) > 1 && k.Names[0].Count == k.Names[1].Count {
		return ""
	}
	return k.Names[0].Node
}

// Sentinel returns the ID of the sentinel with the given run ID; "" when it is not known.
func (v View) Sentinel(runID string) string {
	for _, n := range v.Nodes {
		if n.Sentinel != nil && n.Sentinel.MyID == runID {
			return n.ID
		}
	}
	return ""
}

// NodeAt returns the ID of the node at an address, or the address itself when there is no such node.
func (v View) NodeAt(addr string) string {
	for _, n := range v.Nodes {
		if n.Addr == addr {
			return n.ID
		}
	}
	return addr
}

// WithNames returns the text with the IDs of sentinels instead of their run IDs, whole or shortened. People cannot tell run IDs apart.
func (v View) WithNames(text string) string {
	for _, n := range v.Nodes {
		if n.Sentinel == nil || len(n.Sentinel.MyID) < shortRunID {
			continue
		}
		short := n.Sentinel.MyID[:shortRunID]
		text = strings.ReplaceAll(text, n.Sentinel.MyID, n.ID) // before the shortened form, which is a part of it
		text = strings.NewReplacer("sentinel "+short, n.ID, short, n.ID).Replace(text)
	}
	return text
}

// Missed reports whether a watched master is missing: the node that sentinels agree on doesn't run or answer, or a sentinel considers the
// master down.
func (v View) Missed(k Watched) bool {
	for _, n := range v.Nodes {
		if n.ID == k.Agreed() && (n.State != StateUp || n.Silent) && n.State != StatePlanned {
			return true
		}
		if n.Sentinel == nil || n.Ended() {
			continue
		}
		for _, w := range n.Sentinel.Masters {
			if w.Name == k.Name && (w.SDown || w.ODown) {
				return true
			}
		}
	}
	return false
}

// Replacing reports whether a living sentinel leads a failover of the master with the given name.
func (v View) Replacing(name string) bool {
	for _, n := range v.Nodes {
		if n.Sentinel == nil || n.State != StateUp || n.Silent {
			continue
		}
		for _, w := range n.Sentinel.Masters {
			if w.Name == name && w.Leads() {
				return true
			}
		}
	}
	return false
}
