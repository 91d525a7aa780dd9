package lab

import (
	"cmp"
	"context"
	"slices"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
	"redislab/node/version"
)

// members returns the nodes in cluster mode.
func (l *Lab) members() []*Node {
	return slices.DeleteFunc(l.Nodes(), func(n *Node) bool { return !n.spec.Cluster })
}

// CreateCluster makes a cluster of [Topology.Unassembled] nodes, with the slots and replicas of the lab's topology, and returns when it
// is ready. It works like redis-cli --cluster create: each node gets an epoch and its slots, the nodes meet, and replicas follow their
// masters. It refuses nodes that know others or have keys, before it changes anything.
func (l *Lab) CreateCluster(ctx context.Context) error { return l.CreatePlanned(ctx, l.Topology()) }

// CreatePlanned is CreateCluster with the slots and masters of a plan, which [Topology.Planned] must have made from the lab's own
// topology.
func (l *Lab) CreatePlanned(ctx context.Context, plan Topology) error {
	var specs []NodeSpec
	var nodes []*Node
	for _, s := range plan.Nodes {
		n := l.Node(s.ID)
		if !s.Cluster || n == nil {
			continue
		}
		if err := n.checkEmpty(ctx); err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
		specs, nodes = append(specs, s), append(nodes, n)
	}
	if len(nodes) == 0 {
		return errNoCluster
	}
	for i, n := range nodes {
		commands := [][]any{{"CLUSTER", "SET-CONFIG-EPOCH", i + 1}}
		for _, r := range specs[i].Slots {
			commands = append(commands, n.addSlots(r))
		}
		err := n.doAll(ctx, commands...)
		if err == nil {
			err = n.meet(ctx, nodes[:i]) // all of them, since gossip takes seconds to introduce nodes
		}
		if err != nil {
			return say.Errorf("creating the cluster: %w", "创建集群：%w", err)
		}
	}
	if err := l.waitMet(ctx, nodes...); err != nil {
		return err
	}
	for i, n := range nodes {
		var err error
		if master := specs[i].Follows; master != "" {
			err = n.Replicate(ctx, l.MustNode(master))
		} else {
			err = n.greet(ctx)
		}
		if err != nil {
			return err
		}
	}
	return l.WaitReady(ctx)
}

// checkEmpty returns an error if the node knows other nodes or has keys: then it cannot be taken into a new cluster.
func (n *Node) checkEmpty(ctx context.Context) error {
	info := map[string]string{}
	text, err := n.Client().ClusterInfo(ctx).Result()
	if err != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	parseInfo(text, info)
	keys, err := n.Client().DBSize(ctx).Result()
	switch known := number(info, "cluster_known_nodes", 1); {
	case err != nil:
		return say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	case known > 1:
		return say.Errorf("node %s is not empty: other nodes that it knows: %d", "节点 %s 不是空的：它认识 %d 个其他节点", n.ID(), known-1)
	case keys > 0:
		return say.Errorf("node %s is not empty: keys: %d", "节点 %s 不是空的：里面有 %d 个键", n.ID(), keys)
	}
	return nil
}

// doAll sends commands in one pipeline and returns the first error among the replies.
func (n *Node) doAll(ctx context.Context, commands ...[]any) error {
	if len(commands) == 0 {
		return nil
	}
	_, err := n.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, c := range commands {
			p.Do(ctx, c...)
		}
		return nil
	})
	if err != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	return nil
}

// WaitMet waits until all nodes of the cluster that answer know each other and are linked.
func (l *Lab) WaitMet(ctx context.Context) error { return l.waitMet(ctx) }

