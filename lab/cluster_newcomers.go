package lab

import (
	"context"
	"os"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// startBesideKeptCluster prepares a node of the topology that the cluster in a kept folder doesn't know. It starts
// alone. It joins later only if its folder is empty, since joining can erase a node's data.
func startBesideKeptCluster(n *Node) {
	entries, err := os.ReadDir(n.dir)
	n.isNewcomer = err == nil && len(entries) == 0 && n.lab.starting.untilReady
	if !n.isSpare.Swap(true) && !n.isNewcomer {
		announceOutsider(n.lab, n.ID())
	}
}

// joinNewcomers takes the new nodes into the kept cluster, as replicas or as masters without slots. It calls wait
// before each step, so it changes no cluster that can't serve.
func joinNewcomers(ctx context.Context, l *Lab, wait startStep) error {
	newcomers := lists.Filter(l.clusterNodes(), func(n *Node) bool { return n.isNewcomer })
	if len(newcomers) == 0 {
		return nil
	}
	for _, step := range []func(context.Context, *Node) error{meetKeptCluster, takeRoleInKeptCluster} {
		if err := wait(ctx, l); err != nil {
			return err
		}
		for _, n := range newcomers {
			if err := step(ctx, n); err != nil {
				return say.Errorf("adding %s to the cluster in %s: %w; start again, or use the earlier topology",
					"把 %s 加入 %s 中的集群：%w；请重新启动，或使用之前的拓扑", n.ID(), l.dir, err)
			}
		}
	}
	return nil
}

// meetKeptCluster introduces a newcomer to the members and the other newcomers, which is much faster than gossip.
func meetKeptCluster(ctx context.Context, n *Node) error {
	members := n.lab.withoutSpares(n.lab.lastView())
	peers := lists.Filter(n.lab.clusterNodes(), func(o *Node) bool {
		return o.isNewcomer || members.Node(o.ID()).ID != ""
	})
	return n.retryWhileLoading(ctx, func() error { return n.meet(ctx, peers) })
}

func takeRoleInKeptCluster(ctx context.Context, n *Node) error {
	l, v := n.lab, n.lab.lastView()
	master := v.Node(n.spec.Follows)
	if master.Role == Replica { // the kept roles may differ from the topology's
		master = v.Node(master.MasterID)
	}
	if v.Node(n.ID()).Cluster.Member(master.ID) == nil || master.ID == "" {
		return joinAsEmptyMaster(ctx, n, v)
	}
	if err := adminNode(n).Replicate(ctx, l.MustNode(master.ID).ClusterID()); err != nil {
		return err
	}
	l.publishEvent(n.ID(), view.EventKeptData, say.Textf(
		"%s is new in this folder, and has joined its cluster as a replica of %s",
		"%s 是此文件夹中的新节点，已作为 %s 的从节点加入集群", n.ID(), master.ID), nil)
	return meetKeptCluster(ctx, n) // so that the others learn its role at once
}

func joinAsEmptyMaster(ctx context.Context, n *Node, v View) error {
	owner := lists.First(v.SlotOwners(), func(o view.SlotOwner) bool { return n.lab.Node(o.Node) != nil })
	if model := n.lab.Node(owner.Node); model != nil {
		if err := n.copyFunctions(ctx, model); err != nil {
			return err
		}
	}
	n.lab.publishEvent(n.ID(), view.EventKeptData, say.Textf(
		"%s is new in this folder, and has joined its cluster without slots: the command `reshard` gives it some",
		"%s 是此文件夹中的新节点，已加入集群，但还没有槽：可用命令 `reshard` 给它分配", n.ID()), nil)
	return nil
}
