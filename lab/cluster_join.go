package lab

import (
	"context"
	"errors"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
)

// parseAddNode parses "add-node". Its answer says why a node can't take slots yet.
func parseAddNode(names []string) (commandFunc, error) {
	_, err := perNode("add-node", nil)(names)
	return func(ctx context.Context, l *Lab) (string, error) {
		var notes []say.Text
		add := func(n *Node, ctx context.Context) error {
			own, err := n.addToCluster(ctx)
			notes = append(notes, own...)
			if err != nil {
				return say.Errorf("adding node %s: %w", "添加节点 %s：%w", n.ID(), err)
			}
			return nil
		}
		each := func(ctx context.Context, n *Node) error { return recorded("add-node", add)(n, ctx) }
		run, _ := perNode("add-node", each)(names) // the names have been checked
		_, err := run(ctx, l)
		return okWith(ctx, notes), err
	}, err
}

// okWith returns the answer of a command that has succeeded, but has something to add.
func okWith(ctx context.Context, notes []say.Text) string {
	return say.Join(append([]say.Text{{En: "OK"}}, notes...), "; ", "；").In(langOf(ctx))
}

// addToCluster takes a node that runs alone into the cluster, as redis-cli --cluster add-node does, and waits until it
// can take slots. It fails if the node knows other nodes or has keys, and while the cluster has slots that are open or
// not served. The notes say what it couldn't wait for.
func (n *Node) addToCluster(ctx context.Context) (notes []say.Text, err error) {
	l := n.lab
	if err := clusteradmin.CheckEmpty(ctx, n.loggedIn()); err != nil {
		isMember := members.IsInCluster(l.viewToJudge(ctx), n.ID())
		if isMember && l.roster.Record.Repeats(members.Change{Kind: members.Joined, ID: n.ID()}) {
			return []say.Text{say.Textf("%s has joined in an earlier run", "%s 已在之前的运行中加入集群", n.ID())}, nil
		}
		return nil, err
	}
	v, err := l.clusterView(ctx)
	if err != nil {
		return nil, err
	}
	id, err := members.Sponsor(v, n.ID())
	if errors.As(err, new(members.UnservedError)) {
		err = stateError{err}
	}
	if err != nil {
		return nil, err
	}
	sponsor, join := l.Node(id), members.PlanJoin(v, n.ID(), id)
	if sponsor == nil {
		return nil, l.errNoNode(id)
	}
	if err := n.copyFunctions(ctx, sponsor); err != nil {
		return nil, err
	}
	if err := sponsor.meet(ctx, []*Node{n}); err != nil {
		return nil, err
	}
	if left := l.roster.Bans.Left(n.ID(), l.Clock().Now()); left > 0 && len(join.Peers) > 1 {
		return []say.Text{members.BanNote(n.ID(), left)}, nil
	}
	return n.completeJoin(ctx, join)
}

// faultyJoinTimeout is how long add-node waits while faults are in force. Real Redis may report a failed cluster for
// 5 s after it has met the others.
const faultyJoinTimeout = 7 * time.Second

// completeJoin introduces a node to its peers, which is much faster than gossip, and waits until it can take slots.
func (n *Node) completeJoin(ctx context.Context, join members.Join) (notes []say.Text, err error) {
	l := n.lab
	_ = n.meet(ctx, n.peers(join)) // otherwise gossip introduces them
	isPaused := func() bool {
		clock, ok := l.ControlClock()
		return ok && clock.Paused()
	}
	timeout := gossipTimeout
	if len(l.Faults())+len(join.Unreachable) > 0 {
		timeout = faultyJoinTimeout
	}
	limited, cancel := l.life.WithClockTimeout(ctx, timeout)
	defer cancel()
	_ = l.awaitGossip(limited, func(v View) []say.Text { // the notes say what is missing
		if isPaused() || join.IsHopeless(v) {
			return nil
		}
		return join.Missing(v)
	})
	if notes = join.Notes(l.lastView()); len(notes) > 0 && isPaused() {
		notes = []say.Text{members.PauseNote(n.ID())}
	}
	return notes, ctx.Err()
}

func (n *Node) peers(join members.Join) []*Node {
	return lists.Filter(lists.Map(join.Peers, n.lab.Node), func(o *Node) bool { return o != nil })
}

// copyFunctions gives a new master the libraries of another one. A server without functions has nothing to give.
func (n *Node) copyFunctions(ctx context.Context, from *Node) error {
	replies, err := from.probeWithRetry(ctx, []string{"FUNCTION", "LIST"}, []string{"FUNCTION", "DUMP"})
	if err != nil || len(replies[0].Items) == 0 {
		return nil
	}
	_, err = adminNode(n).Do(ctx, "FUNCTION", "RESTORE", replies[1].Text, "REPLACE")
	if err != nil {
		return say.Errorf("copying the functions of %s: %w", "复制 %s 的函数：%w", from.ID(), err)
	}
	return nil
}

// joinCluster takes a node of AddNode into the cluster. A replica then follows its master.
func (n *Node) joinCluster(ctx context.Context) error {
	l := n.lab
	if n.spec.Follows == "" {
		model := l.Node(l.sceneToJudge(ctx).Model(members.Request{}))
		if model != nil {
			if err := n.copyFunctions(ctx, model); err != nil {
				return err
			}
		}
	}
	if err := n.meet(ctx, l.clusterNodes()); err != nil {
		return say.Errorf("joining the cluster: %w", "加入集群：%w", err)
	}
	if err := l.waitConnected(ctx, n); err != nil {
		return err
	}
	n.publishJoin()
	if n.spec.Follows == "" {
		return nil
	}
	return n.Replicate(ctx, l.MustNode(n.spec.Follows))
}

// joinAsReplica is like joinCluster, but leaves spares alone, and waits only for nodes that can be reached.
func (n *Node) joinAsReplica(ctx context.Context, master *Node) error {
	join := members.PlanJoin(n.lab.lastView(), n.ID(), master.ID())
	peers := lists.AppendNew(n.peers(join), master)
	showStep(ctx, "%s> CLUSTER MEET %s %d", n.ID(), master.Host(), master.Port())
	if err := n.meet(ctx, peers); err != nil {
		return err
	}
	if err := n.lab.awaitGossip(ctx, join.Strangers); err != nil {
		return err
	}
	showStep(ctx, "%s> CLUSTER REPLICATE %s", n.ID(), master.ClusterID())
	if err := adminNode(n).Replicate(ctx, master.ClusterID()); err != nil {
		return err
	}
	n.publishJoin()
	return n.retryWhileLoading(ctx, func() error { return n.meet(ctx, peers) }) // so that they learn its role at once
}

func (n *Node) publishJoin() {
	n.lab.publishEvent(n.ID(), EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
}

func (n *Node) publishLeave() {
	n.lab.publishEvent(n.ID(), EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", n.ID()), nil)
}

// gossipTimeout is how long the lab waits for nodes to learn of a change. Faults may keep that from happening.
const gossipTimeout = 15 * time.Second

// awaitGossip waits until missing finds nothing in a fresh view, for at most gossipTimeout.
func (l *Lab) awaitGossip(ctx context.Context, missing func(View) []say.Text) error {
	ctx, cancel := l.life.WithClockTimeout(ctx, gossipTimeout)
	defer cancel()
	title := say.Textf("the news has not spread", "消息还没有传开")
	return l.life.WaitUntilMet(ctx, title, func() []say.Text { return missing(l.freshView()) })
}