// waitMet is WaitMet, but it also waits for answers from all nodes in must.
func (l *Lab) waitMet(ctx context.Context, must ...*Node) error {
	return l.wait(ctx, say.Text{En: "the nodes have not met", Zh: "节点还没有互相认识"}, func() []say.Text {
		l.refresh(l.life, readyPatience, true)
		nodes := living(l.picture())
		var missing []say.Text
		for _, n := range must {
			if !slices.ContainsFunc(nodes, func(v NodeView) bool { return v.ID == n.ID() }) {
				missing = append(missing, say.Textf("%s does not answer", "%s 没有响应", n.ID()))
			}
		}
		for _, n := range nodes {
			for _, o := range nodes {
				if m := n.Cluster.Member(o.ID); m == nil || m.Health == HealthHandshake || !m.Linked {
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

// Replicate makes the node a replica of a master that it knows (CLUSTER REPLICATE). It waits while the node is loading data, including
// the data that it gets from its new master.
func (n *Node) Replicate(ctx context.Context, master *Node) error {
	err := n.whenLoaded(ctx, func() error { return n.Do(ctx, "CLUSTER", "REPLICATE", master.ClusterID()).Err() })
	if err != nil {
		return say.Errorf("node %s: replicating %s: %w", "%s：复制 %s：%w", n.ID(), master.ID(), err)
	}
	return n.whenLoaded(ctx, func() error { return n.greet(ctx) })
}

// whenLoaded repeats a request while the node refuses it because it is loading data.
func (n *Node) whenLoaded(ctx context.Context, request func() error) error {
	var err error
	waited := n.lab.wait(ctx, say.Textf("node %s is loading", "%s 正在加载数据", n.ID()), func() []say.Text {
		if err = request(); ErrorKind(err) == "LOADING" {
			return []say.Text{say.Textf("%s", "%s", err)}
		}
		return nil
	})
	return cmp.Or(waited, err)
}

// greet makes the node meet the others again, so that they learn its slots and role at once. Otherwise they would learn them from its
// next ping, which may take half the node timeout.
func (n *Node) greet(ctx context.Context) error { return n.meet(ctx, n.lab.members()) }

// meet sends CLUSTER MEET to the node for each of the given nodes that is up.
func (n *Node) meet(ctx context.Context, nodes []*Node) error {
	var commands [][]any
	for _, o := range nodes {
		if o != n && o.State() == StateUp {
			commands = append(commands, []any{"CLUSTER", "MEET", o.Host(), o.Port()})
		}
	}
	return n.doAll(ctx, commands...)
}

// join takes a new node into the cluster. A replica then follows its master.
func (l *Lab) join(ctx context.Context, n *Node) error {
	if err := n.meet(ctx, l.members()); err != nil {
		return say.Errorf("joining the cluster: %w", "加入集群：%w", err)
	}
	if err := l.waitMet(ctx, n); err != nil {
		return err
	}
	l.note(n.ID(), EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
	if n.spec.Follows == "" {
		return nil
	}
	return n.Replicate(ctx, l.MustNode(n.spec.Follows))
}

// RemoveNode stops a node and takes it out of the lab. If it is a master of the cluster, it first gives its slots to the other masters,
// and its replicas follow them. The other nodes forget it. A node that does not answer but still has slots is not removed, since the
// slots would be lost.
func (l *Lab) RemoveNode(ctx context.Context, id string) error {
	n := l.Node(id)
	if n == nil {
		return say.Errorf("no node %q in this lab, which has %v", "实验环境中没有节点 %q，现有：%v", id, l.ids())
	}
	if n.spec.Cluster {
		if err := l.retire(ctx, n); err != nil {
			return say.Errorf("removing %s: %w", "移除 %s：%w", id, err)
		}
	}
	if s := n.State(); s == StateUp || s == StatePaused {
		if err := n.Stop(ctx); err != nil {
			return err
		}
	}
	for _, o := range l.members() {
		if o == n || o.State() != StateUp {
			continue
		}
		err := o.whenLoaded(ctx, func() error { return o.Do(ctx, "CLUSTER", "FORGET", n.ClusterID()).Err() })
		if err != nil && ErrorKind(err) != "ERR" { // ERR: it doesn't know the node
			return say.Errorf("having %s forget %s: %w", "让 %s 忘记 %s：%w", o.ID(), id, err)
		}
	}
	l.forget(n)
	if err := n.end(); err != nil { // somebody may have started it again meanwhile
		return err
	}
	if n.spec.Cluster {
		l.note(id, EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", id), nil)
	}
	return nil
}

// retire distributes what a master has: its slots in equal parts to the other masters, and each replica to the master with the fewest.
func (l *Lab) retire(ctx context.Context, n *Node) error {
	v, err := l.freshCluster(ctx)
	if err != nil {
		return err
	}
	own := numbers(v.slotsOf(n.ID()))
	if len(own) > 0 && n.State() != StateUp {
		return say.Errorf("it is %s and still has slots %v: restart it, or have a replica take its place",
			"它%s，但仍有槽 %v：请重启它，或让从节点接替它", n.State(), ranges(own))
	}
	takers := v.mastersBut(n.ID())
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
		if _, err := l.MoveSlots(ctx, Move{To: taker.ID, Slots: ranges(part)}); err != nil {
			return err
		}
	}
	for _, o := range living(v) {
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

// slotsOf returns the slots that a master has according to most nodes, or according to itself. Its own word is not enough: a node that
// does not answer for a moment would seem to have no slots, and they would be lost with it.
func (v View) slotsOf(id string) []Slots {
	var found []Slots
	for _, o := range v.SlotMap() {
		if o.Node == id {
			found = append(found, o.Slots)
		}
	}
	for _, n := range living(v) {
		if n.ID == id {
			found = append(found, n.Cluster.Me().Slots...)
		}
	}
	return found
}

// mastersBut returns the masters that can take over slots, except the one whose ID is but.
func (v View) mastersBut(but string) []NodeView {
	var found []NodeView
	for _, n := range living(v) {
		if me := n.Cluster.Me(); n.ID != but && me.Role == Master && len(me.Slots) > 0 {
			found = append(found, n)
		}
	}
	return found
}

// addSlots returns the command that gives the node a range of slots. Redis 6.2 needs each slot named.
func (n *Node) addSlots(r Slots) []any {
	if n.Version().Offers(version.Redis70) {
		return []any{"CLUSTER", "ADDSLOTSRANGE", r.First, r.Last}
	}
	command := []any{"CLUSTER", "ADDSLOTS"}
	for s := r.First; s <= r.Last; s++ {
		command = append(command, s)
	}
	return command
}
