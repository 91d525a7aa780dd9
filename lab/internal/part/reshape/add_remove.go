package reshape

import (
	"context"
	"errors"

	"redislab/lab/backend"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// AddNode starts one more node.
func (p *Part) AddNode(ctx context.Context, s backend.NodeSpec) (*fleet.Node, error) {
	n, err := p.startAndJoin(ctx, s)
	return n, p.audit.Record(ctx, audit.Change("add-node "+s.ID), audit.FailsIfUnknown, err)
}

func (p *Part) startAndJoin(ctx context.Context, s backend.NodeSpec) (*fleet.Node, error) {
	s, err := members.CheckSpec(p.fleet.Roster.Plan(), s, p.fleet.Capabilities())
	if err != nil {
		return nil, err
	}
	n, err := p.fleet.Register(ctx, s)
	if err != nil {
		return nil, err
	}
	err = n.WriteConfig()
	if err == nil {
		err = n.Launch(ctx)
	}
	if err != nil {
		_ = n.Drop() // closing the lab tries again
		return nil, err
	}
	p.fleet.Orchestrator.Add(n)
	if s.Cluster && !s.Alone {
		return n, p.joinCluster(ctx, n)
	}
	return n, nil
}

// RemoveNode stops a node and takes it out of the lab.
func (p *Part) RemoveNode(ctx context.Context, id string) error {
	return p.audit.Record(ctx, audit.Change("del-node "+id), audit.FailsIfUnknown, p.drainAndStop(caller.Nested(ctx), id))
}

func (p *Part) drainAndStop(ctx context.Context, id string) error {
	n := p.fleet.Node(id)
	if n == nil {
		return p.fleet.NoSuchNode(id)
	}
	if n.Spec().Cluster {
		if err := p.drain(ctx, n); err != nil {
			return say.Errorf("removing %s: %w", "移除 %s：%w", id, err)
		}
	}
	if n.IsRunning() {
		if err := p.faults.Stop(ctx, n); err != nil {
			return err
		}
	}
	for _, o := range p.fleet.ClusterNodes() {
		if o == n || o.State() != view.StateUp {
			continue
		}
		err := p.retryWhileLoading(ctx, o, func() error { return p.adminNode(o).Forget(ctx, n.ClusterID()) })
		if err != nil && goredis.ErrorKind(err) != "ERR" { // ERR: it still replicates the node
			return say.Errorf("having %s forget %s: %w", "让 %s 忘记 %s：%w", o.ID(), id, err)
		}
	}
	p.fleet.Roster.Remove(n)
	p.fleet.Roster.SetFate(n, members.StaysAway)
	if err := errors.Join(n.ShutDown(), n.LeaveEngine()); err != nil { // somebody may have started it again meanwhile
		return err
	}
	if n.Spec().Cluster {
		p.PublishLeave(n)
	}
	return nil
}

// drain gives the slots and replicas of a cluster's master to the other masters.
func (p *Part) drain(ctx context.Context, n *fleet.Node) error {
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return err
	}
	if own := v.SlotsOf(n.ID()); len(own) > 0 && n.State() != view.StateUp {
		return say.Errorf("it is %s and still has slots %v: restart it, or have a replica take its place",
			"它%s，但仍有槽 %v：请重启它，或让从节点接替它", n.State(), own)
	}
	if err := p.checkNoMoveUnderWay(ctx, n, v); err != nil {
		return err
	}
	shares, err := members.Shares(v, n.ID())
	if err != nil {
		return err
	}
	if p.fleet.KeepsDir() && isLiveClusterMaster(v, n) {
		err = p.giveAndSaveShares(ctx, n, v, shares)
	} else {
		err = p.giveShares(ctx, n, shares)
	}
	if err != nil {
		return err
	}
	for _, s := range shares {
		for _, replica := range s.Replicas {
			if err := p.Replicate(ctx, p.fleet.MustNode(replica), p.fleet.MustNode(s.Taker)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *Part) giveShares(ctx context.Context, n *fleet.Node, shares []members.Share) error {
	for _, s := range shares {
		if len(s.Slots) == 0 { // fewer slots than takers, or none
			continue
		}
		if _, err := p.MoveSlots(ctx, Move{To: s.Taker, Slots: s.Slots}); err != nil {
			return err
		}
	}
	return nil
}

// checkNoMoveUnderWay fails if some keys of an open slot have already moved to or from the node.
func (p *Part) checkNoMoveUnderWay(ctx context.Context, n *fleet.Node, v view.View) error {
	for _, open := range v.Moving() {
		if open.To != n.ID() && open.From != n.ID() {
			continue
		}
		if err := p.checkNoImportedKeys(ctx, v, open.To, admin.SlotNumbers([]view.Slots{open.Slots})); err != nil {
			return err
		}
	}
	return nil
}

// RemoveFromCluster takes a node out of the cluster and lets it run alone, as redis-cli --cluster del-node does: all other nodes forget it,
// and it forgets them. It fails while the node has slots. Lab.RemoveNode moves the slots instead, and ends the node.
func (p *Part) RemoveFromCluster(ctx context.Context, n *fleet.Node) error {
	v, err := p.fleet.ClusterView(ctx)
	if err != nil {
		return err
	}
	for _, o := range v.SlotMap() {
		if o.Node == n.ID() {
			return say.Errorf("removing node %s: it is not empty: move its slots first (%s and maybe more)",
				"移除节点 %s：它不是空的，请先迁走它的槽（%s，可能还有更多）", n.ID(), o.Slots)
		}
	}
	if err := p.checkNoMoveUnderWay(ctx, n, v); err != nil {
		return say.Errorf("removing node %s: %w", "移除节点 %s：%w", n.ID(), err)
	}
	var others []admin.Node
	for _, o := range view.ClusterNodes(v) {
		if o.ID != n.ID() && o.Cluster.Member(n.ID()) != nil {
			others = append(others, p.adminNode(p.fleet.Node(o.ID)))
		}
	}
	if err := p.adminNode(n).Leave(ctx, others); err != nil {
		return say.Errorf("removing node %s: %w", "移除节点 %s：%w", n.ID(), err)
	}
	p.fleet.Roster.Bans.Add(n.ID(), p.fleet.Clock().Now())
	return nil
}
