package lab

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Master returns the node that is master at this moment. The test t fails at once when there is none, or more than one. A node's ID says
// nothing about its role: a failover gives the role to another node. In a cluster, use [Lab.MasterOf].
//
//	l.Master(t).Kill()
func (l *Lab) Master(t testing.TB) *Node {
	t.Helper()
	n, err := l.FindMaster(t.Context())
	isClusterMaster := func(s NodeSpec) bool { return s.Cluster && s.Follows == "" }
	if err != nil && len(lists.Filter(l.Topology().Nodes, isClusterMaster)) > 1 {
		l.noteMistake()
		t.Fatal(err.Error() + `; in a cluster, ask for the master of a key: l.MasterOf(t, "user:7")`)
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// findMasterTimeout is how long FindMaster waits for a node that runs but doesn't answer: on a busy machine an answer can be late.
const findMasterTimeout = 10 * time.Second

// FindMaster returns the node that is master at this moment: the only one that answers and says that it is. Its error says what every
// node is instead. After a kill, use [Lab.WaitFailover] to wait for the next master.
func (l *Lab) FindMaster(ctx context.Context) (*Node, error) {
	l.pollAllNodes(ctx, refreshTimeout, true) // an answer under way may be older than this call
	ctx, cancel := context.WithTimeout(ctx, findMasterTimeout)
	defer cancel()
	var masters []string
	var others []say.Text
	_ = l.life.WaitUntilMet(ctx, say.Text{}, func() (silent []say.Text) { // if it gives up, others says why
		l.pollAllNodes(ctx, refreshTimeout, true)
		masters, others, silent = view.Roles(l.lastView())
		if len(masters) > 0 {
			return nil
		}
		return silent
	})
	switch len(masters) {
	case 1:
		return l.Node(masters[0]), nil
	case 0:
		return nil, stateErrorf("there is no master now: %s", "现在没有主节点：%s", say.Join(others, ", ", "，"))
	}
	return nil, stateErrorf("there are %d masters now: %s", "现在有 %d 个主节点：%s",
		len(masters), strings.Join(masters, ", "))
}

// FindNode returns the node that a command names, by its ID or as "master": the node that is master at this moment. In a cluster,
// "key:user:7" and "slot:866" name the master of that key or slot.
func (l *Lab) FindNode(ctx context.Context, name string) (*Node, error) {
	if n := l.Node(name); n != nil {
		return n, nil
	}
	if name == string(Master) {
		n, err := l.FindMaster(ctx)
		return n, l.withHowToName(err, name)
	}
	if n, err := l.findByKeyOrSlot(ctx, name); n != nil || err != nil {
		return n, l.withHowToName(err, name)
	}
	return nil, l.errNoNode(name)
}

// withHowToName adds what to write in place of a name that stands for no single node now. It suggests no whole command,
// which might be harmful.
func (l *Lab) withHowToName(err error, name string) error {
	switch {
	case !errors.As(err, new(stateError)):
		return err
	case name == string(Master) && len(l.clusterNodes()) > 0:
		return say.Errorf("%w. In place of %q, write a node's name, or key:KEY or slot:N for the master of that key or slot",
			"%w。请把 %q 换成节点名；也可以写 key:键名 或 slot:槽号，表示该键或槽的主节点", err, name)
	}
	return say.Errorf("%w. In place of %q, write a node's name", "%w。请把 %q 换成节点名", err, name)
}

func (l *Lab) errNoNode(name string) error {
	return unknownNameError{say.Errorf("no node %q in this lab, which has %v", "实验环境中没有节点 %q，现有：%v", name, l.nodeIDs())}
}

// FindNodes is like FindNode, but also takes the name of a zone or a host, and "*" for all nodes.
func (l *Lab) FindNodes(ctx context.Context, name string) (nodes []*Node, err error) {
	if name == rule.AnyNode {
		return l.Nodes(), nil
	}
	if l.Node(name) == nil && name != "" {
		for _, id := range l.Topology().OnHost(name) {
			if n := l.Node(id); n != nil {
				nodes = append(nodes, n)
			}
		}
	}
	if len(nodes) > 0 {
		return nodes, nil
	}
	n, err := l.FindNode(ctx, name)
	if err != nil {
		if places := l.Topology().Places(); len(places) > 0 && name != string(Master) && !strings.Contains(name, ":") {
			err = say.Errorf("%w, and the zones and hosts %v", "%w；可用区和主机：%v", err, places)
		}
		return nil, err
	}
	return []*Node{n}, nil
}

// MasterOf returns the node that is now the master of a key's slot. The test t fails at once when there is none.
//
//	l.MasterOf(t, "user:7").Kill()
func (l *Lab) MasterOf(t testing.TB, key string) *Node {
	t.Helper()
	n, err := l.FindOwner(t.Context(), SlotOf(key))
	if errors.Is(err, errNoCluster) {
		l.noteMistake()
		t.Fatal(err.Error() + "; without a cluster, use l.Master(t)")
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// ReplicaOf returns a replica of the node that is now the master of a key's slot. The test t fails at once when there is none.
func (l *Lab) ReplicaOf(t testing.TB, key string) *Node {
	t.Helper()
	m := l.MasterOf(t, key)
	replicas, err := l.FindReplicas(t.Context(), m)
	if err != nil {
		t.Fatal(err)
	}
	if len(replicas) == 0 {
		t.Fatalf("%s, the master of %q, has no replica now", m.ID(), key)
	}
	return replicas[0]
}

// FindOwner returns the current master of a slot, according to most of the nodes that answer.
func (l *Lab) FindOwner(ctx context.Context, slot int) (*Node, error) {
	v, err := l.clusterView(ctx)
	if err != nil {
		return nil, err
	}
	return l.slotOwnerInView(v, slot)
}

func (l *Lab) slotOwnerInView(v View, slot int) (*Node, error) {
	for _, o := range v.SlotMap() {
		if slot < o.First || slot > o.Last {
			continue
		}
		n := l.Node(o.Node)
		switch {
		case o.Node == "":
			return nil, stateErrorf("slot %d has no master now", "槽 %d 现在没有主节点", slot)
		case n == nil:
			return nil, stateErrorf("slot %d is %s's, which is none of the lab's nodes",
				"槽 %d 属于 %s，但它不是实验环境的节点", slot, o.Node)
		case n.State() != StateUp:
			return nil, stateErrorf("slot %d is still %s's, which is %s", "槽 %d 仍属于 %s，但它%s", slot, o.Node, n.State())
		}
		return n, nil
	}
	return nil, stateErrorf("no node answers, so the master of slot %d is unknown", "没有节点响应，无法得知槽 %d 的主节点", slot)
}

// FindReplicas returns the nodes that are up and say that they are replicas of master.
func (l *Lab) FindReplicas(ctx context.Context, master *Node) ([]*Node, error) {
	v, err := l.clusterView(ctx)
	if err != nil {
		return nil, err
	}
	var found []*Node
	for _, n := range v.Nodes {
		if n.State == StateUp && n.Role == Replica && n.MasterID == master.ID() {
			found = append(found, l.Node(n.ID))
		}
	}
	return found, nil
}

// findByKeyOrSlot returns the master of the slot that a name like "key:user:7" or "slot:866" stands for; nil for any other name.
func (l *Lab) findByKeyOrSlot(ctx context.Context, name string) (*Node, error) {
	if key, ok := strings.CutPrefix(name, "key:"); ok {
		return l.FindOwner(ctx, SlotOf(key))
	}
	if text, ok := strings.CutPrefix(name, "slot:"); ok {
		slot, err := strconv.Atoi(text)
		if err != nil || slot < 0 || slot >= view.SlotCount {
			return nil, say.Errorf("%s is not a slot: use 0 to %d", "%s 不是槽的编号：请使用 0 到 %d", text, view.SlotCount-1)
		}
		return l.FindOwner(ctx, slot)
	}
	return nil, nil
}
