package launch

import (
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Conditions returns the conditions for the lab to be ready, as they are now: every node answers; every replica has its link up, has loaded
// its master's data, and counts as online at its master. With sentinels: they know each other and the replicas, and there are enough of
// them for a failover. They must be able to promote a replica, unless the topology gives priority 0 to all replicas.
func (p *Part) Conditions() []view.Predicate {
	return p.ReadyPredicates(p.fleet.FreshView())
}

// ReadyPredicates is like Conditions for a view that the caller has.
func (p *Part) ReadyPredicates(v view.View) []view.Predicate {
	return append(p.fleet.Plan().Readiness(p.WithoutSpares(v)), p.fleet.Orchestrator.Predicates()...)
}

// WaitReady waits until all conditions of [Part.Conditions] hold and every replica has what its master had when the wait began.
func (p *Part) WaitReady(ctx context.Context) error {
	var err error
	switch {
	case !p.awaitsReady.Load():
		err = p.waitUntilReady(ctx)
	case p.fleet.KeepsDir():
		err = p.completeKeptStart(ctx)
	default:
		err = p.completeStart(ctx, p.waitUntilReady, p.detectFailures)
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, lifetime.ErrClosed) {
		return err
	}
	return p.fleet.Overload().Explain(err)
}

// startStep is a part of a lab's start that takes time.
type startStep func(context.Context) error

// completeStart ends the start of a lab as soon as wait succeeds, and calls release for the failure timeouts. It fails
// unless wait still succeeds then, and the lab has the masters that it began with.
func (p *Part) completeStart(ctx context.Context, wait, release startStep) error {
	if err := wait(ctx); err != nil {
		return err
	}
	masters := p.fleet.Plan().Incumbents()
	if p.fleet.KeepsDir() && p.fleet.Plan().IsCluster() { // the kept nodes.conf files name them
		masters = view.Incumbents(p.fleet.LastView())
	}
	if p.fleet.Hold.IsHeld() {
		if err := release(ctx); err != nil {
			return err
		}
		if err := wait(ctx); err != nil {
			return err
		}
	}
	p.awaitsReady.Store(false)
	v := p.fleet.LastView()
	for _, m := range masters {
		if n := v.Node(m.ID); n.Role == view.Replica && !slices.Contains(view.Incumbents(v), m) {
			return say.Errorf("%s has replaced the master %s while the lab started, probably because the machine is overloaded: try again, or raise the failure timeout",
				"实验环境启动期间，%s 取代了主节点 %s，原因可能是机器过载：请重试，或调大故障超时", n.MasterID, m.ID)
		}
	}
	p.first.Do(p.fleet.Life.Overload.Restart)
	return nil
}

func (p *Part) waitUntilReady(ctx context.Context) error {
	return p.waitForViews(ctx, func(v, goal view.View) []say.Text {
		return append(view.Unmet(p.ReadyPredicates(v)), view.Lagging(v, goal)...)
	})
}

// waitForViews waits until check finds nothing missing in a fresh view. goal is the first of these views.
func (p *Part) waitForViews(ctx context.Context, check func(v, goal view.View) []say.Text) error {
	p.fleet.Poll(p.fleet.Ctx, fleet.RefreshTimeout, true) // a poll that is already under way may be older than this call, so it cannot set the goal
	var goal view.View
	return p.fleet.Life.WaitUntilMet(ctx, say.Text{En: "lab is not ready", Zh: "实验环境尚未就绪"}, func() []say.Text {
		v := p.fleet.FreshView()
		if goal.Nodes == nil {
			goal = v
		}
		return check(v, goal)
	})
}

// waitReplicasOnline waits for up to timeout until the masters count all started replicas as online, and reports whether they do. A sentinel asks
// its master for the replicas when it starts, and learns about later ones only ten seconds later. Callers that need every replica use
// WaitReady, whose error says what is missing.
func (p *Part) waitReplicasOnline(ctx context.Context, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return p.fleet.Life.WaitUntilMet(ctx, say.Text{En: "replicas are not attached"}, func() []say.Text {
		v := p.fleet.FreshView()
		v.Nodes = slices.DeleteFunc(v.Nodes, func(n view.NodeView) bool { return n.State != view.StateUp })
		return view.Unmet(v.ReplicaReadiness())
	}) == nil
}

// WithoutSpares returns the view without the nodes that were left out of the cluster on purpose and have not met it since.
func (p *Part) WithoutSpares(v view.View) view.View {
	all := v.Nodes
	v.Nodes = slices.DeleteFunc(slices.Clone(all), func(s view.NodeView) bool {
		n := p.fleet.Node(s.ID)
		return n != nil && n.IsSpare.Load() && (s.Cluster == nil || len(s.Cluster.Members) == 1) &&
			!slices.ContainsFunc(all, func(o view.NodeView) bool { return o.ID != s.ID && o.Cluster != nil && o.Cluster.Member(s.ID) != nil })
	})
	return v
}
