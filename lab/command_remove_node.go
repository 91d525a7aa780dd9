package lab

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/internal/nodes/members"
	"redislab/lab/say"
	admin "redislab/node/client/clusteradmin"
)

// parseRemoveNode parses "remove-node". Its answer says what is left to do, and what the deployment can no longer do.
func parseRemoveNode(args []string) (commandFunc, error) {
	if len(args) != 1 {
		return nil, say.Errorf("want one node", "需要一个节点")
	}
	return func(ctx context.Context, l *Lab) (string, error) {
		if l.Node(args[0]) == nil && l.roster.Record.Repeats(members.Change{Kind: members.Removed, ID: args[0]}) {
			note := say.Textf("an earlier run has removed %s", "%s 已在之前的运行中被移除", args[0])
			return okWith(ctx, []say.Text{note}), l.record(change("remove-node "+args[0]), failsIfUnknown, nil)
		}
		n, err := l.FindNode(ctx, args[0])
		if err != nil {
			return "", err
		}
		notes, err := n.retire(ctx)
		if err != nil {
			return "", say.Errorf("can't remove %s: %w", "无法移除 %s：%w", n.ID(), err)
		}
		return okWith(ctx, notes), l.record(n.change("remove-node", ""), failsIfUnknown, nil)
	}, nil
}

// retire removes a node without losing data, and returns the notes for the answer.
func (n *Node) retire(ctx context.Context) ([]say.Text, error) {
	before, notes, err := n.takeOut(ctx)
	if err != nil {
		return nil, err
	}
	if !n.spec.Cluster {
		notes = append(notes, before.QuorumWarnings(n.ID())...)
		for _, g := range before.WatchedGroups(n.ID()) {
			notes = append(notes, n.forgetAtSentinels(ctx, g)...)
		}
		return notes, nil
	}
	ctx, cancel := n.lab.life.UntilClosed(context.WithoutCancel(ctx)) // one node that remembers would tell the others
	defer cancel()
	defer n.publishLeave()
	return append(members.ElectionWarnings(before.View, n.ID()), n.forgetInCluster(ctx)...), nil
}

// clientCatchUpTime is how long a master that has given away its slots still redirects clients.
const clientCatchUpTime = time.Second

// handOver gives the slots and replicas of a cluster's master to the other masters.
func (n *Node) handOver(ctx context.Context, v View) error {
	l, slots := n.lab, len(admin.SlotNumbers(v.SlotsOf(n.ID())))
	if err := members.CheckCanGiveSlots(v, n.ID()); err != nil {
		return err
	}
	if slots == 0 {
		if err := cmp.Or(l.checkHoldsNoLastCopy(ctx, v, n), members.CheckReplicasAreEmpty(v, n.ID())); err != nil {
			return err
		}
		return n.drain(ctx)
	}
	note := say.Textf("slots for the other masters: %d", "%d 个槽迁到其他主节点", slots)
	showStep(ctx, "%s> CLUSTER SETSLOT …, MIGRATE …  # %s", n.ID(), note.In(langOf(ctx)))
	if err := n.drain(ctx); err != nil {
		return err
	}
	// A node that is late learns the owners afterwards.
	_ = l.awaitGossip(ctx, func(v View) []say.Text { return members.StillRouting(v, n.ID()) })
	return l.Clock().Sleep(ctx, clientCatchUpTime)
}

// takeOut ends a node, takes it out of the lab, and returns the scene before that, and notes about its files. It holds
// a lock, so that two removals don't rely on each other's copy, or give each other their slots.
func (n *Node) takeOut(ctx context.Context) (before members.Scene, notes []say.Text, err error) {
	l := n.lab
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	if l.Node(n.ID()) != n {
		return before, nil, l.errNoNode(n.ID())
	}
	before = l.sceneToJudge(ctx)
	scene := before
	if n.spec.Cluster {
		if err := n.handOver(ctx, before.View); err != nil {
			return before, nil, err
		}
		scene = l.sceneToJudge(ctx)
	}
	if err := errors.Join(ctx.Err(), n.checkRemovable(ctx, scene)); err != nil {
		return before, nil, err
	}
	if !isLiveClusterMaster(before.View, n) { // otherwise handOver has done it
		if err := n.haveMastersSave(ctx, scene.View); err != nil {
			return before, nil, err
		}
	}
	if notes, err = n.keepOwnWrites(ctx, scene.View); err != nil {
		return before, nil, err
	}
	master := scene.GroupMaster(n.ID())
	if err := l.roster.Record.Remove(n.ID(), master); err != nil {
		return before, nil, err
	}
	if n.spec.Sentinel {
		master = "" // nobody takes its place
	}
	return before, notes, n.endForGood(ctx, master)
}

// checkRemovable returns an error if the deployment needs the node as it is now.
func (n *Node) checkRemovable(ctx context.Context, scene members.Scene) error {
	if n.spec.Sentinel {
		return scene.CheckSentinelRemovable(n.ID(), n.lab.roster.Initial())
	}
	if err := scene.CheckRemovable(n.ID()); err != nil {
		return err
	}
	return n.lab.checkHoldsNoLastCopy(ctx, scene.View, n)
}

// endForGood ends a node, and gives its place in the topology to heir, unless that is "".
func (n *Node) endForGood(ctx context.Context, heir string) error {
	l := n.lab
	if n.State() == StateUp {
		showStep(ctx, "%s> SHUTDOWN", n.ID())
		stopCtx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		_ = n.Stop(stopCtx) // shutDown ends it in any case
	}
	l.knownMasters.set(l.incumbents()) // before an heir takes the node's place
	l.roster.Retire(n, heir)
	if err := errors.Join(n.shutDown(), n.leaveEngine()); err != nil {
		return err
	}
	for _, f := range l.Faults() { // no command could name them any more
		if f.From == n.ID() || f.To == n.ID() {
			l.backend.Faults().HealLink(f.From, f.To)
		}
	}
	if l.KeepsDir() {
		return nil
	}
	defer l.syncNodeFiles()
	return n.deleteFiles()
}

// awaitFailoverBefore holds back a scenario's "remove-node" for a while, if its node is a dead master or the cluster
// is just settling. The failover may take a little longer than when the line was typed.
func (l *Lab) awaitFailoverBefore(ctx context.Context, line string) {
	spec, args := LookupCommand(line)
	if spec.Name != "remove-node" || len(args) != 1 {
		return
	}
	_ = l.awaitGossip(ctx, func(v View) []say.Text { // the command itself refuses if it is still too early
		masters, missing := v.WithoutOutsiders().Serving(l.Topology().Groups())
		isDown := func(id string) bool { return !v.Node(id).Answers() }
		isSettling := v.IsCluster() && len(v.Faults) == 0 && !slices.ContainsFunc(masters, isDown)
		if isSettling || v.Node(args[0]).Ended() {
			return missing
		}
		return nil
	})
}
