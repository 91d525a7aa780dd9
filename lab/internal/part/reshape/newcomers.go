package reshape

import (
	"context"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// JoinNewcomers takes the new nodes into the kept cluster, as replicas or as masters without slots. It calls wait
// before each step, so it changes no cluster that can't serve.
func (p *Part) JoinNewcomers(ctx context.Context, newcomers []*fleet.Node, wait func(context.Context) error) error {
	if len(newcomers) == 0 {
		return nil
	}
	type step func(ctx context.Context, n *fleet.Node, newcomers []*fleet.Node) error
	for _, take := range []step{p.meetKeptCluster, p.takeRoleInKeptCluster} {
		if err := wait(ctx); err != nil {
			return err
		}
		for _, n := range newcomers {
			if err := take(ctx, n, newcomers); err != nil {
				return say.Errorf("adding %s to the cluster in %s: %w; start again, or use the earlier topology",
					"把 %s 加入 %s 中的集群：%w；请重新启动，或使用之前的拓扑", n.ID(), p.fleet.Root(), err)
			}
		}
	}
	return nil
}

// meetKeptCluster introduces a newcomer to the members and the other newcomers, which is much faster than gossip.
func (p *Part) meetKeptCluster(ctx context.Context, n *fleet.Node, newcomers []*fleet.Node) error {
	members := p.launch.WithoutSpares(p.fleet.LastView())
	peers := lists.Filter(p.fleet.ClusterNodes(), func(o *fleet.Node) bool {
		return slices.Contains(newcomers, o) || members.Node(o.ID()).ID != ""
	})
	return p.retryWhileLoading(ctx, n, func() error { return p.meet(ctx, n, peers) })
}

func (p *Part) takeRoleInKeptCluster(ctx context.Context, n *fleet.Node, newcomers []*fleet.Node) error {
	v := p.fleet.LastView()
	master := v.Node(n.Spec().Follows)
	if master.Role == view.Replica { // the kept roles may differ from the topology's
		master = v.Node(master.MasterID)
	}
	if v.Node(n.ID()).Cluster.Member(master.ID) == nil || master.ID == "" {
		return p.joinAsEmptyMaster(ctx, n, v)
	}
	if err := p.adminNode(n).Replicate(ctx, p.fleet.MustNode(master.ID).ClusterID()); err != nil {
		return err
	}
	p.fleet.Publish(n.ID(), view.EventKeptData, say.Textf(
		"%s is new in this folder, and has joined its cluster as a replica of %s",
		"%s 是此文件夹中的新节点，已作为 %s 的从节点加入集群", n.ID(), master.ID), nil)
	return p.meetKeptCluster(ctx, n, newcomers) // so that the others learn its role at once
}

func (p *Part) joinAsEmptyMaster(ctx context.Context, n *fleet.Node, v view.View) error {
	owner := lists.First(v.SlotOwners(), func(o view.SlotOwner) bool { return p.fleet.Node(o.Node) != nil })
	if model := p.fleet.Node(owner.Node); model != nil {
		if err := p.copyFunctions(ctx, n, model); err != nil {
			return err
		}
	}
	p.fleet.Publish(n.ID(), view.EventKeptData, say.Textf(
		"%s is new in this folder, and has joined its cluster without slots: the command `reshard` gives it some",
		"%s 是此文件夹中的新节点，已加入集群，但还没有槽：可用命令 `reshard` 给它分配", n.ID()), nil)
	return nil
}
