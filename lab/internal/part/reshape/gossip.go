package reshape

import (
	"cmp"
	"context"
	"slices"
	"time"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// Replicate makes the node a replica of a master that it knows (CLUSTER REPLICATE). It waits while the node is loading data, including
// the data that it gets from its new master.
func (p *Part) Replicate(ctx context.Context, n *fleet.Node, master *fleet.Node) error {
	err := p.retryWhileLoading(ctx, n, func() error { return p.adminNode(n).Replicate(ctx, master.ClusterID()) })
	if err != nil {
		return say.Errorf("replicating %s: %w", "复制 %s：%w", master.ID(), err)
	}
	return p.retryWhileLoading(ctx, n, func() error { return p.meetAll(ctx, n) })
}

// retryWhileLoading repeats a request while the node refuses it because it is loading data.
func (p *Part) retryWhileLoading(ctx context.Context, n *fleet.Node, request func() error) error {
	var err error
	waited := p.fleet.Life.WaitUntilMet(ctx, say.Textf("node %s is loading", "%s 正在加载数据", n.ID()), func() []say.Text {
		if err = request(); goredis.ErrorKind(err) == "LOADING" {
			return []say.Text{say.Textf("%s", "%s", err)}
		}
		return nil
	})
	return cmp.Or(waited, err)
}

// meetAll makes the node meet the others again, so that they learn its slots and role at once. Otherwise they would learn them from its
// next ping, which may take half the node timeout.
func (p *Part) meetAll(ctx context.Context, n *fleet.Node) error {
	return p.meet(ctx, n, p.fleet.ClusterNodes())
}

// meet sends CLUSTER MEET to the node for each of the given nodes that is up.
func (p *Part) meet(ctx context.Context, n *fleet.Node, nodes []*fleet.Node) error {
	var others []admin.Node
	for _, o := range nodes {
		if o != n && o.State() == view.StateUp {
			others = append(others, admin.Node{Host: o.Host(), Port: o.Port()})
		}
	}
	return p.adminNode(n).Meet(ctx, others...)
}

// copyFunctions gives a new master the libraries of another one. A server without functions has nothing to give.
func (p *Part) copyFunctions(ctx context.Context, n *fleet.Node, from *fleet.Node) error {
	replies, err := from.ProbeWithRetry(ctx, []string{"FUNCTION", "LIST"}, []string{"FUNCTION", "DUMP"})
	if err != nil || len(replies[0].Items) == 0 {
		return nil
	}
	_, err = p.adminNode(n).Do(ctx, "FUNCTION", "RESTORE", replies[1].Text, "REPLACE")
	if err != nil {
		return say.Errorf("copying the functions of %s: %w", "复制 %s 的函数：%w", from.ID(), err)
	}
	return nil
}

// PublishJoin adds the event that a node has joined the cluster.
func (p *Part) PublishJoin(n *fleet.Node) {
	p.fleet.Publish(n.ID(), view.EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
}

// PublishLeave adds the event that a node has left the cluster.
func (p *Part) PublishLeave(n *fleet.Node) {
	p.fleet.Publish(n.ID(), view.EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", n.ID()), nil)
}

// gossipTimeout is how long the lab waits for nodes to learn of a change. Faults may keep that from happening.
const gossipTimeout = 15 * time.Second

// AwaitGossip waits until missing finds nothing in a fresh view, for at most gossipTimeout.
func (p *Part) AwaitGossip(ctx context.Context, missing func(view.View) []say.Text) error {
	ctx, cancel := p.fleet.Life.WithClockTimeout(ctx, gossipTimeout)
	defer cancel()
	title := say.Textf("the news has not spread", "消息还没有传开")
	return p.fleet.Life.WaitUntilMet(ctx, title, func() []say.Text { return missing(p.fleet.FreshView()) })
}

func (p *Part) adminNode(n *fleet.Node) admin.Node {
	a := clusteradmin.Admin(p.clients.LoggedIn(n))
	a.Concurrent = !p.fleet.Capabilities().SimulatedTime
	return a
}

// waitConnected waits until all nodes of the cluster that answer know each other and are linked. The nodes in must
// have to answer.
func (p *Part) waitConnected(ctx context.Context, must ...*fleet.Node) error {
	return p.fleet.Life.WaitUntilMet(ctx, say.Text{En: "the nodes have not met", Zh: "节点还没有互相认识"}, func() []say.Text {
		nodes := view.ClusterNodes(p.fleet.FreshView())
		var missing []say.Text
		for _, n := range must {
			if !slices.ContainsFunc(nodes, func(v view.NodeView) bool { return v.ID == n.ID() }) {
				missing = append(missing, say.Textf("%s does not answer", "%s 没有响应", n.ID()))
			}
		}
		for _, n := range nodes {
			for _, o := range nodes {
				if m := n.Cluster.Member(o.ID); m == nil || m.Health == view.HealthHandshake || !m.Linked {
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
