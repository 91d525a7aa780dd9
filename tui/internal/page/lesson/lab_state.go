package lesson

import (
	"regexp"
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/tui/internal/draw/flow"
	"redislab/tui/internal/draw/topo"
)

// labState is what the page has seen of the lab. All parts read the same one, so that all parts show the same moment.
type labState struct {
	topologySpec lab.Topology // the lesson's topology
	view         view.View
	title        playgroundTitle
	timeline     timeline
	headlines    headlines
	startTime    time.Time // the time of the first event on the lab's clock; the timeline counts from there
	traffic      flow.TrafficHistory
	picture      topo.Stage // remembers the shards' places and colours
}

func (s *labState) reset(topology lab.Topology) {
	*s = labState{topologySpec: topology}
	s.picture.AddView(topology.View()) // the plan decides the places and colours
}

// addView takes a view with its events, unless a later view has overtaken it. It returns how many old events it dropped.
func (s *labState) addView(v view.View, events []view.Event) (dropped int) {
	if v.Seq > 0 && (v.Seq < s.view.Seq || v.At.Before(s.view.At)) {
		return 0
	}
	s.view = keepLastKnown(v, s.view).WithoutOldAnswers().WithoutFalseCountdowns()
	dropped = s.addEvents(events)
	s.traffic.Add(s.view)
	s.picture.AddView(s.view)
	return dropped
}

// at returns a copy of the state as it was in a frame of an election.
func (s *labState) at(f replayFrame) *labState {
	then := *s
	then.view, then.headlines = f.view, s.headlines.upTo(f.lastEventSeq)
	if i := slices.IndexFunc(s.timeline.events, func(e view.Event) bool { return e.Seq > f.lastEventSeq }); i >= 0 {
		then.timeline.events = s.timeline.events[:i]
	}
	return &then
}

func (s *labState) isResharding() bool { return s.picture.IsResharding(s.view) }

// addEvents adds events to the timeline, and returns how many old ones it dropped.
func (s *labState) addEvents(events []view.Event) int {
	for _, e := range events {
		if !s.timeline.add(e) {
			continue
		}
		s.headlines = s.headlines.with(e, s.view)
		if s.picture.AddEvent(e); s.startTime.IsZero() {
			s.startTime = e.At
		}
	}
	return s.timeline.trim()
}

// keepLastKnown returns the view with the last known state of ended nodes. The lab only knows their planned role. But a
// promoted replica that died was a master, and events and other sentinels still refer to a dead sentinel by its run ID.
// A node whose files the lab has reset has no past.
func keepLastKnown(v, before view.View) view.View {
	for i := range v.Nodes {
		n := &v.Nodes[i]
		if old := before.Node(n.ID); n.Ended() && !n.Unstarted && old.ID != "" {
			n.Role, n.MasterID, n.MasterAddr = old.Role, old.MasterID, old.MasterAddr
			n.Offset, n.ReplID, n.Backlog = old.Offset, old.ReplID, old.Backlog
			if n.Sentinel == nil {
				n.Sentinel = old.Sentinel
			}
		}
	}
	return v
}

// hasSentinels reports whether the lesson has sentinels.
func (s *labState) hasSentinels() bool {
	return slices.ContainsFunc(s.topologySpec.Nodes, func(n backend.NodeSpec) bool { return n.Sentinel })
}

// inCluster reports whether the lesson has a cluster.
func (s *labState) inCluster() bool {
	return slices.ContainsFunc(s.topologySpec.Nodes, func(n backend.NodeSpec) bool { return n.Cluster })
}

// hasAutoFailover reports whether sentinels or the cluster replace a failed master.
func (s *labState) hasAutoFailover() bool { return s.hasSentinels() || s.inCluster() }

// hasReplicas reports whether any node of the lesson is a replica.
func (s *labState) hasReplicas() bool {
	follows := func(n backend.NodeSpec) bool { return n.Follows != "" }
	return slices.ContainsFunc(s.topologySpec.Nodes, follows) || slices.ContainsFunc(s.view.Nodes, func(n view.NodeView) bool { return n.MasterID != "" })
}

// hasDisconnectedReplica reports whether a replica has no link to its master although the master is up.
func (s *labState) hasDisconnectedReplica() bool {
	return slices.ContainsFunc(s.view.Nodes, func(n view.NodeView) bool {
		return n.Role == view.Replica && n.State == view.StateUp && n.LinkStatus == "down" && s.view.Node(n.MasterID).State == view.StateUp
	})
}

// usesSetting reports whether any node has a deployment setting.
func (s *labState) usesSetting(name string) bool {
	return slices.ContainsFunc(s.topologySpec.Nodes, func(n backend.NodeSpec) bool { return n.Uses(name) })
}

func (s *labState) isSentinel(id string) bool {
	return s.view.Node(id).Role == view.SentinelRole
}

func (s *labState) zoneNames() (names []string) {
	for _, p := range topo.Places(s.view) {
		if p.IsZone {
			names = append(names, p.Name)
		}
	}
	return names
}

// masterFailing reports whether a master is lost or suspected.
func (s *labState) masterFailing() bool { return len(s.view.Suspects()) > 0 }

// failovers returns the failovers in the events, of all watched masters and of the cluster, in order of time.
func (s *labState) failovers() []view.Failover {
	events := s.timeline.events
	if len(s.timeline.oldFailoverEvents) > 0 {
		events = slices.Concat(s.timeline.oldFailoverEvents, events)
	}
	all := view.Elections(events)
	for _, k := range s.view.Watched() {
		all = append(all, view.Failovers(events, k.Name)...)
	}
	slices.SortStableFunc(all, func(a, b view.Failover) int { return failoverStart(a).Compare(failoverStart(b)) })
	return all
}

func failoverStart(f view.Failover) time.Time {
	if len(f.Stages) == 0 {
		return time.Time{}
	}
	return f.Stages[0].At
}

// failoverCount returns how many failovers took place. One that is under way or came to nothing is listed, but does not count.
func (s *labState) failoverCount() int {
	return len(slices.DeleteFunc(s.failovers(), func(f view.Failover) bool { return !f.Replaced() }))
}

// runIDPattern matches a run ID, which Redis gives itself. Nobody can tell two of them apart.
var runIDPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)

// replaceRunIDs replaces the run IDs of sentinels with their names, and shortens unknown ones.
func (s *labState) replaceRunIDs(payload string) string {
	return runIDPattern.ReplaceAllString(s.view.WithNames(payload), "$1…")
}
