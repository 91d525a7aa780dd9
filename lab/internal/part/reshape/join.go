package reshape

import (
	"context"
	"errors"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// AddToCluster takes a node that runs alone into the cluster, as redis-cli --cluster add-node does, and waits until it
// can take slots. It fails if the node knows other nodes or has keys, and while the cluster has slots that are open or
// not served. The notes say what it couldn't wait for.
func (p *Part) AddToCluster(ctx context.Context, n *fleet.Node) (notes []say.Text, err error) {
	if err := clusteradmin.CheckEmpty(ctx, p.clients.LoggedIn(n)); err != nil {
		isMember := members.IsInCluster(p.fleet.ViewToJudge(ctx), n.ID())
		if isMember && p.fleet.Roster.Record.Repeats(members.Change{Kind: members.Joined, ID: n.ID()}) {
			return []say.Text{say.Textf("%s has joined in an earlier run", "%s 已在之前的运行中加入集群", n.ID())}, nil
		}
		return nil, err
	}
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return nil, err
	}
	id, err := members.Sponsor(v, n.ID())
	if errors.As(err, new(members.UnservedError)) {
		err = fleet.AboutState(err)
	}
	if err != nil {
		return nil, err
	}
	sponsor, join := p.fleet.Node(id), members.PlanJoin(v, n.ID(), id)
	if sponsor == nil {
		return nil, p.fleet.NoSuchNode(id)
	}
	if err := p.copyFunctions(ctx, n, sponsor); err != nil {
		return nil, err
	}
	if err := p.meet(ctx, sponsor, []*fleet.Node{n}); err != nil {
		return nil, err
	}
	if left := p.fleet.Roster.Bans.Left(n.ID(), p.fleet.Clock().Now()); left > 0 && len(join.Peers) > 1 {
		return []say.Text{members.BanNote(n.ID(), left)}, nil
	}
	return p.completeJoin(ctx, n, join)
}

// faultyJoinTimeout is how long add-node waits while faults are in force. Real Redis may report a failed cluster for
// 5 s after it has met the others.
const faultyJoinTimeout = 7 * time.Second

// completeJoin introduces a node to its peers, which is much faster than gossip, and waits until it can take slots.
func (p *Part) completeJoin(ctx context.Context, n *fleet.Node, join members.Join) (notes []say.Text, err error) {
	_ = p.meet(ctx, n, p.peers(n, join)) // otherwise gossip introduces them
	isPaused := func() bool {
		clock, ok := p.fleet.ControlClock()
		return ok && clock.Paused()
	}
	timeout := gossipTimeout
	if len(p.fleet.Faults())+len(join.Unreachable) > 0 {
		timeout = faultyJoinTimeout
	}
	limited, cancel := p.fleet.Life.WithClockTimeout(ctx, timeout)
	defer cancel()
	_ = p.AwaitGossip(limited, func(v view.View) []say.Text { // the notes say what is missing
		if isPaused() || join.IsHopeless(v) {
			return nil
		}
		return join.Missing(v)
	})
	if notes = join.Notes(p.fleet.LastView()); len(notes) > 0 && isPaused() {
		notes = []say.Text{members.PauseNote(n.ID())}
	}
	return notes, ctx.Err()
}

func (p *Part) peers(n *fleet.Node, join members.Join) []*fleet.Node {
	return lists.Filter(lists.Map(join.Peers, p.fleet.Node), func(o *fleet.Node) bool { return o != nil })
}

// joinCluster takes a node of AddNode into the cluster. A replica then follows its master.
func (p *Part) joinCluster(ctx context.Context, n *fleet.Node) error {
	if n.Spec().Follows == "" {
		model := p.fleet.Node(p.fleet.SceneToJudge(ctx).Model(members.Request{}))
		if model != nil {
			if err := p.copyFunctions(ctx, n, model); err != nil {
				return err
			}
		}
	}
	if err := p.meet(ctx, n, p.fleet.ClusterNodes()); err != nil {
		return say.Errorf("joining the cluster: %w", "加入集群：%w", err)
	}
	if err := p.waitConnected(ctx, n); err != nil {
		return err
	}
	p.PublishJoin(n)
	if n.Spec().Follows == "" {
		return nil
	}
	return p.Replicate(ctx, n, p.fleet.MustNode(n.Spec().Follows))
}

// joinAsReplica is like joinCluster, but leaves spares alone, and waits only for nodes that can be reached.
func (p *Part) joinAsReplica(ctx context.Context, n *fleet.Node, master *fleet.Node) error {
	join := members.PlanJoin(p.fleet.LastView(), n.ID(), master.ID())
	peers := lists.AppendNew(p.peers(n, join), master)
	callopt.ShowStep(ctx, "%s> CLUSTER MEET %s %d", n.ID(), master.Host(), master.Port())
	if err := p.meet(ctx, n, peers); err != nil {
		return err
	}
	if err := p.AwaitGossip(ctx, join.Strangers); err != nil {
		return err
	}
	callopt.ShowStep(ctx, "%s> CLUSTER REPLICATE %s", n.ID(), master.ClusterID())
	if err := p.adminNode(n).Replicate(ctx, master.ClusterID()); err != nil {
		return err
	}
	p.PublishJoin(n)
	return p.retryWhileLoading(ctx, n, func() error { return p.meet(ctx, n, peers) }) // so that they learn its role at once
}
