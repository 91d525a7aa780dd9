package inproc

import (
	"net"
	"slices"
	"strconv"

	"redislab/lab/view"
	"redislab/node/machine/cluster"
	"redislab/node/machine/sentinel"
)

// SentinelView implements backend.SentinelInstance.
func (i *instance) SentinelView() (view.SentinelView, bool) {
	v, ok := i.node.SentinelView()
	if !ok {
		return view.SentinelView{}, false
	}
	out := view.SentinelView{MyID: v.MyID, Epoch: v.CurrentEpoch, Tilt: v.Tilt}
	for j := range v.Masters {
		out.Masters = append(out.Masters, toWatchView(&v.Masters[j]))
	}
	return out, true
}

func toWatchView(m *sentinel.MasterView) view.WatchView {
	w := view.WatchView{
		Name: m.Name, Addr: joinHostPort(m.Current.IP, m.Current.Port), Flags: m.Flags, SDown: m.SDown, ODown: m.ODown,
		DownAfter: m.DownAfter, Timeout: m.Settings.FailoverTimeout, ConfigEpoch: m.ConfigEpoch, Quorum: m.Settings.Quorum,
		Voters: m.Voters, Majority: m.Majority, Usable: m.Usable, Agree: m.Agree, VotedFor: m.VotedFor, VotedEpoch: m.VotedEpoch,
		Votes: m.Failover.Votes, Cooldown: m.Failover.Cooldown, Why: m.Why,
	}
	if m.Failover.State != sentinel.NoFailover {
		w.Failover, w.Promoted = m.Failover.State.String(), m.Failover.Promoted
	}
	for i := range m.Replicas {
		r := &m.Replicas[i]
		s := toSeenNode(&r.InstanceView)
		s.Priority, s.Offset, s.WhyNot = r.Priority, int64(r.Offset), r.WhyNot
		w.Replicas = append(w.Replicas, s)
	}
	for i := range m.Sentinels {
		p := &m.Sentinels[i]
		s := toSeenNode(&p.InstanceView)
		s.SaysDown, s.VotedFor, s.VotedEpoch = p.SaysDown, p.VotedFor, p.VotedEpoch
		w.Sentinels = append(w.Sentinels, s)
	}
	return w
}

func toSeenNode(v *sentinel.InstanceView) view.SeenNode {
	return view.SeenNode{Name: v.Name, Addr: joinHostPort(v.Addr.IP, v.Addr.Port), Flags: v.Flags, SDown: v.SDown}
}

func joinHostPort(ip string, port int) string { return net.JoinHostPort(ip, strconv.Itoa(port)) }

// ClusterView implements backend.ClusterInstance.
func (i *instance) ClusterView() (view.ClusterView, bool) {
	var members []view.Member
	v, ok := i.node.VisitClusterView(func(n *cluster.NodeView, count int) {
		members = append(slices.Grow(members, count-len(members)), view.Member{
			ID: n.ID, Addr: joinHostPort(n.IP, n.Port), Flags: n.Flags, MasterID: n.Master, Epoch: n.ConfigEpoch, Linked: n.Connected,
			Slots: n.Slots.Ranges(), Reports: n.Reports, Why: n.Why, HostName: n.Hostname,
		})
	})
	if !ok {
		return view.ClusterView{}, false
	}
	out := view.ClusterView{OK: v.Up, Epoch: v.CurrentEpoch, Voted: v.VotedEpoch, Members: members}
	for _, o := range v.Open {
		open := view.OpenSlot{Slot: o.Slot, From: v.ID, To: o.Node}
		if o.Importing {
			open.From, open.To = o.Node, v.ID
		}
		out.Open = append(out.Open, open)
	}
	return out, true
}
