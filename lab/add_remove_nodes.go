package lab

import (
	"context"
	"errors"
	"slices"

	"redislab/lab/internal/clusteradmin"
	"redislab/lab/internal/goredis"
	"redislab/lab/say"
	"redislab/lab/view"
	admin "redislab/node/clusteradmin"
)

// AddNode starts one more node. Its master, if any, must be in the lab. A node in cluster mode joins the cluster, unless it is to be
// Alone. A new master has no slots yet: [Lab.MoveSlots] gives it some.
func (l *Lab) AddNode(ctx context.Context, s NodeSpec) (*Node, error) {
	n, err := l.addNode(ctx, s)
	return n, l.record(change("add-node "+s.ID), failsIfUnknown, err)
}

// checkNewSpec returns a further node with the version of the others, or an error if the lab can't run it.
func (l *Lab) checkNewSpec(s NodeSpec) (NodeSpec, error) {
	t := l.Topology()
	for i := range t.Nodes { // the other nodes may have other roles by now, and their first masters may have been removed
		t.Nodes[i].Follows, t.Nodes[i].Slots, t.Nodes[i].Watches = "", nil, nil
	}
	s = t.plan().WithCommonVersion(s)
	t.Nodes = append(t.Nodes, s)
	can := l.backend.Capabilities()
	if err := errors.Join(t.Validate(), can.CheckVersions(s), can.CheckSettings(s)); err != nil {
		return s, say.Errorf("adding node %q: %w", "添加节点 %q：%w", s.ID, err)
	}
	return s, nil
}

func (l *Lab) addNode(ctx context.Context, s NodeSpec) (*Node, error) {
	s, err := l.checkNewSpec(s)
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
		_ = l.dropNode(n) // closing the lab tries again
		return nil, err
	}
	l.orchestrator.Add(partNode{n})
	if s.Cluster && !s.Alone {
		return n, l.joinCluster(ctx, n)
	}
	return n, nil
}

// RemoveNode stops a node and takes it out of the lab. If it is a master of the cluster, it first gives its slots to the other masters,
// and its replicas follow them. The other nodes forget it. A node that does not answer but still has slots is not removed, since the
// slots would be lost. Nor is a master whose slot is half moved.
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
		if err := l.drainMaster(ctx, n); err != nil {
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
	l.unregisterNode(n)
	l.setFate(n, staysAway)
	if err := errors.Join(n.shutDown(), n.leaveEngine()); err != nil { // somebody may have started it again meanwhile
		return err
	}
	if n.spec.Cluster {
		l.publishEvent(id, EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", id), nil)
	}
	return nil
}

// joinCluster takes a new node into the cluster. A replica then follows its master.
func (l *Lab) joinCluster(ctx context.Context, n *Node) error {
	if err := n.meet(ctx, l.clusterNodes()); err != nil {
		return say.Errorf("joining the cluster: %w", "加入集群：%w", err)
	}
	if err := l.waitConnected(ctx, n); err != nil {
		return err
	}
	l.publishEvent(n.ID(), EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
	if n.spec.Follows == "" {
		return nil
	}
	return n.Replicate(ctx, l.MustNode(n.spec.Follows))
}

// drainMaster distributes what a master has: its slots in equal parts to the other masters, and each replica to the master with the fewest.
func (l *Lab) drainMaster(ctx context.Context, n *Node) error {
	v, err := l.clusterView(ctx)
	if err != nil {
		return err
	}
	own := admin.SlotNumbers(v.SlotsOf(n.ID()))
	if len(own) > 0 && n.State() != StateUp {
		return say.Errorf("it is %s and still has slots %v: restart it, or have a replica take its place",
			"它%s，但仍有槽 %v：请重启它，或让从节点接替它", n.State(), admin.SlotRanges(own))
	}
	if err := l.checkNoMoveUnderWay(ctx, v, n); err != nil {
		return err
	}
	takers := v.MastersExcept(n.ID())
	if len(takers) == 0 {
		if len(own) > 0 {
			return say.Errorf("no other master could take its %d slots", "没有其他主节点能接收它的 %d 个槽", len(own))
		}
		return nil
	}
	for i, taker := range takers {
		part := own[i*len(own)/len(takers) : (i+1)*len(own)/len(takers)]
		if len(part) == 0 { // fewer slots than takers, or none
			continue
		}
		if _, err := l.MoveSlots(ctx, Move{To: taker.ID, Slots: admin.SlotRanges(part)}); err != nil {
			return err
		}
	}
	for _, o := range view.ClusterNodes(v) {
		if o.MasterID != n.ID() || o.Role != Replica {
			continue
		}
		slices.SortStableFunc(takers, func(a, b NodeView) int { return a.Replicas - b.Replicas })
		takers[0].Replicas++
		if err := l.MustNode(o.ID).Replicate(ctx, l.MustNode(takers[0].ID)); err != nil {
			return err
		}
	}
	return nil
}

// checkNoMoveUnderWay fails if some keys of an open slot have already moved to or from the node.
func (l *Lab) checkNoMoveUnderWay(ctx context.Context, v View, n *Node) error {
	for _, open := range v.Moving() {
		if open.To != n.ID() && open.From != n.ID() {
			continue
		}
		if err := l.checkNoImportedKeys(ctx, v, open.To, admin.SlotNumbers([]Slots{open.Slots})); err != nil {
			return err
		}
	}
	return nil
}

// addToCluster takes a node that runs alone into the cluster, as redis-cli --cluster add-node does: one node of the cluster meets it, and
// the others hear about it by gossip. It fails if the node knows other nodes or has keys, and while the cluster has slots that are open
// or not served.
func (n *Node) addToCluster(ctx context.Context) error {
	if err := clusteradmin.CheckEmpty(ctx, n); err != nil {
		return say.Errorf("adding node %s: %w", "添加节点 %s：%w", n.ID(), err)
	}
	v, err := n.lab.clusterView(ctx)
	if err != nil {
		return err
	}
	v.Nodes = slices.DeleteFunc(v.Nodes, func(o NodeView) bool { return o.ID == n.ID() })
	var friend *Node
	for _, o := range v.SlotMap() {
		if friend, err = n.lab.slotOwnerInView(v, o.First); err != nil {
			return say.Errorf("adding node %s: fix the cluster first: %w", "添加节点 %s：请先修复集群：%w", n.ID(), err)
		}
	}
	if friend == nil {
		return say.Errorf("adding node %s: no other node answers", "添加节点 %s：没有其他节点响应", n.ID())
	}
	if open := view.SlotsClosed(v); !open.OK {
		return say.Errorf("adding node %s: fix the cluster first: %s", "添加节点 %s：请先修复集群：%s", n.ID(), open.WithDetail())
	}
	return friend.meet(ctx, []*Node{n})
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
	if err := n.lab.checkNoMoveUnderWay(ctx, v, n); err != nil {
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
	return nil
}
