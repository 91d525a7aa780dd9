package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/lists"
	"redislab/lab/internal/topology"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/files"
)

// newNodeRequest is a parsed "new-node".
type newNodeRequest struct {
	id     string // "" for the next one
	role   Role   // Master stands for an empty node of the cluster
	master string // as it was typed
}

func parseNewNodeRequest(args []string) (newNodeRequest, error) {
	roles := map[string]Role{"replica-of": Replica, "sentinel-of": SentinelRole}
	r := newNodeRequest{role: Master}
	if len(args)%2 == 1 && roles[args[0]] == "" {
		r.id, args = args[0], args[1:]
	}
	switch {
	case len(args) == 2 && roles[args[0]] != "":
		r.role, r.master = roles[args[0]], args[1]
	case len(args) > 0:
		return r, say.Errorf("want replica-of or sentinel-of, and a master", "需要 replica-of 或 sentinel-of，以及一个主节点")
	}
	if _, isRole := map[Role]bool{Master: true, Replica: true, SentinelRole: true}[Role(r.id)]; isRole {
		return r, say.Errorf("%q is a role, not a name", "%q 是角色，不能用作名称", r.id)
	}
	return r, nil
}

// parseNewNode parses "new-node", which answers a program with the new node's ID.
func parseNewNode(args []string) (commandFunc, error) {
	r, err := parseNewNodeRequest(args)
	return func(ctx context.Context, l *Lab) (string, error) {
		n, err := l.startNewNode(ctx, r)
		if err != nil {
			return "", err
		}
		err = l.record(n.change("new-node", "remove-node"), failsIfUnknown, nil)
		t, isTerminal := ctx.Value(terminalKey{}).(Terminal)
		if !isTerminal {
			return n.ID(), err
		}
		answer := say.Textf("%s runs at %s", "%s 已在 %s 上运行", n.ID(), n.Addr())
		if r.role == Master {
			answer = say.Textf("%s, empty and outside the cluster", "%s，是集群之外的空节点", answer)
		}
		return answer.In(t.Lang), err
	}, err
}

// NextNodeID returns the ID that the command new-node would give to a node with that role.
func (l *Lab) NextNodeID(role Role) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	taken := l.roster.ids()
	folders, _ := os.ReadDir(l.dir) // without them, the start fails anyway
	return topology.NextID(role, append(taken, lists.Map(folders, os.DirEntry.Name)...))
}

// startNewNode leaves no node behind if it fails.
func (l *Lab) startNewNode(ctx context.Context, r newNodeRequest) (*Node, error) {
	l.beforeResets.resetting.Lock()
	defer l.beforeResets.resetting.Unlock()
	if r.id == "" {
		r.id = l.NextNodeID(r.role)
	}
	if err := l.checkRoomFor(r); err != nil {
		return nil, err
	}
	s, master, err := l.specFor(ctx, r)
	if err != nil {
		return nil, err
	}
	if s, err = l.checkNewSpec(s); err != nil {
		return nil, err
	}
	n, err := l.registerOnAnyPort(ctx, s)
	if err != nil {
		return nil, err
	}
	l.setFate(n, isDiscarded)
	n.isSpare.Store(r.role == Master)
	if err := n.startBeside(ctx, master); err != nil {
		return nil, errors.Join(err, l.abandon(context.WithoutCancel(ctx), n))
	}
	l.orchestrator.Add(partNode{n})
	return n, nil
}

