package watch

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"redislab/lab/collect"
	"redislab/lab/view"
)

// group is nodes that name each other, or all nodes of a kind that name nobody.
type group struct {
	id    int
	kind  Kind
	nodes []*node

	view      view.View
	signature string
	changedAt time.Time
	failovers []view.Failover
	eventSeq  uint64 // of the last event that failovers reflects

	outages    outages
	wipes      []*wipe
	awaitsWipe bool // a restart looks like one, and has no verdict yet
	judgement
	progress
}

// isPool reports whether the nodes of such a group have nothing to do with each other.
func (k Kind) isPool() bool { return k == Singles || k == Unjoined }

// regroup finds the groups. Each keeps the identity of the group that one of its nodes was in, and with it its milestones.
func (w *Watcher) regroup(now time.Time) {
	var groups []*group
	pools := map[Kind][]*node{}
	add := func(kind Kind, nodes []*node) {
		i := slices.IndexFunc(w.groups, func(g *group) bool {
			isAlike := g.kind == kind || !g.kind.isPool() && !kind.isPool() && (g.kind == Cluster) == (kind == Cluster)
			return isAlike && !slices.Contains(groups, g) && g.sharesNodeWith(nodes)
		})
		g := &group{id: w.lastGroupID + 1}
		if i >= 0 {
			g = w.groups[i]
		}
		w.lastGroupID, g.kind, g.nodes = max(w.lastGroupID, g.id), kind, nodes
		groups = append(groups, g)
	}
	for _, nodes := range withNeighbours(components(w.nodes.all)) {
		if kind := kindOf(nodes); kind.isPool() {
			pools[kind] = append(pools[kind], nodes...)
		} else {
			add(kind, nodes)
		}
	}
	for _, kind := range []Kind{Singles, Unjoined} {
		if slices.SortFunc(pools[kind], byAddr); len(pools[kind]) > 0 {
			add(kind, pools[kind])
		}
	}
	slices.SortFunc(groups, func(x, y *group) int { return x.id - y.id })
	for _, g := range w.groups {
		if !slices.Contains(groups, g) {
			w.ledger.handOver(g, groups, now)
		}
	}
	w.groups = groups
}

func byAddr(x, y *node) int { return compareAddrs(x.addr, y.addr) }

// withNeighbours adds a single server of the user's to a cluster on the next port that doesn't work yet. It may be meant for that
// cluster, and lack cluster-enabled.
func withNeighbours(components [][]*node) [][]*node {
	for i, single := range components {
		if len(single) != 1 || kindOf(single) != Singles || !single[0].answers() || single[0].process.PID == 0 {
			continue
		}
		isUnfinished := func(o *node) bool {
			return o.answers() && o.self.Cluster != nil && o.self.Cluster.Owner(view.SlotCount-1) == nil && areAdjacent(single[0].addr, o.addr)
		}
		if j := slices.IndexFunc(components, func(c []*node) bool { return slices.ContainsFunc(c, isUnfinished) }); j >= 0 {
			components[i], components[j] = nil, append(components[j], single[0])
			slices.SortFunc(components[j], byAddr)
		}
	}
	return slices.DeleteFunc(components, func(c []*node) bool { return c == nil })
}

func areAdjacent(x, y string) bool {
	a, _ := netip.ParseAddrPort(x) // a host name has no neighbours
	b, _ := netip.ParseAddrPort(y)
	return a.Addr() == b.Addr() && (a.Port() == b.Port()+1 || b.Port() == a.Port()+1)
}

// components returns the shown nodes that are tied to each other, directly or through an address that isn't asked.
func components(all []*node) (components [][]*node) {
	parents := map[string]string{}
	rootOf := func(addr string) string {
		for parents[addr] != "" {
			addr = parents[addr]
		}
		return addr
	}
	tie := func(x, y string) {
		if x, y = rootOf(x), rootOf(y); x != y {
			parents[y] = x
		}
	}
	shown := slices.DeleteFunc(slices.Clone(all), func(n *node) bool { return !n.isShown() })
	for _, n := range shown {
		for _, o := range n.ties() {
			// The port may have gone to the next chapter's node. That matters only if a sentinel still monitors it.
			isMonitored := n.answers() && n.self.Role == view.SentinelRole
			if o.reply == nil || o.self.ClusterMode == n.self.ClusterMode || isMonitored {
				tie(n.addr, o.addr)
			}
		}
		for _, o := range shown {
			if n.process.PID != 0 && n.watchesSameName(o) && areAdjacent(n.addr, o.addr) { // even if they name different masters
				tie(n.addr, o.addr)
			}
		}
		for _, m := range n.unasked {
			tie(n.addr, "unasked "+m.Addr)
		}
	}
	index := map[string]int{}
	for _, n := range shown {
		root := rootOf(n.addr)
		if _, ok := index[root]; !ok {
			index[root], components = len(components), append(components, nil)
		}
		components[index[root]] = append(components[index[root]], n)
	}
	return components
}

