package faults

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

func rollout() Fault {
	return Fault{
		Name: "rollout", Args: "[NODE ...] [readiness=PROBE]", Help: text("restart nodes one by one", "滚动更新节点"),
		parse: parseRollout, states: []state{rolloutState()},
		Example: fault.Example{Topology: "one-to-many:1", Setup: "kill node-2", Changes: "rollout"},
		Menu: fault.Menu{
			Key: "r", Label: text("rolling update", "滚动更新"),
			Note: text("replace the data nodes one by one", "逐个替换数据节点"), More: true,
			Setting: backend.OrchestratorSetting,
		},
		Search: fault.Search{Weight: 4, OneOff: true},
	}
}

func rolloutState() state {
	start := func(_ context.Context, p *Part, r orchestrate.Rollout) error {
		p.fleet.Orchestrator.Start(r)
		return nil
	}
	return perLab[orchestrate.Rollout]{
		key: "rollout", stage: Last, restore: start,
		save:    func(p *Part, _ fleet.Purpose) orchestrate.Rollout { return p.fleet.Orchestrator.Rollout() },
		clear:   func(_ context.Context, p *Part) error { p.fleet.Orchestrator.Stop(); return nil },
		restart: func(ctx context.Context, p *Part) error { return start(ctx, p, orchestrate.Rollout{}) },
	}.state()
}

func parseRollout(args []string) (Run, error) {
	_, _, err := parseRolloutArgs(args)
	return replyingOK(func(ctx context.Context, p *Part) error { return p.Rollout(ctx, args...) }), err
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
			err = cmp.Or(err, backend.NodeSpec{Directives: []backend.Directive{{Name: name, Value: value}}}.ValidateDeployment())
		}
	}
	return names, readiness, err
}

// Rollout begins a rolling update of the named nodes, zones or hosts, and returns at once. The default is the data nodes with an
// orchestrator, or all data nodes if none has one. The update stops one pod after the other, and starts each again after its
// restart-delay. Masters come last, but orchestrator=kubernetes goes from the highest ordinal down. Only a prestop hook asks for a
// failover. Before each step, all nodes of the update must pass their readiness probes. Lab.WaitReady and Lab.Settle wait for the end.
// A second Rollout takes the place of one that is under way. An argument like "readiness=synced" chooses the probe for this update.
func (p *Part) Rollout(ctx context.Context, args ...string) error {
	return p.audit.Record(ctx, audit.Change("rollout"), audit.FailsThroughAll, p.beginRollout(args))
}

func (p *Part) beginRollout(args []string) error {
	names, readiness, err := parseRolloutArgs(args)
	if err != nil {
		return err
	}
	var named []*fleet.Node
	for _, name := range names {
		nodes, err := p.fleet.FindNodes(p.fleet.Ctx, name)
		if err != nil {
			return err
		}
		named = append(named, nodes...)
	}
	if len(names) == 0 {
		named = slices.DeleteFunc(p.fleet.Nodes(), func(n *fleet.Node) bool { return n.Spec().Sentinel })
		if slices.ContainsFunc(named, (*fleet.Node).IsOrchestrated) {
			named = slices.DeleteFunc(named, func(n *fleet.Node) bool { return !n.IsOrchestrated() })
		}
	}
	return p.fleet.Orchestrator.BeginRollout(lists.Map(named, fleet.AsOrchestrated), readiness)
}

// IsRollingOut reports whether a rolling update is under way. An update that waits for a node that never gets ready doesn't end.
func (p *Part) IsRollingOut() bool { return p.fleet.Orchestrator.Rollout().IsUnderWay() }
