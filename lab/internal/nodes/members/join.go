package members

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// UnservedError says that a slot's master is down.
type UnservedError struct{ error }

// Unwrap returns the error with the text.
func (e UnservedError) Unwrap() error { return e.error }

// Sponsor returns the master through which an empty node joins the cluster. As with redis-cli --cluster add-node, all
// slots must be served, and none may be open.
func Sponsor(v view.View, id string) (sponsor string, err error) {
	v.Nodes = lists.Filter(v.Nodes, func(o view.NodeView) bool { return o.ID != id })
	for _, o := range v.SlotMap() {
		if o.Node == "" || v.Node(o.Node).State != view.StateUp {
			return "", UnservedError{say.Errorf("fix the cluster first: slot %d has no master that lives",
				"请先修复集群：槽 %d 没有存活的主节点", o.First)}
		}
		sponsor = o.Node
	}
	if sponsor == "" {
		return "", say.Errorf("no other node answers", "没有其他节点响应")
	}
	if open := view.SlotsClosed(v); !open.OK {
		return "", say.Errorf("fix the cluster first: %s", "请先修复集群：%s", open.WithDetail())
	}
	return sponsor, nil
}

// Join is a node on its way into a cluster.
type Join struct {
	ID, Sponsor string
	Peers       []string // the members that it can reach, the sponsor among them
	Unreachable []string // the other members
}

// PlanJoin returns whom a node should meet: all that its sponsor knows, but for those that a fault keeps away.
func PlanJoin(v view.View, id, sponsor string) Join {
	j := Join{ID: id, Sponsor: sponsor}
	for _, o := range v.Nodes {
		switch {
		case o.ID == id || v.Node(sponsor).Cluster.Member(o.ID) == nil:
		case o.Answers() && !hasCutLink(v, id, o.ID):
			j.Peers = append(j.Peers, o.ID)
		default:
			j.Unreachable = append(j.Unreachable, o.ID)
		}
	}
	return j
}

// Strangers lists the pairs of the node and a peer that don't know each other yet. Except for the sponsor, a peer that
// has stopped answering doesn't count.
func (j Join) Strangers(v view.View) (missing []say.Text) {
	for _, peer := range lists.AppendNew(slices.Clone(j.Peers), j.Sponsor) {
		if peer != j.Sponsor && !v.Node(peer).Answers() {
			continue
		}
		for _, pair := range [][2]string{{j.ID, peer}, {peer, j.ID}} {
			m := v.Node(pair[0]).Cluster.Member(pair[1])
			if m == nil || m.Health == view.HealthHandshake {
				missing = append(missing, say.Textf("%s has not met %s", "%s 还不认识 %s", pair[0], pair[1]))
			}
		}
	}
	return missing
}

// Missing lists why the node can't take slots yet. Real Redis refuses keys until it considers the cluster healthy.
func (j Join) Missing(v view.View) []say.Text {
	missing := j.Strangers(v)
	if len(missing) == 0 && !v.Node(j.ID).Cluster.OK {
		missing = append(missing, say.Textf("%s still reports cluster_state:fail", "%s 仍报告 cluster_state:fail", j.ID))
	}
	return missing
}

// IsHopeless reports whether a fault keeps the node from its sponsor, so that waiting is useless.
func (j Join) IsHopeless(v view.View) bool {
	return hasCutLink(v, j.ID, j.Sponsor) || v.Node(j.ID).State != view.StateUp || v.Node(j.Sponsor).State != view.StateUp
}

// Notes returns what is left of the join, for the answer of add-node.
func (j Join) Notes(v view.View) (notes []say.Text) {
	if len(j.Unreachable) > 0 {
		notes = append(notes, say.Textf("%s can't reach %s now. They meet when the fault ends",
			"%s 现在连不上 %s，故障结束后它们才会互相认识", j.ID, strings.Join(j.Unreachable, ", ")))
	}
	if missing := j.Missing(v); len(missing) > 0 {
		notes = append(notes, say.Textf("%s can't take slots yet: %s", "%s 还不能接收槽：%s", j.ID, missing[0]))
	}
	return notes
}

// BanNote says that a node joins only after its ban.
func BanNote(id string, left time.Duration) say.Text {
	seconds := int((left + time.Second - 1) / time.Second)
	return say.Textf(
		"%s can't take slots yet: after CLUSTER FORGET, the other nodes ban it for 60 s, of which %d s are left",
		"%s 还不能接收槽：CLUSTER FORGET 之后，其他节点会屏蔽它 60 秒，还剩 %d 秒", id, seconds)
}

// PauseNote says that a node joins only when the lab's time goes on.
func PauseNote(id string) say.Text {
	return say.Textf("the clock is paused, so %s joins when it runs again", "时钟已暂停，恢复后 %s 才会加入", id)
}

// IsInCluster reports whether another node knows a node.
func IsInCluster(v view.View, id string) bool {
	return slices.ContainsFunc(v.Nodes, func(o view.NodeView) bool { return o.ID != id && o.Cluster.Member(id) != nil })
}
