package fleet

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

// Poll asks all running nodes and waits for their answers, at most for the given time. It waits for nodes that were silent before only
// if waitForSilent is set.
func (fl *Fleet) Poll(ctx context.Context, limit time.Duration, waitForSilent bool) {
	fl.poller.Poll(ctx, lists.Map(fl.Nodes(), func(n *Node) poll.Node { return n }), limit, waitForSilent)
}

// NameMembers replaces the cluster's IDs of nodes by the lab's and puts the members in the lab's order. It also remembers what the node
// says about itself.
func (n *Node) NameMembers(v *view.ClusterView) {
	if me := v.Me(); me != nil {
		v.MyID = me.ID
		n.SetClusterID(me.ID)
	}
	names := n.fleet.IDsByClusterID()
	if slices.ContainsFunc(v.Members, func(m view.Member) bool { return names[m.ID] == "" || len(m.Why) > 0 }) { // otherwise no address is looked up
		maps.Copy(names, n.fleet.Addresses.NodeIDs())
	}
	v.NameNodes(names, n.fleet.IDs())
	if me := v.Me(); me != nil {
		n.setSelfMember(*me)
	}
}

// NodeView returns the picture of one node from its last answer.
func (fl *Fleet) NodeView(n *Node, byAddr map[string]string) view.NodeView {
	v := view.NodeView{
		ID: n.spec.ID, Addr: n.Addr(), Host: n.spec.Host, PID: n.PID(), State: n.State(),
		Role: n.spec.Role(), MasterID: n.spec.Follows, LastIOSeconds: -1, ClusterMode: n.spec.Cluster, FormerAddrs: view.AddrList(strings.Join(fl.Addresses.GivenUpBy(n.ID()), " ")),
		DNS:     fl.Names.Fault(n.spec.ID),
		DataSet: n.DataSet(), PoweredOff: n.IsPoweredOff(),
	}
	if n.spec.Uses(backend.NamesSetting) {
		v.HostName = n.HostName()
	}
	last := fl.poller.Last(n)
	v.Sentinel, v.Cluster, v.Silent = last.Sentinel, last.Cluster, last.IsSilent && v.State == view.StateUp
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
	if me := v.Cluster.Me(); me != nil && me.Role == view.Replica && v.Role == view.Master {
		v.Role, v.MasterID, v.LinkStatus = view.Replica, me.MasterID, "down" // it has not begun to follow yet
	}
	return v
}

// Transcripts returns the transcripts of the nodes that are up, by ID. A node that is too slow may have none. The lab
// asks as it does for [Fleet.View], so no fault affects it. Only one goroutine may call it at a time.
func (fl *Fleet) Transcripts(ctx context.Context) map[string]poll.Transcript {
	byID := map[string]poll.Transcript{}
	nodes := lists.Map(fl.Nodes(), func(n *Node) poll.Node { return n })
	for n, t := range fl.poller.Transcribe(ctx, nodes) {
		byID[n.Spec().ID] = t
	}
	return byID
}

// LastAnswer returns what the node said when the lab last asked.
func (n *Node) LastAnswer() poll.Answer { return n.fleet.poller.Last(n) }
