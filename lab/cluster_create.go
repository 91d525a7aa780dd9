package lab

import (
	"cmp"
	"context"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/say"
	admin "redislab/node/client/clusteradmin"
)

// CreateCluster makes a cluster of [Topology.Unassembled] nodes, with the slots and replicas of the lab's topology, and returns when it
// is ready. It works like redis-cli --cluster create: each node gets an epoch and its slots, the nodes meet, and replicas follow their
// masters. It refuses nodes that know others or have keys, before it changes anything.
func (l *Lab) CreateCluster(ctx context.Context) error {
	return l.record(change("create"), failsIfUnknown, l.createPlanned(ctx, l.Topology()))
}

// CreatePlanned is CreateCluster with the slots and masters of a plan, which [Topology.Planned] must have made from the lab's own
// topology.
func (l *Lab) CreatePlanned(ctx context.Context, plan Topology) error {
	return l.record(change("create"), failsIfUnknown, l.createPlanned(ctx, plan))
}

func (l *Lab) createPlanned(ctx context.Context, plan Topology) error {
	var specs []NodeSpec
	var nodes []*Node
	for _, s := range plan.Nodes {
		n := l.Node(s.ID)
		if !s.Cluster || n == nil {
			continue
		}
		if err := clusteradmin.CheckEmpty(ctx, n.loggedIn()); err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
		specs, nodes = append(specs, s), append(nodes, n)
	}
	if len(nodes) == 0 {
		return errNoCluster
	}
	for i, n := range nodes {
		err := adminNode(n).Prepare(ctx, i+1, specs[i].Slots...)
		if err == nil {
			err = n.meet(ctx, nodes[:i]) // all of them, since gossip takes seconds to introduce nodes
		}
		if err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
	}
	if err := l.waitConnected(ctx, nodes...); err != nil {
		return err
	}
	for i, n := range nodes {
		var err error
		if master := specs[i].Follows; master != "" {
			err = n.Replicate(ctx, l.MustNode(master))
		} else {
			err = n.meetAll(ctx)
		}
		if err != nil {
			return err
		}
	}
	return l.WaitReady(ctx)
}

// Replicate makes the node a replica of a master that it knows (CLUSTER REPLICATE). It waits while the node is loading data, including
// the data that it gets from its new master.
func (n *Node) Replicate(ctx context.Context, master *Node) error {
	err := n.retryWhileLoading(ctx, func() error { return adminNode(n).Replicate(ctx, master.ClusterID()) })
	if err != nil {
		return say.Errorf("replicating %s: %w", "复制 %s：%w", master.ID(), err)
	}
	return n.retryWhileLoading(ctx, func() error { return n.meetAll(ctx) })
}

// retryWhileLoading repeats a request while the node refuses it because it is loading data.
func (n *Node) retryWhileLoading(ctx context.Context, request func() error) error {
	var err error
	waited := n.lab.life.WaitUntilMet(ctx, say.Textf("node %s is loading", "%s 正在加载数据", n.ID()), func() []say.Text {
		if err = request(); goredis.ErrorKind(err) == "LOADING" {
			return []say.Text{say.Textf("%s", "%s", err)}
		}
		return nil
	})
	return cmp.Or(waited, err)
}

// meetAll makes the node meet the others again, so that they learn its slots and role at once. Otherwise they would learn them from its
// next ping, which may take half the node timeout.
func (n *Node) meetAll(ctx context.Context) error { return n.meet(ctx, n.lab.clusterNodes()) }

// meet sends CLUSTER MEET to the node for each of the given nodes that is up.
func (n *Node) meet(ctx context.Context, nodes []*Node) error {
	var others []admin.Node
	for _, o := range nodes {
		if o != n && o.State() == StateUp {
			others = append(others, admin.Node{Host: o.Host(), Port: o.Port()})
		}
	}
	return adminNode(n).Meet(ctx, others...)
}
