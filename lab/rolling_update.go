package lab

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/say"
)

func parseRollout(args []string) (commandFunc, error) {
	_, _, err := parseRolloutArgs(args)
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Rollout(args...) }), err
}

func parseRolloutArgs(args []string) (names []string, readiness string, err error) {
	for _, word := range args {
		switch name, value, isSetting := strings.Cut(word, "="); {
		case !isSetting || strings.HasPrefix(word, "key:"):
			names = append(names, word)
		case name != backend.ReadinessSetting:
			return nil, "", say.Errorf("a rolling update takes only the setting readiness, not %q", "滚动更新只接受设置 readiness，不接受 %q", name)
		default:
			readiness = value
			err = cmp.Or(err, NodeSpec{Directives: []Directive{Set(name, value)}}.ValidateDeployment())
		}
	}
	return names, readiness, err
}

// Rollout begins a rolling update of the named nodes, zones or hosts, and returns at once. The default is the data nodes with an
// orchestrator, or all data nodes if none has one. The update stops one pod after the other, and starts each again after its
// restart-delay. Masters come last, but orchestrator=kubernetes goes from the highest ordinal down. Only a prestop hook asks for a
// failover. Before each step, all nodes of the update must pass their readiness probes. [Lab.WaitReady] and [Lab.Settle] wait for the end.
// A second Rollout takes the place of one that is under way. An argument like "readiness=synced" chooses the probe for this update.
//
//	l := inproc.Run(t, lab.Sentinel(3, 2).With(lab.Set("orchestrator", "yes"), lab.Set("readiness", "synced")))
//	l.Rollout()
//	l.Settle(t)
func (l *Lab) Rollout(args ...string) error {
	return l.record(change("rollout"), failsThroughAll, l.beginRollout(args))
}

func (l *Lab) beginRollout(args []string) error {
	names, readiness, err := parseRolloutArgs(args)
	if err != nil {
		return err
	}
	var named []*Node
	for _, name := range names {
		nodes, err := l.FindNodes(l.ctx, name)
		if err != nil {
			return err
		}
		named = append(named, nodes...)
	}
	if len(names) == 0 {
		named = slices.DeleteFunc(l.Nodes(), func(n *Node) bool { return n.spec.Sentinel })
		if slices.ContainsFunc(named, (*Node).isOrchestrated) {
			named = slices.DeleteFunc(named, func(n *Node) bool { return !n.isOrchestrated() })
		}
	}
	return l.orchestrator.BeginRollout(lists.Map(named, asOrchestrated), readiness)
}

// IsRollingOut reports whether a rolling update is under way. An update that waits for a node that never gets ready doesn't end.
func (l *Lab) IsRollingOut() bool { return l.orchestrator.Rollout().IsUnderWay() }

// StopWithin stops the node for a rolling update, and kills it when grace ends.
func (n partNode) StopWithin(ctx, grace context.Context) (life int, canStart bool) {
	n.lockProcess()
	defer n.process.Unlock()
	if n.stopLocked(grace) != nil && ctx.Err() == nil && n.terminate("kill", StateStopped, backend.Instance.Kill) == nil {
		n.publishExitEvent(n.lab.Clock().Now(), EventStopped)
	}
	life, state := n.processStateLocked()
	return life, state != orchestrate.Running && !n.IsPoweredOff()
}
