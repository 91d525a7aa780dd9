package lab

import (
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Ready returns the conditions for the lab to be ready, as they are now: every node answers; every replica has its link up, has loaded
// its master's data, and counts as online at its master. With sentinels: they know each other and the replicas, and there are enough of
// them for a failover. They must be able to promote a replica, unless the topology gives priority 0 to all replicas.
func (l *Lab) Ready() []view.Predicate {
	return l.readyPredicates(l.freshView())
}

func (l *Lab) readyPredicates(v View) []view.Predicate {
	return append(l.Topology().plan().Readiness(l.withoutSpares(v)), l.orchestrator.Predicates()...)
}

// WaitReady waits until all conditions of [Lab.Ready] hold and every replica has what its master had when the wait began. So whatever was
// written before the call can be read from the replicas after it. Its error lists what is missing. If ctx has no deadline, it gives up
// after eight minutes at most.
//
// A folder of [Dir] may keep a state that never gets ready, such as an open slot. So the call that completes a start
// there, as in [Run], only needs a working master for every slot and group. An event of the kind [view.EventKeptData]
// then says what is still open. Without such masters, the call fails within 30 seconds of the last progress.
func (l *Lab) WaitReady(ctx context.Context) error {
	var err error
	switch {
	case !l.starting.awaitsReady.Load():
		err = waitReady(ctx, l)
	case l.KeepsDir():
		err = completeKeptStart(ctx, l)
	default:
		err = completeStart(ctx, l, waitReady, detectFailures)
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, ErrClosed) {
		return err
	}
	return l.Overload().Explain(err)
}

// startStep is a part of a lab's start that takes time.
type startStep func(context.Context, *Lab) error

// completeStart ends the start of a lab as soon as wait succeeds, and calls release for the failure timeouts. It fails
// unless wait still succeeds then, and the lab has the masters that it began with.
func completeStart(ctx context.Context, l *Lab, wait, release startStep) error {
	if err := wait(ctx, l); err != nil {
		return err
	}
	masters := l.Topology().plan().Incumbents()
	if !l.isTempDir && l.Topology().isCluster() { // the kept nodes.conf files name them
		masters = view.Incumbents(l.lastView())
	}
	if l.starting.hold.IsHeld() {
		if err := release(ctx, l); err != nil {
			return err
		}
		if err := wait(ctx, l); err != nil {
			return err
		}
	}
	l.starting.awaitsReady.Store(false)
	v := l.lastView()
	for _, m := range masters {
		if n := v.Node(m.ID); n.Role == Replica && !slices.Contains(view.Incumbents(v), m) {
			return say.Errorf("%s has replaced the master %s while the lab started, probably because the machine is overloaded: try again, or raise the failure timeout",
				"实验环境启动期间，%s 取代了主节点 %s，原因可能是机器过载：请重试，或调大故障超时", n.MasterID, m.ID)
		}
	}
	l.starting.first.Do(l.life.Overload.Restart)
	return nil
}

func waitReady(ctx context.Context, l *Lab) error {
	return waitForViews(ctx, l, func(v, goal View) []say.Text {
		return append(view.Unmet(l.readyPredicates(v)), view.Lagging(v, goal)...)
	})
}

// waitForViews waits until check finds nothing missing in a fresh view. goal is the first of these views.
func waitForViews(ctx context.Context, l *Lab, check func(v, goal View) []say.Text) error {
	l.pollAllNodes(l.ctx, refreshTimeout, true) // a poll that is already under way may be older than this call, so it cannot set the goal
	var goal View
	return l.life.WaitUntilMet(ctx, say.Text{En: "lab is not ready", Zh: "实验环境尚未就绪"}, func() []say.Text {
		v := l.freshView()
		if goal.Nodes == nil {
			goal = v
		}
		return check(v, goal)
	})
}

// waitReplicasOnline waits for up to timeout until the masters count all started replicas as online, and reports whether they do. A sentinel asks
// its master for the replicas when it starts, and learns about later ones only ten seconds later. Callers that need every replica use
// WaitReady, whose error says what is missing.
func (l *Lab) waitReplicasOnline(ctx context.Context, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return l.life.WaitUntilMet(ctx, say.Text{En: "replicas are not attached"}, func() []say.Text {
		v := l.freshView()
		v.Nodes = slices.DeleteFunc(v.Nodes, func(n NodeView) bool { return n.State != StateUp })
		return view.Unmet(v.ReplicaReadiness())
	}) == nil
}

// WaitClusterConnected waits until all nodes of the cluster that answer know each other and are linked.
func (l *Lab) WaitClusterConnected(ctx context.Context) error { return l.waitConnected(ctx) }

// waitConnected is WaitClusterConnected, but it also waits for answers from all nodes in must.
func (l *Lab) waitConnected(ctx context.Context, must ...*Node) error {
	return l.life.WaitUntilMet(ctx, say.Text{En: "the nodes have not met", Zh: "节点还没有互相认识"}, func() []say.Text {
		nodes := view.ClusterNodes(l.freshView())
		var missing []say.Text
		for _, n := range must {
			if !slices.ContainsFunc(nodes, func(v NodeView) bool { return v.ID == n.ID() }) {
				missing = append(missing, say.Textf("%s does not answer", "%s 没有响应", n.ID()))
			}
		}
		for _, n := range nodes {
			for _, o := range nodes {
				if m := n.Cluster.Member(o.ID); m == nil || m.Health == HealthHandshake || !m.Linked {
					missing = append(missing, say.Textf("%s has not met %s", "%s 还不认识 %s", n.ID, o.ID))
				}
			}
		}
		if len(nodes) == 0 {
			missing = append(missing, say.Text{En: "no node answers", Zh: "没有节点响应"})
		}
		return missing
	})
}

// withoutSpares returns the view without the nodes that were left out of the cluster on purpose and have not met it since.
func (l *Lab) withoutSpares(v View) View {
	all := v.Nodes
	v.Nodes = slices.DeleteFunc(slices.Clone(all), func(s NodeView) bool {
		n := l.Node(s.ID)
		return n != nil && n.isSpare.Load() && (s.Cluster == nil || len(s.Cluster.Members) == 1) &&
			!slices.ContainsFunc(all, func(o NodeView) bool { return o.ID != s.ID && o.Cluster != nil && o.Cluster.Member(s.ID) != nil })
	})
	return v
}
