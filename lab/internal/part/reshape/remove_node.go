package reshape

import (
	"cmp"
	"context"
	"errors"
	"time"

	"redislab/lab/callopt"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/client/clusteradmin"
)

// Retire removes a node without losing data, and returns the notes for the answer.
func (p *Part) Retire(ctx context.Context, n *fleet.Node) ([]say.Text, error) {
	before, notes, err := p.takeOut(ctx, n)
	if err != nil {
		return nil, err
	}
	if !n.Spec().Cluster {
		notes = append(notes, before.QuorumWarnings(n.ID())...)
		for _, g := range before.WatchedGroups(n.ID()) {
			notes = append(notes, p.forgetAtSentinels(ctx, n, g)...)
		}
		return notes, nil
	}
	ctx, cancel := p.fleet.Life.UntilClosed(context.WithoutCancel(ctx)) // one node that remembers would tell the others
	defer cancel()
	defer p.PublishLeave(n)
	return append(members.ElectionWarnings(before.View, n.ID()), p.forgetInCluster(ctx, n)...), nil
}

// clientCatchUpTime is how long a master that has given away its slots still redirects clients.
const clientCatchUpTime = time.Second

// handOver gives the slots and replicas of a cluster's master to the other masters.
func (p *Part) handOver(ctx context.Context, n *fleet.Node, v view.View) error {
	slots := len(admin.SlotNumbers(v.SlotsOf(n.ID())))
	if err := members.CheckCanGiveSlots(v, n.ID()); err != nil {
		return err
	}
	if slots == 0 {
		if err := cmp.Or(p.checkHoldsNoLastCopy(ctx, v, n), members.CheckReplicasAreEmpty(v, n.ID())); err != nil {
			return err
		}
		return p.drain(ctx, n)
	}
	note := say.Textf("slots for the other masters: %d", "%d 个槽迁到其他主节点", slots)
	callopt.ShowStep(ctx, "%s> CLUSTER SETSLOT …, MIGRATE …  # %s", n.ID(), note.In(callopt.LangOf(ctx)))
	if err := p.drain(ctx, n); err != nil {
		return err
	}
	// A node that is late learns the owners afterwards.
	_ = p.AwaitGossip(ctx, func(v view.View) []say.Text { return members.StillRouting(v, n.ID()) })
	return p.fleet.Clock().Sleep(ctx, clientCatchUpTime)
}

// takeOut ends a node, takes it out of the lab, and returns the scene before that, and notes about its files. It holds
// a lock, so that two removals don't rely on each other's copy, or give each other their slots.
func (p *Part) takeOut(ctx context.Context, n *fleet.Node) (before members.Scene, notes []say.Text, err error) {
	p.fleet.MembersLock.Lock()
	defer p.fleet.MembersLock.Unlock()
	if p.fleet.Node(n.ID()) != n {
		return before, nil, p.fleet.NoSuchNode(n.ID())
	}
	before = p.fleet.SceneToJudge(ctx)
	scene := before
	if n.Spec().Cluster {
		if err := p.handOver(ctx, n, before.View); err != nil {
			return before, nil, err
		}
		scene = p.fleet.SceneToJudge(ctx)
	}
	if err := errors.Join(ctx.Err(), p.checkRemovable(ctx, n, scene)); err != nil {
		return before, nil, err
	}
	if !isLiveClusterMaster(before.View, n) { // otherwise handOver has done it
		if err := p.haveMastersSave(ctx, n, scene.View); err != nil {
			return before, nil, err
		}
	}
	if notes, err = p.keepOwnWrites(ctx, n, scene.View); err != nil {
		return before, nil, err
	}
	master := scene.GroupMaster(n.ID())
	if err := p.fleet.Roster.Record.Remove(n.ID(), master); err != nil {
		return before, nil, err
	}
	if n.Spec().Sentinel {
		master = "" // nobody takes its place
	}
	return before, notes, p.endForGood(ctx, n, master)
}

// checkRemovable returns an error if the deployment needs the node as it is now.
func (p *Part) checkRemovable(ctx context.Context, n *fleet.Node, scene members.Scene) error {
	if n.Spec().Sentinel {
		return scene.CheckSentinelRemovable(n.ID(), p.fleet.Roster.Initial())
	}
	if err := scene.CheckRemovable(n.ID()); err != nil {
		return err
	}
	return p.checkHoldsNoLastCopy(ctx, scene.View, n)
}

// endForGood ends a node, and gives its place in the topology to heir, unless that is "".
func (p *Part) endForGood(ctx context.Context, n *fleet.Node, heir string) error {
	if n.State() == view.StateUp {
		callopt.ShowStep(ctx, "%s> SHUTDOWN", n.ID())
		stopCtx, cancel := context.WithTimeout(ctx, fleet.QueryTimeout)
		defer cancel()
		_ = p.faults.Stop(stopCtx, n) // ShutDown ends it in any case
	}
	p.fleet.KnownMasters.Set(p.fleet.Incumbents()) // before an heir takes the node's place
	p.fleet.Roster.Retire(n, heir)
	if err := errors.Join(n.ShutDown(), n.LeaveEngine()); err != nil {
		return err
	}
	for _, f := range p.fleet.Faults() { // no command could name them any more
		if f.From == n.ID() || f.To == n.ID() {
			p.fleet.Backend().Faults().HealLink(f.From, f.To)
		}
	}
	if p.fleet.KeepsDir() {
		return nil
	}
	defer p.fleet.SyncFiles()
	return n.DeleteFiles()
}
