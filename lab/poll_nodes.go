package lab

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/view"
)

// pollAllNodes asks all running nodes and waits for their answers, at most for the given time. It waits for nodes that were silent before only
// if waitForSilent is set.
func (l *Lab) pollAllNodes(ctx context.Context, limit time.Duration, waitForSilent bool) {
	l.poller.Poll(ctx, lists.Map(l.Nodes(), func(n *Node) poll.Node { return partNode{n} }), limit, waitForSilent)
}

// NameMembers replaces the cluster's IDs of nodes by the lab's and puts the members in the lab's order. It also remembers what the node
// says about itself.
func (n partNode) NameMembers(v *view.ClusterView) {
	if me := v.Me(); me != nil {
		v.MyID = me.ID
		n.setClusterID(me.ID)
	}
	names := n.lab.idsByClusterID()
	if slices.ContainsFunc(v.Members, func(m view.Member) bool { return names[m.ID] == "" || len(m.Why) > 0 }) { // otherwise no address is looked up
		maps.Copy(names, n.lab.addresses.NodeIDs())
	}
	v.NameNodes(names, n.lab.nodeIDs())
	if me := v.Me(); me != nil {
		n.setSelfMember(*me)
	}
}

func (l *Lab) nodeView(n *Node, byAddr map[string]string) NodeView {
	v := NodeView{
		ID: n.spec.ID, Addr: n.Addr(), Host: n.spec.Host, PID: n.PID(), State: n.State(),
		Role: n.spec.Role(), MasterID: n.spec.Follows, LastIOSeconds: -1, ClusterMode: n.spec.Cluster, FormerAddrs: view.AddrList(strings.Join(l.addresses.GivenUpBy(n.ID()), " ")),
		DNS:     l.names.Fault(n.spec.ID),
		DataSet: n.DataSet(), PoweredOff: n.IsPoweredOff(),
	}
	if n.spec.Uses(backend.NamesSetting) {
		v.HostName = n.HostName()
	}
	last := l.poller.Last(partNode{n})
	v.Sentinel, v.Cluster, v.Silent = last.Sentinel, last.Cluster, last.IsSilent && v.State == StateUp
	if v.Silent {
		v.Refusal = last.Refusal
	}
	if last.Err != nil {
		v.Error = last.Err.Error()
	}
	if n.spec.Sentinel {
		v.RunID = last.Info["run_id"]
	} else if last.Info != nil {
		v.ReadInfo(last.Info, byAddr)
	}
	if me := v.Cluster.Me(); me != nil && me.Role == Replica && v.Role == Master {
		v.Role, v.MasterID, v.LinkStatus = Replica, me.MasterID, "down" // it has not begun to follow yet
	}
	return v
}
