package reshape

import (
	"context"

	"redislab/lab/backend"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

// CreateCluster makes a cluster of nodes that know no others, with the slots and replicas of a plan for those nodes.
func (p *Part) CreateCluster(ctx context.Context, plan topology.Plan) error {
	return p.audit.Record(ctx, audit.Change("create"), audit.FailsIfUnknown, p.assemble(ctx, plan))
}

func (p *Part) assemble(ctx context.Context, plan topology.Plan) error {
	var specs []backend.NodeSpec
	var nodes []*fleet.Node
	for _, s := range plan.Nodes {
		n := p.fleet.Node(s.ID)
		if !s.Cluster || n == nil {
			continue
		}
		if err := clusteradmin.CheckEmpty(ctx, p.clients.LoggedIn(n)); err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
		specs, nodes = append(specs, s), append(nodes, n)
	}
	if len(nodes) == 0 {
		return poll.ErrNoCluster
	}
	for i, n := range nodes {
		err := p.adminNode(n).Prepare(ctx, i+1, specs[i].Slots...)
		if err == nil {
			err = p.meet(ctx, n, nodes[:i]) // all of them, since gossip takes seconds to introduce nodes
		}
		if err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
	}
	if err := p.waitConnected(ctx, nodes...); err != nil {
		return err
	}
	for i, n := range nodes {
		var err error
		if master := specs[i].Follows; master != "" {
			err = p.Replicate(ctx, n, p.fleet.MustNode(master))
		} else {
			err = p.meetAll(ctx, n)
		}
		if err != nil {
			return err
		}
	}
	return p.launch.WaitReady(ctx)
}
