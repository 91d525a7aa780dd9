package expect

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// GossipWithin is how long the nodes of a cluster may take to hear about a change. Each packet mentions a few random nodes. Most
// news reaches all nodes in a few seconds, but once in fifty to a hundred times real Redis needs more than eight.
const GossipWithin = 30 * time.Second

// ClusterField reads one field of CLUSTER INFO.
func ClusterField(ctx context.Context, r *kit.Run, node, field string) (string, error) {
	text, err := Ask(ctx, r, node, "CLUSTER", "INFO")
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(text) {
		if v, ok := strings.CutPrefix(strings.TrimSpace(line), field+":"); ok {
			r.Cite(ctx, field+":"+v, "")
			return v, nil
		}
	}
	return "", r.Errorf("%s: CLUSTER INFO has no field %s", "%s：CLUSTER INFO 中没有字段 %s", node, field)
}

// ClusterInfo expects a field of CLUSTER INFO to have a value.
func ClusterInfo(node, field, want string) kit.Check {
	return That(fmt.Sprintf("CLUSTER INFO on %s says %s:%s", node, field, want),
		fmt.Sprintf("%s 的 CLUSTER INFO 显示 %s:%s", node, field, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := ClusterField(ctx, r, node, field)
			if err == nil && v != want {
				err = r.Errorf("not %s", "不是 %s", want)
			}
			return field + ":" + v, err
		}).In(GossipWithin)
}

// Member returns what one node says about another in CLUSTER NODES.
func Member(ctx context.Context, r *kit.Run, observer, about string) (*view.Member, error) {
	n, err := r.Node(observer)
	if err != nil {
		return nil, err
	}
	v, err := clusterNodes(ctx, r, n)
	if err != nil {
		return nil, err
	}
	if m := v.Member(about); m != nil {
		CiteMember(ctx, r, n.ID(), m)
		return m, nil
	}
	return nil, r.Errorf("%s does not know %s", "%s 不认识 %s", observer, about)
}

// clusterNodes returns a node's reply to CLUSTER NODES. If no client can reach the node, it returns what the node last told the lab.
func clusterNodes(ctx context.Context, r *kit.Run, n *lab.Node) (*view.ClusterView, error) {
	if !isReachable(r, n) {
		return r.View(ctx).Node(n.ID()).Cluster, nil
	}
	text, err := Ask(ctx, r, n.ID(), "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	names, order := map[string]string{}, []string(nil)
	for _, n := range r.Lab.Nodes() {
		names[n.Addr()], order = n.ID(), append(order, n.ID())
		if id := n.ClusterID(); id != "" && names[id] == "" { // a node that was started on another's file has the same ID
			names[id] = n.ID()
		}
	}
	v := view.ParseCluster("", text)
	v.NameNodes(names, order)
	return v, nil
}

// ClusterNodes asks every running node of the cluster for CLUSTER NODES. The View has only these nodes, with their roles and their members.
func ClusterNodes(ctx context.Context, r *kit.Run) (all view.View, err error) {
	for _, n := range r.Lab.Nodes() {
		if n.State() != view.StateUp || n.Spec().Sentinel {
			continue
		}
		v, err := clusterNodes(ctx, r, n)
		if err != nil && !redis.HasErrorPrefix(err, "This instance has cluster support disabled") {
			return view.View{}, err
		}
		if me := v.Me(); me != nil {
			all.Nodes = append(all.Nodes, view.NodeView{ID: n.ID(), Addr: n.Addr(), State: view.StateUp, Role: me.Role, MasterID: me.MasterID, Cluster: v})
		}
	}
	return all, nil
}

// SlotOwner returns the master of a slot according to most of the running nodes, and how many of them say so.
func SlotOwner(ctx context.Context, r *kit.Run, slot int) (view.Owned, error) {
	v, err := ClusterNodes(ctx, r)
	if err != nil {
		return view.Owned{}, err
	}
	for _, o := range v.SlotMap() {
		if o.First <= slot && slot <= o.Last {
			return o, nil
		}
	}
	return view.Owned{}, r.Errorf("no node answers", "没有节点响应")
}

// Considers expects a node to see another in this state: view.HealthPFail is "fail?" in CLUSTER NODES.
func Considers(observer, about string, want view.Health) kit.Check {
	return That(fmt.Sprintf("%s considers %s %s", observer, about, want),
		fmt.Sprintf("%s 认为 %s 的状态是 %s", observer, about, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := Member(ctx, r, observer, about)
			if err != nil {
				return "", err
			}
			return m.Addr + " " + strings.Join(m.Flags, ","), ErrorIf(r, m.Health != want, "not %s", "不是 %s", want)
		}).In(GossipWithin)
}

// HasSlot expects every node that answers to name this node as the master of a slot.
func HasSlot(node string, slot int) kit.Check {
	return That(fmt.Sprintf("every node that answers has %s as the master of slot %d", node, slot),
		fmt.Sprintf("每个在线节点都认为槽 %d 属于 %s", slot, node),
		func(ctx context.Context, r *kit.Run) (string, error) {
			o, err := SlotOwner(ctx, r, slot)
			if err != nil {
				return "", err
			}
			seen := r.Say("%s has %s according to %d of %s", "%[4]s 个节点中有 %[3]d 个认为 %[1]s 负责 %[2]s",
				cmp.Or(o.Node, r.Say("nobody", "没有节点")), o.Slots, o.Agree, kit.Count(o.Of, "node", "nodes"))
			if o.Node != node || o.Agree != o.Of {
				return seen, r.Errorf("not all say %s", "不是都认为是 %s", node)
			}
			CiteSlotOwner(ctx, r, slot, node)
			return seen, nil
		}).In(GossipWithin)
}

// Knows expects a node of a cluster to have completed the handshake with another.
func Knows(node, other string) kit.Check {
	return Considers(node, other, view.HealthOK).Named(node+" knows "+other, node+" 认识 "+other)
}

// EachNode expects a check to hold for every node of the lab. Learners see one line instead of one per node.
func EachNode(check func(node string) kit.Check) kit.Check {
	c := check("each node")
	c.Name.Zh = strings.Replace(check("每个节点").Name.Zh, "每个节点 ", "每个节点", 1) // only names of nodes need the space
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		nodes, last := r.Lab.Nodes(), ""
		for _, n := range nodes {
			seen, err := check(n.ID()).Probe(ctx, r)
			last = r.Say("%s: %s", "%s：%s", n.ID(), seen)
			if err != nil {
				return last, err
			}
		}
		return r.Say("%d of %[1]d; %s", "%d 个节点全部符合；%s", len(nodes), last), nil
	}
	return c
}

// Moved expects a node to answer a command with MOVED, the key's slot and the address of owner. The command's second word is
// the key.
func Moved(node, owner string, args ...string) kit.Check {
	line := strings.Join(args, " ")
	return That(fmt.Sprintf("%s answers %q with MOVED and the address of %s", node, line, owner),
		fmt.Sprintf("%s 对 %q 返回 MOVED，并给出 %s 的地址", node, line, owner),
		func(ctx context.Context, r *kit.Run) (string, error) {
			to, err := r.Node(owner)
			if err != nil {
				return "", err
			}
			v, err := Send(ctx, r, node, args...)
			if want := fmt.Sprintf("MOVED %d %s", view.SlotOf(args[1]), to.Addr()); err == nil && v.Text != want {
				err = r.Errorf("not %s", "不是 %s", want)
			}
			return v.String(), err
		})
}
