package lab

import (
	"context"
	"errors"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// AddNode starts one more node. Its master, if any, must be in the lab. A node in cluster mode joins the cluster, unless it is to be
// Alone. A new master gets the cluster's functions, but has no slots yet: [Lab.MoveSlots] gives it some.
func (l *Lab) AddNode(ctx context.Context, s NodeSpec) (*Node, error) {
	n, err := l.addNode(ctx, s)
	return n, l.record(change("add-node "+s.ID), failsIfUnknown, err)
}

func (l *Lab) addNode(ctx context.Context, s NodeSpec) (*Node, error) {
	s, err := members.CheckSpec(l.roster.Plan(), s, l.backend.Capabilities())
	if err != nil {
		return nil, err
	}
	n, err := l.registerNode(ctx, s)
	if err != nil {
		return nil, err
	}
	err = n.writeConfig()
	if err == nil {
		err = n.launch(ctx)
	}
	if err != nil {
		_ = n.drop() // closing the lab tries again
		return nil, err
	}
	l.orchestrator.Add(partNode{n})
	if s.Cluster && !s.Alone {
		return n, n.joinCluster(ctx)
	}
	return n, nil
}

// RemoveNode stops a node and takes it out of the lab. If it is a master of the cluster, it first gives its slots to the other masters,
// and its replicas follow them. The other nodes forget it. A node that does not answer but still has slots is not removed, since the
// slots would be lost. Nor is a master whose slot is half moved. In a lab with [Dir], the other masters
// save their new keys first, and RemoveNode fails if one of them can't.
//
// [Lab.Reset] brings the node back only if it began with slots, or as the master of a remaining node.
func (l *Lab) RemoveNode(ctx context.Context, id string) error {
	return l.record(change("del-node "+id), failsIfUnknown, l.removeNode(ctx, id))
}

func (l *Lab) removeNode(ctx context.Context, id string) error {
	n := l.Node(id)
	if n == nil {
		return l.errNoNode(id)
	}
	if n.spec.Cluster {
		if err := n.drain(ctx); err != nil {
			return say.Errorf("removing %s: %w", "移除 %s：%w", id, err)
		}
	}
	if n.isRunning() {
		if err := n.Stop(ctx); err != nil {
			return err
		}
	}
	for _, o := range l.clusterNodes() {
		if o == n || o.State() != StateUp {
			continue
		}
		err := o.retryWhileLoading(ctx, func() error { return adminNode(o).Forget(ctx, n.ClusterID()) })
		if err != nil && goredis.ErrorKind(err) != "ERR" { // ERR: it still replicates the node
			return say.Errorf("having %s forget %s: %w", "让 %s 忘记 %s：%w", o.ID(), id, err)
		}
	}
	l.roster.Remove(n)
	l.roster.SetFate(n, members.StaysAway)
	if err := errors.Join(n.shutDown(), n.leaveEngine()); err != nil { // somebody may have started it again meanwhile
		return err
	}
	if n.spec.Cluster {
		n.publishLeave()
	}
	return nil
}

// drain gives the slots and replicas of a cluster's master to the other masters.
func (n *Node) drain(ctx context.Context) error {
	l := n.lab
	v, err := l.clusterView(ctx)
	if err != nil {
		return err
	}
	if own := v.SlotsOf(n.ID()); len(own) > 0 && n.State() != StateUp {
		return say.Errorf("it is %s and still has slots %v: restart it, or have a replica take its place",
			"它%s，但仍有槽 %v：请重启它，或让从节点接替它", n.State(), own)
	}
	if err := n.checkNoMoveUnderWay(ctx, v); err != nil {
		return err
	}
	shares, err := members.Shares(v, n.ID())
	if err != nil {
		return err
	}
	if l.KeepsDir() && isLiveClusterMaster(v, n) {
		err = n.giveAndSaveShares(ctx, v, shares)
	} else {
		err = n.giveShares(ctx, shares)
	}
	if err != nil {
		return err
	}
	for _, s := range shares {
		for _, replica := range s.Replicas {
			if err := l.MustNode(replica).Replicate(ctx, l.MustNode(s.Taker)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (n *Node) giveShares(ctx context.Context, shares []members.Share) error {
	for _, s := range shares {
		if len(s.Slots) == 0 { // fewer slots than takers, or none
			continue
		}
		if _, err := n.lab.MoveSlots(ctx, Move{To: s.Taker, Slots: s.Slots}); err != nil {
			return err
		}
	}
	return nil
}

// checkNoMoveUnderWay fails if some keys of an open slot have already moved to or from the node.
func (n *Node) checkNoMoveUnderWay(ctx context.Context, v View) error {
	for _, open := range v.Moving() {
		if open.To != n.ID() && open.From != n.ID() {
			continue
		}
		if err := n.lab.checkNoImportedKeys(ctx, v, open.To, admin.SlotNumbers([]Slots{open.Slots})); err != nil {
			return err
		}
	}
	return nil
}

// removeFromCluster takes a node out of the cluster and lets it run alone, as redis-cli --cluster del-node does: all other nodes forget it,
// and it forgets them. It fails while the node has slots. [Lab.RemoveNode] moves the slots instead, and ends the node.
func (n *Node) removeFromCluster(ctx context.Context) error {
	v, err := n.lab.clusterView(ctx)
	if err != nil {
		return err
	}
	for _, o := range v.SlotMap() {
		if o.Node == n.ID() {
			return say.Errorf("removing node %s: it is not empty: move its slots first (%s and maybe more)",
				"移除节点 %s：它不是空的，请先迁走它的槽（%s，可能还有更多）", n.ID(), o.Slots)
		}
	}
	if err := n.checkNoMoveUnderWay(ctx, v); err != nil {
		return say.Errorf("removing node %s: %w", "移除节点 %s：%w", n.ID(), err)
	}
	var others []admin.Node
	for _, o := range view.ClusterNodes(v) {
		if o.ID != n.ID() && o.Cluster.Member(n.ID()) != nil {
			others = append(others, adminNode(n.lab.Node(o.ID)))
		}
	}
	if err := adminNode(n).Leave(ctx, others); err != nil {
		return say.Errorf("removing node %s: %w", "移除节点 %s：%w", n.ID(), err)
	}
	n.lab.roster.Bans.Add(n.ID(), n.lab.Clock().Now())
	return nil
}
