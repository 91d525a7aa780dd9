package lab

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/lab/netfault"
	"redislab/lab/say"
)

// MasterOf returns the node that is now the master of a key's slot. The test t fails at once when there is none.
//
//	l.MasterOf(t, "user:7").Kill()
func (l *Lab) MasterOf(t testing.TB, key string) *Node {
	t.Helper()
	n, err := l.FindOwner(t.Context(), SlotOf(key))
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
	v, err := l.freshCluster(ctx)
	if err != nil {
		return nil, err
	}
	return l.ownerIn(v, slot)
}

func (l *Lab) ownerIn(v View, slot int) (*Node, error) {
	for _, o := range v.SlotMap() {
		if slot < o.First || slot > o.Last {
			continue
		}
		n := l.Node(o.Node)
		switch {
		case o.Node == "":
			return nil, say.Errorf("slot %d has no master now", "槽 %d 现在没有主节点", slot)
		case n == nil:
			return nil, say.Errorf("slot %d is %s's, which is none of the lab's nodes", "槽 %d 属于 %s，但它不是实验环境的节点", slot, o.Node)
		case n.State() != StateUp:
			return nil, say.Errorf("slot %d is still %s's, which is %s", "槽 %d 仍属于 %s，但它%s", slot, o.Node, n.State())
		}
		return n, nil
	}
	return nil, say.Errorf("no node answers, so the master of slot %d is unknown", "没有节点响应，无法得知槽 %d 的主节点", slot)
}

// FindReplicas returns the nodes that are up and say that they are replicas of master.
func (l *Lab) FindReplicas(ctx context.Context, master *Node) ([]*Node, error) {
	v, err := l.freshCluster(ctx)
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

// freshCluster returns a View of the cluster in which no answer is older than the call.
func (l *Lab) freshCluster(ctx context.Context) (View, error) {
	if !l.Topology().isCluster() {
		return View{}, errNoCluster
	}
	var v View
	for range freshAttempts {
		l.refresh(ctx, readyPatience, true) // an answer under way may be older than this call
		l.refresh(ctx, readyPatience, true)
		if v = l.picture(); len(living(v)) > 0 {
			break
		}
	}
	return v, ctx.Err()
}

// freshAttempts is how often fresh asks when no node answers in time, which can happen on a busy machine.
const freshAttempts = 4

// WaitMasterOf waits until a key has another master than before and every living node knows it, so that each sends clients there. It doesn't
// wait for nodes that faults keep from hearing others. Its error says why no replica is elected. If ctx has no deadline, it gives up after
// eight minutes at most.
//
// A go-redis client that is already in use may ask the old master for up to a minute more, and these commands fail. It reloads its slot map
// when a node redirects it, when you call its ReloadState, or after its ClusterStateReloadInterval.
func (l *Lab) WaitMasterOf(ctx context.Context, key string, before *Node) (*Node, error) {
	if !l.Topology().isCluster() {
		return nil, errNoCluster
	}
	var now *Node
	err := l.wait(ctx, say.Textf("no new master of %q", "%q 还没有新的主节点", key), func() []say.Text {
		l.refresh(l.life, readyPatience, true)
		v := l.picture()
		n, err := l.ownerIn(v, SlotOf(key))
		switch {
		case err != nil:
			return []say.Text{say.Textf("%s%s", "%s%s", err, whyText(v, before.ID()))}
		case n == before:
			return []say.Text{say.Textf("%s is still master%s", "%s 仍是主节点%s", n.ID(), whyText(v, n.ID()))}
		}
		for _, o := range v.Nodes {
			if o.ID == n.ID() && (o.Role != Master || o.Cluster == nil || !o.Cluster.OK) {
				return []say.Text{say.Textf("%s does not serve its slots yet", "%s 还没有开始服务它的槽", n.ID())}
			}
		}
		now = n
		return l.unaware(v, SlotOf(key), n)
	})
	return now, err
}

// unaware lists the living nodes that don't know yet that n has a slot, or don't serve clients yet. It leaves out those that a fault cuts off
// from others.
func (l *Lab) unaware(v View, slot int, n *Node) (list []say.Text) {
	nodes, faults := living(v), l.Faults()
	for _, o := range nodes {
		isCut := slices.ContainsFunc(faults, func(f Fault) bool {
			return f.Kind == netfault.Cut && slices.ContainsFunc(nodes, func(x NodeView) bool { return f.Touches(o.ID, x.ID, BusLink) || f.Touches(x.ID, o.ID, BusLink) })
		})
		if !isCut && (name(o.Cluster.Owner(slot)) != n.ID() || !o.Cluster.OK) {
			list = append(list, say.Textf("%s does not know yet that %s is the master", "%s 还不知道 %s 是主节点", o.ID, n.ID()))
		}
	}
	return list
}

// byPlace returns the master of the slot that a name like "key:user:7" or "slot:866" stands for; nil for any other name.
func (l *Lab) byPlace(ctx context.Context, name string) (*Node, error) {
	if key, ok := strings.CutPrefix(name, "key:"); ok {
		return l.FindOwner(ctx, SlotOf(key))
	}
	if text, ok := strings.CutPrefix(name, "slot:"); ok {
		slot, err := strconv.Atoi(text)
		if err != nil || slot < 0 || slot >= SlotCount {
			return nil, say.Errorf("%s is no slot", "%s 不是槽的编号", text)
		}
		return l.FindOwner(ctx, slot)
	}
	return nil, nil
}
