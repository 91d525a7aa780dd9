package view

import (
	"slices"
	"time"
)

// WithoutFalseCountdowns returns the view without the timeouts that run for masters which are fine: they answer, and no fault lies between
// them and the observer. Such a timeout ends with the next PING. A sentinel has one after each failover, until it has connected to the new
// master. The view must come from a lab, since only a lab knows all faults.
func (v View) WithoutFalseCountdowns() View {
	nodes := slices.Clone(v.Nodes) // views share what nodes have said, so every change is made on a copy
	for i, n := range nodes {
		for j := 0; n.Sentinel != nil && j < len(n.Sentinel.Masters); j++ {
			w := n.Sentinel.Masters[j]
			if at := slices.IndexFunc(w.Why, isCountdown); at >= 0 && v.isFineFor(n.ID, w.NodeID, w.Addr, SentinelLink) {
				s := *nodes[i].Sentinel
				s.Masters, w.Why = slices.Clone(s.Masters), slices.Clone(w.Why)
				w.Why[at].Since, w.Why[at].Until = time.Time{}, time.Time{}
				s.Masters[j], nodes[i].Sentinel = w, &s
			}
		}
		for j := 0; n.Cluster != nil && j < len(n.Cluster.Members); j++ {
			if m := &n.Cluster.Members[j]; m.isOverdue() && v.isFineFor(n.ID, m.NodeID, m.Addr, BusLink) {
				c := *nodes[i].Cluster
				c.Members = slices.Clone(c.Members)
				c.Members[j].Why, nodes[i].Cluster = nil, &c
			}
		}
	}
	v.Nodes = nodes
	return v
}

func isCountdown(r Reason) bool { return r.Rule == RuleNotDown && !r.Until.IsZero() }

// isFineFor reports whether nothing keeps a node from answering an observer that looks for it at addr.
func (v View) isFineFor(observer, id, addr string, class Class) bool {
	n := v.Node(id)
	if !n.Answers() || n.Error != "" || n.DNS != (DNSFault{}) || n.FormerAddrs.Has(addr) {
		return false
	}
	return !slices.ContainsFunc(v.Faults, func(f Fault) bool { return f.Touches(observer, id, class) || f.Touches(id, observer, class) })
}