func (n *node) watchesSameName(o *node) bool {
	s := n.self.Sentinel
	return s != nil && slices.ContainsFunc(s.Masters, func(w view.WatchView) bool { return o.self.Sentinel.Master(w.Name) != nil })
}

// ties returns the nodes that a node names, and the dead master whose place it took.
func (n *node) ties() []*node {
	if p := n.promotion; p != nil && !p.downAt.IsZero() && n.self.Role == view.Master && !n.self.ClusterMode {
		return append(slices.Clip(n.peers), p.old)
	}
	return n.peers
}

func kindOf(nodes []*node) Kind {
	has := func(f func(view.NodeView) bool) bool {
		return slices.ContainsFunc(nodes, func(n *node) bool { return f(n.self) })
	}
	switch {
	case has(func(v view.NodeView) bool { return v.Cluster != nil && (len(v.Cluster.Members) > 1 || v.Cluster.OK) }):
		return Cluster
	case has(func(v view.NodeView) bool { return v.ClusterMode }):
		return Unjoined
	case has(func(v view.NodeView) bool { return v.Role == view.SentinelRole }):
		return Sentinels
	case len(nodes) > 1 || has(func(v view.NodeView) bool { return v.Role == view.Replica || v.Replicas > 0 }):
		return Replication
	}
	return Singles
}

// update makes the group's view and its failovers.
func (g *group) update(now time.Time, events *eventLog) {
	g.view = view.View{At: now}
	var signature strings.Builder
	for _, n := range g.nodes {
		v := n.view()
		v.SyncInProgress = n.isSyncing()
		g.view.Nodes = append(g.view.Nodes, v)
		signature.WriteString(n.addr + n.signature)
	}
	if signature.String() != g.signature {
		g.signature, g.changedAt = signature.String(), now
	}
	own := events.of(g.nodes, now.Add(-10*time.Second))
	g.view.Derive(own)
	if g.eventSeq != events.lastSeq {
		g.failovers, g.eventSeq = failoversOf(g.view, events.of(g.nodes, g.sentinelsRunSince())), events.lastSeq
	}
}

// sentinelsRunSince returns when the oldest running sentinel started, or zero. Any earlier failover has ended with the
// processes that led it.
func (g *group) sentinelsRunSince() (since time.Time) {
	for _, n := range g.answering(view.SentinelRole) {
		if since.IsZero() || n.startedAt.Before(since) {
			since = n.startedAt
		}
	}
	return since
}

// isSyncing reports whether a replica is in a full sync. Its master knows better than the replica, which says no while the master waits
// for other replicas, and says yes for a moment each time that its SYNC is refused.
func (n *node) isSyncing() bool {
	if !n.answers() || n.self.LinkStatus != "down" || n.followed == nil || !n.followed.answers() || n.self.SyncedBytes > 0 {
		return n.self.SyncInProgress
	}
	for i := range n.followed.self.Replicas {
		if strings.Contains(n.followed.reply.Info[fmt.Sprint("slave", i)], ",port="+portOf(n.addr)+",") {
			return true
		}
	}
	return false
}

func (g *group) snapshot(now time.Time) Group {
	s := Group{ID: g.id, Kind: g.kind, View: g.view, Failovers: g.failovers, ChangedAt: g.changedAt, result: g.evidence(now)}
	for _, n := range g.nodes {
		shown := Node{Addr: n.addr, Log: n.log, HasLog: n.hasLog, NeedsLogin: collect.NeedsLogin(n.err)}
		if n.reply != nil {
			shown.Settings = n.reply.Settings
		}
		if n.answers() {
			shown.Info = n.reply.InfoText
		}
		s.Nodes = append(s.Nodes, shown)
	}
	s.Problems, s.IsJudged = g.problems(now)
	s.Milestones, s.Next = g.milestones()
	s.mayBeWiped = g.mayBeWiped()
	return s
}
