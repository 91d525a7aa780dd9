package expect

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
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
func Member(ctx context.Context, r *kit.Run, observer, about string) (*lab.Member, error) {
	for _, n := range r.View(ctx).Nodes {
		if n.ID != observer {
			continue
		}
		if m := n.Cluster.Member(about); m != nil {
			return m, nil
		}
		return nil, r.Errorf("%s does not know %s", "%s 不认识 %s", observer, about)
	}
	return nil, r.Errorf("there is no node %s", "没有节点 %s", observer)
}

// Considers expects a node to see another in this state: lab.HealthPFail is "fail?" in CLUSTER NODES.
func Considers(observer, about string, want lab.Health) kit.Check {
	return That(fmt.Sprintf("%s considers %s %s", observer, about, want),
		fmt.Sprintf("%s 认为 %s 的状态是 %s", observer, about, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := Member(ctx, r, observer, about)
			if err != nil {
				return "", err
			}
			return strings.Join(m.Flags, ","), ErrorIf(r, m.Health != want, "not %s", "不是 %s", want)
		}).In(GossipWithin)
}

// HasSlot expects every node that answers to name this node as the master of a slot.
func HasSlot(node string, slot int) kit.Check {
	return That(fmt.Sprintf("every node that answers has %s as the master of slot %d", node, slot),
		fmt.Sprintf("每个在线节点都认为槽 %d 属于 %s", slot, node),
		func(ctx context.Context, r *kit.Run) (string, error) {
			all := r.View(ctx).SlotMap()
			i := slices.IndexFunc(all, func(o lab.Owned) bool { return o.First <= slot && slot <= o.Last })
			if i < 0 {
				return "", r.Errorf("no node answers", "没有节点响应")
			}
			o := all[i]
			seen := r.Say("%d of %d nodes say %s", "%[2]d 个节点中有 %[1]d 个认为是 %[3]s", o.Agree, o.Of, o.Node)
			return seen, ErrorIf(r, o.Node != node || o.Agree != o.Of, "not all say %s", "不是都认为是 %s", node)
		}).In(GossipWithin)
}

// Knows expects a node of a cluster to have completed the handshake with another.
func Knows(node, other string) kit.Check {
	return Considers(node, other, lab.HealthOK).Named(node+" knows "+other, node+" 认识 "+other)
}

// EachNode expects a check to hold for every node of the lab. Learners see one line instead of one per node.
func EachNode(check func(node string) kit.Check) kit.Check {
	c := check("each node")
	c.Name.Zh = strings.Replace(check("每个节点").Name.Zh, "每个节点 ", "每个节点", 1) // only names of nodes need the space
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		nodes := r.Lab.Nodes()
		for _, n := range nodes {
			if seen, err := check(n.ID()).Probe(ctx, r); err != nil {
				return r.Say("%s: %s", "%s：%s", n.ID(), seen), err
			}
		}
		return r.Say("%d of %[1]d", "%d 个节点全部符合", len(nodes)), nil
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
			v, err := r.Ask(ctx, node, args...)
			if want := fmt.Sprintf("MOVED %d %s", lab.SlotOf(args[1]), to.Addr()); err == nil && v.Text != want {
				err = r.Errorf("not %s", "不是 %s", want)
			}
			return v.String(), err
		})
}
