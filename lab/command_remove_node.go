package lab

import (
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/clusteradmin"
)

// parseRemoveNode parses "remove-node". Its answer says what is left to do at nodes that could not be told.
func parseRemoveNode(args []string) (commandFunc, error) {
	if len(args) != 1 {
		return nil, say.Errorf("want one node", "需要一个节点")
	}
	return func(ctx context.Context, l *Lab) (string, error) {
		n, err := l.FindNode(ctx, args[0])
		if err != nil {
			return "", err
		}
		left, err := l.retire(ctx, n)
		if err != nil {
			return "", say.Errorf("can't remove %s: %w", "无法移除 %s：%w", n.ID(), err)
		}
		answer := say.Join(append([]say.Text{{En: "OK"}}, left...), "; ", "；").In(langOf(ctx))
		return answer, l.record(n.change("remove-node", ""), failsIfUnknown, nil)
	}, nil
}

// retire removes a node without losing data, and returns what is left to do.
func (l *Lab) retire(ctx context.Context, n *Node) ([]say.Text, error) {
	group := l.Topology().plan().GroupOf(n.ID())
	if err := l.takeOut(ctx, n); err != nil {
		return nil, err
	}
	if !n.spec.Cluster {
		return l.forgetAtSentinels(ctx, n, group), nil
	}
	ctx, cancel := l.life.UntilClosed(context.WithoutCancel(ctx)) // one node that remembers would tell the others
	defer cancel()
	left := l.forgetInCluster(ctx, n)
	l.publishEvent(n.ID(), EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", n.ID()), nil)
	return left, nil
}

// clientCatchUpTime is how long a master that has given away its slots still redirects clients.
const clientCatchUpTime = time.Second

// handOver gives the slots and replicas of a cluster's master to the other masters.
func (l *Lab) handOver(ctx context.Context, n *Node) error {
	v := l.viewToJudge(ctx)
	if slices.ContainsFunc(v.Moving(), func(m view.Moving) bool { return m.From == n.ID() || m.To == n.ID() }) {
		return say.Errorf("some of its slots are still moving", "它还有槽正在迁移")
	}
	slots := len(admin.SlotNumbers(v.SlotsOf(n.ID())))
	if slots == 0 {
		if err := l.checkHoldsNoLastCopy(ctx, v, n); err != nil {
			return err
		}
	} else if err := checkCanGiveSlots(v, n.ID()); err != nil {
		return err
	}
	for _, o := range v.Nodes {
		if slots == 0 && o.MasterID == n.ID() && o.Answers() && o.Keys > 0 { // another master would replace those keys
			return say.Errorf("its replica %s still has keys", "它的从节点 %s 上还有键", o.ID)
		}
	}
	if slots > 0 {
		note := say.Textf("slots for the other masters: %d", "%d 个槽迁到其他主节点", slots)
		showStep(ctx, "%s> CLUSTER SETSLOT …, MIGRATE …  # %s", n.ID(), note.In(langOf(ctx)))
	}
	if err := l.drainMaster(ctx, n); err != nil || slots == 0 {
		return err
	}
	_ = l.awaitGossip(ctx, func(v View) (missing []say.Text) { // a node that is late learns the owners afterwards
		for _, o := range view.ClusterNodes(v) {
			if m := o.Cluster.Member(n.ID()); m != nil && len(m.Slots) > 0 && !hasCutLink(v, n.ID(), o.ID) {
				missing = append(missing, say.Text{En: o.ID})
			}
		}
		return missing
	})
	return l.Clock().Sleep(ctx, clientCatchUpTime)
}

// checkCanGiveSlots returns an error unless a master can move all its slots now, and is sure to keep them meanwhile.
func checkCanGiveSlots(v View, id string) error {
	if !v.Node(id).Answers() {
		return say.Errorf("it does not answer, and no replica has taken over its slots", "它没有响应，也还没有从节点接管它的槽")
	}
	masters, missing := v.WithoutOutsiders().Serving(nil)
	for _, master := range masters {
		if hasCutLink(v, id, master) && master != id {
			missing = append(missing, say.Textf("its link to %s is cut", "它到 %s 的链路已被切断", master))
		}
	}
	if !slices.Contains(masters, id) {
		return say.Errorf("it has been replaced, and may have the last copy of its latest writes",
			"它已被取代，但可能持有最近那些写入的最后一份副本")
	}
	if len(missing) > 0 {
		return say.Errorf("its slots can't move now: %s", "它的槽现在无法迁移：%s", missing[0])
	}
	if len(v.MastersExcept(id)) == 0 {
		return say.Errorf("no other master could take its slots", "没有其他主节点能接收它的槽")
	}
	return nil
}

// takeOut ends a node and takes it out of the lab. It holds a lock, so that two removals don't rely on each other's
// copy, or give each other their slots.
func (l *Lab) takeOut(ctx context.Context, n *Node) error {
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	if l.Node(n.ID()) != n {
		return l.errNoNode(n.ID())
	}
	if n.spec.Cluster {
		if err := l.handOver(ctx, n); err != nil {
			return err
		}
	}
	v := l.viewToJudge(ctx)
	if err := errors.Join(ctx.Err(), l.checkRemovable(ctx, v, n)); err != nil {
		return err
	}
	var master view.Mastership
	if !n.spec.Cluster && !n.spec.Sentinel {
		master, _ = l.masterOf(v, "", n.ID()) // checkRemovable has found it
	}
	if n.State() == StateUp {
		showStep(ctx, "%s> SHUTDOWN", n.ID())
		stopCtx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		_ = n.Stop(stopCtx) // shutDown ends it in any case
	}
	l.knownMasters.set(l.incumbents()) // before an heir takes the node's place
	l.unregisterWithHeir(n, master.Node)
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

// checkRemovable returns an error if the deployment needs the node as it is now.
func (l *Lab) checkRemovable(ctx context.Context, v View, n *Node) error {
	seen := v.Node(n.ID())
	switch {
	case n.spec.Sentinel:
		return l.checkSentinelRemovable(v, n)
	case n.spec.Cluster && len(v.SlotsOf(n.ID())) > 0:
		return say.Errorf("it still has slots", "它仍然有槽")
	case n.spec.Cluster && len(l.clusterNodes()) == 1:
		return say.Errorf("it is the cluster's last node", "它是集群的最后一个节点")
	case n.spec.Cluster:
		return l.checkHoldsNoLastCopy(ctx, v, n)
	case seen.Answers() && seen.Role == Master:
		return say.Errorf("it is a master, and only a cluster can move a master's data elsewhere",
			"它是主节点，而只有集群才能把主节点的数据迁走")
	}
	if _, err := l.masterOf(v, "", n.ID()); err != nil {
		return say.Errorf("it may have the last copy of some keys: %w", "它可能持有某些键的最后一份副本：%w", err)
	}
	for _, o := range v.Nodes {
		if o.MasterID == n.ID() && !o.Ended() {
			return say.Errorf("%s replicates it", "%s 正在复制它", o.ID)
		}
	}
	return l.checkHoldsNoLastCopy(ctx, v, n)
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