// checkRoomFor returns an error if the new node's name is taken, or if the backend allows no more nodes.
func (l *Lab) checkRoomFor(r newNodeRequest) error {
	next, places := l.NextNodeID(r.role), l.Topology().Places()
	l.mu.Lock()
	defer l.mu.Unlock()
	added := lists.Filter(l.roster.entries, func(e rosterEntry) bool {
		return e.fate == isDiscarded && slices.Contains(l.nodes, e.node)
	})
	if b, ok := l.backend.(interface{ HasRoomAfter(newNodes int) bool }); ok && !b.HasRoomAfter(len(added)) {
		return say.Errorf("you have added %d nodes, which is the most that this lab allows",
			"你已添加 %d 个节点，达到了这个实验环境的上限", len(added))
	}
	_, statErr := os.Lstat(filepath.Join(l.dir, r.id))
	if statErr == nil || slices.Contains(slices.Concat(l.roster.ids(), places, []string{"endpoint"}), r.id) {
		return say.Errorf("the name %s is or was in use: choose another one, such as %s",
			"名称 %s 已被使用过：请换一个，例如 %s", r.id, next)
	}
	return nil
}

// specFor returns the node that a request asks for, and its master if it has one.
func (l *Lab) specFor(ctx context.Context, r newNodeRequest) (NodeSpec, *Node, error) {
	plan := l.Topology().plan()
	if r.role == Master && !plan.IsCluster() {
		return NodeSpec{}, nil, say.Errorf("only a cluster takes an empty node: try `new-node replica-of master`",
			"只有集群能添加空节点：请试试 `new-node replica-of master`")
	}
	if r.role == Master {
		return plan.NewClusterNode(r.id, ""), nil, nil
	}
	master, err := l.FindNode(ctx, r.master)
	if err != nil {
		return NodeSpec{}, nil, err
	}
	v := l.viewToJudge(ctx)
	if err := l.checkTakesFollowers(v, master); err != nil {
		return NodeSpec{}, nil, err
	}
	switch {
	case master.spec.Cluster && r.role == SentinelRole:
		return NodeSpec{}, nil, say.Errorf("a cluster has no sentinels: its masters elect a replica themselves",
			"集群不使用哨兵：由主节点自己选举从节点")
	case master.spec.Cluster:
		return plan.NewClusterNode(r.id, master.ID()), master, nil
	case r.role == Replica:
		return plan.NewReplica(r.id, master.ID()), master, nil
	}
	s := plan.NewSentinel(r.id, master.ID())
	for _, id := range plan.GroupOf(master.ID()).Sentinels { // SENTINEL SET may have changed the quorum
		if w := v.Node(id).Sentinel.Master(s.Watches[0].Name); w != nil {
			s.Watches[0].Quorum = w.Quorum
		}
	}
	return s, master, nil
}

// checkTakesFollowers returns an error unless the node is a master that is going to stay one. An empty replica must
// not win an election, and a new sentinel must not bring back a replaced master.
func (l *Lab) checkTakesFollowers(v View, master *Node) error {
	seen := v.Node(master.ID())
	chosen, _ := l.masterOf(v, "", master.ID()) // it names no node if there is no single master
	switch {
	case !seen.Answers():
		return say.Errorf("%s does not answer", "%s 没有响应", seen.ID)
	case seen.Role != Master:
		return say.Errorf("%s is not a master", "%s 不是主节点", seen.ID)
	case isEndangered(v, seen.ID):
		return say.Errorf("a failover may replace %s", "故障转移可能会替换 %s", seen.ID)
	case master.spec.Cluster && v.WithoutOutsiders().Node(seen.ID).ID == "":
		return say.Errorf("%s is not in the cluster yet: try `add-node %[1]s`",
			"%s 还没有加入集群：请试试 `add-node %[1]s`", seen.ID)
	case !master.spec.Cluster && slices.Contains(chosen.Deposed, seen.ID):
		return say.Errorf("%s has replaced %s", "%s 已取代 %s", chosen.Node, seen.ID)
	}
	return nil
}

// isEndangered reports whether a failover may replace a master. The doubts of a node that is cut off don't count.
func isEndangered(v View, id string) bool {
	isInDanger := func(s view.Suspect) bool {
		return s.Node == id && (s.Condition != view.ConditionRunning || s.Replacing())
	}
	others := v.MastersExcept(id) // in a cluster, they may not have noticed a cut yet
	unreachable := lists.Filter(others, func(o NodeView) bool { return hasCutLink(v, id, o.ID) })
	return slices.ContainsFunc(v.Suspects(), isInDanger) || 2*len(unreachable) > len(others)
}

