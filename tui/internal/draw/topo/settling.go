package topo

import (
	"slices"
	"time"

	"redislab/lab/view"
)

// News takes a moment to reach all nodes of a cluster, and a master then waits a little before it serves. On a network
// without faults, that is no reason for an alarm.

// settlingTime covers a round of pings and a master's rejoin delay, with the default node timeout.
const settlingTime = 13 * time.Second

// settlingMark begins the note about it.
const settlingMark = "… "

// settling notes since when nodes have answered CLUSTERDOWN although every slot has a working master.
type settling struct{ since time.Time }

func (s *settling) add(v view.View) {
	isDown := func(n view.NodeView) bool { return hasMet(n) && n.Answers() && !n.Cluster.OK }
	isUnserved := func(o view.Owned) bool { return o.Node == "" }
	switch {
	case len(v.Faults) > 0 || !slices.ContainsFunc(v.Nodes, isDown) || slices.ContainsFunc(ownClaims(v), isUnserved):
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = v.At
	}
}

func (s Stage) isSettling(v view.View) bool {
	since := s.settling.since
	return !s.MayMissCuts && !since.IsZero() && !v.At.Before(since) && v.At.Sub(since) < settlingTime
}

// ownClaims returns the slots of the nodes that answer, each by its own word.
func ownClaims(v view.View) []view.Owned {
	all := view.NodeView{State: view.StateUp, Cluster: new(view.ClusterView)}
	for _, n := range view.ClusterNodes(v) {
		me := n.Cluster.Me()
		if me != nil {
			all.Cluster.Members = append(all.Cluster.Members, *me)
		}
	}
	if len(all.Cluster.Members) == 0 {
		return nil
	}
	return view.View{Nodes: []view.NodeView{all}}.SlotMap()
}

// hasFreshClaims reports whether a master has taken free slots, and most nodes have yet to hear of it.
func (s Stage) hasFreshClaims(v view.View, byMajority []view.Owned) bool {
	isApart := func(n view.NodeView) bool {
		return !n.Answers() || n.Cluster == nil || len(n.Cluster.Members) != len(v.Nodes)
	}
	isFresh := func(o view.Owned) bool { return o.Node == "" && o.Agree < o.Of }
	return s.isFaultless(v) && !slices.ContainsFunc(v.Nodes, isApart) && slices.ContainsFunc(byMajority, isFresh)
}

// isHandingOver reports whether a master is about to hear that its replica has taken over, as in a manual failover.
func (s Stage) isHandingOver(v view.View, master, successor view.NodeView) bool {
	known := master.Cluster.Member(successor.ID)
	return s.isFaultless(v) && known != nil && known.MasterID == master.ID && known.Linked && known.Health == view.HealthOK
}

func (s Stage) isFaultless(v view.View) bool {
	return !s.MayMissCuts && len(v.Faults) == 0 && len(v.Islands) < 2
}