// startBeside gives a registered node its first start. In a cluster, it then follows master, unless that is nil.
func (n *Node) startBeside(ctx context.Context, master *Node) error {
	if err := errors.Join(n.lab.applyBandwidths([]NodeSpec{n.spec}), n.writeConfig()); err != nil {
		return err
	}
	file := n.ID() + "/" + filepath.Base(n.ConfigFile())
	for line := range strings.Lines(n.SavedConfig()) {
		if strings.HasPrefix(line, "replicaof ") || strings.HasPrefix(line, "sentinel monitor ") {
			showStep(ctx, "$ echo '%s' >> %s", strings.TrimSpace(line), file)
		}
	}
	if n.spec.Sentinel {
		file += " --sentinel"
	}
	showStep(ctx, "$ redis-server %s", file)
	if err := n.launch(ctx); err != nil {
		return err
	}
	if !n.spec.Cluster || master == nil {
		return nil
	}
	return n.joinAsReplica(ctx, master)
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

// joinAsReplica is like joinCluster, but leaves spares alone, and waits only for nodes that can be reached.
func (n *Node) joinAsReplica(ctx context.Context, master *Node) error {
	l := n.lab
	members := lists.Filter(l.clusterNodes(), func(o *Node) bool {
		v := l.lastView()
		isKnown := v.Node(master.ID()).Cluster.Member(o.ID()) != nil
		return o == master || isKnown && v.Node(o.ID()).Answers() && !hasCutLink(v, n.ID(), o.ID())
	})
	showStep(ctx, "%s> CLUSTER MEET %s %d", n.ID(), master.Host(), master.Port())
	if err := n.meet(ctx, members); err != nil {
		return err
	}
	err := l.awaitGossip(ctx, func(v View) (missing []say.Text) {
		for _, o := range members {
			for _, pair := range [][2]string{{n.ID(), o.ID()}, {o.ID(), n.ID()}} {
				m := v.Node(pair[0]).Cluster.Member(pair[1])
				if (m == nil || m.Health == HealthHandshake) && (o == master || v.Node(o.ID()).Answers()) {
					missing = append(missing, say.Textf("%s has not met %s", "%s 还不认识 %s", pair[0], pair[1]))
				}
			}
		}
		return missing
	})
	if err != nil {
		return err
	}
	showStep(ctx, "%s> CLUSTER REPLICATE %s", n.ID(), master.ClusterID())
	if err := adminNode(n).Replicate(ctx, master.ClusterID()); err != nil {
		return err
	}
	l.publishEvent(n.ID(), EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
	return n.retryWhileLoading(ctx, func() error { return n.meet(ctx, members) }) // so that they learn its role at once
}

// hasCutLink reports whether any link between two nodes is cut.
func hasCutLink(v View, a, b string) bool {
	return slices.ContainsFunc(v.Faults, func(f Fault) bool {
		return f.Kind == netfault.Cut && (f.Touches(a, b, f.Class) || f.Touches(b, a, f.Class))
	})
}

// abandon removes a node whose start has failed.
func (l *Lab) abandon(ctx context.Context, n *Node) error {
	err := errors.Join(n.shutDown(), l.dropNode(n), files.RemoveAll(n.Dir()))
	if n.spec.Cluster {
		l.forgetInCluster(ctx, n)
	}
	return err
}

// langOf returns the language of the terminal at which a command was typed, or else English.
func langOf(ctx context.Context) say.Lang {
	t, _ := ctx.Value(terminalKey{}).(Terminal)
	return t.Lang
}

// showStep prints a real command that a command of the lab runs, if somebody watches.
func showStep(ctx context.Context, format string, args ...any) {
	if t, _ := ctx.Value(terminalKey{}).(Terminal); t.Out != nil {
		_, _ = fmt.Fprintf(t.Out, format+"\n", args...) // a screen that is gone cancels the command
	}
}
