package state

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// detectionTime is how long a cluster with the default cluster-node-timeout may take to mark a node as failed.
const detectionTime = 30 * time.Second

// failSpreadTime is how long it may take until a node that is marked as failed has taken the cluster down on all nodes.
const failSpreadTime = 200 * time.Millisecond

// findClusterFailovers lists the failures of a cluster's masters.
func (r *reducer) findClusterFailovers() {
	stories := view.Elections(r.clusterEvents())
	for i, lanes := range stories {
		if len(lanes.Stages) == 0 {
			continue
		}
		until := r.Timeline[len(r.Timeline)-1].At
		if next := slices.IndexFunc(stories[i+1:], func(o view.Failover) bool {
			return o.Master == lanes.Master && len(o.Stages) > 0
		}); next >= 0 {
			until = stories[i+1+next].Stages[0].At
		}
		r.judgeElection(lanes, until)
	}
	collected, isCollected := r.LastReplyTime(true)
	for _, s := range r.Sources {
		if len(s.Entries) == 0 {
			continue
		}
		if hasRecovered := isCollected && r.IsLater(collected, lists.Last(s.Entries)) && r.areSlotsServed(); !hasRecovered {
			r.findMinority(s)
			r.findOldData(s)
		}
	}
	for _, s := range r.CurrentSnapshots() {
		for _, m := range s.Cluster.Members {
			if v, ok := r.judgeSnapshot(s, m); ok && !r.HasFailover(r.NameOf(m.ID), s.Kind == ConfigSource) {
				r.addBlocked(r.NameOf(m.ID), v)
			}
		}
	}
}

// areSlotsServed reports whether collect has a list of the cluster's nodes in which no master is down.
func (st *State) areSlotsServed() bool {
	return len(st.Snapshots) > 0 && st.Snapshots[0].IsCollected &&
		!slices.ContainsFunc(st.Snapshots[0].Cluster.Members, func(m view.Member) bool {
			return len(m.Slots) > 0 && IsDown(m)
		})
}

// HasFailover reports whether the latest failover of a master is still open. With orEnded, any failover counts.
func (st *State) HasFailover(master string, orEnded bool) bool {
	outcome := st.outcomes[master]
	return orEnded && outcome != "" || outcome == Blocked || outcome == Unknown
}

func (r *reducer) addBlocked(master string, v Blocker) {
	r.addFailover(Failover{Old: master, Outcome: Unknown, IsCluster: true}, v)
}

// clusterEvents returns the timeline as view.Elections needs it: with names for IDs, and with the role of a node that
// has failed.
func (st *State) clusterEvents() (events []view.Event) {
	proofs := st.proofsOfSlots()
	for i, e := range st.Timeline {
		if !e.IsOfCluster() {
			continue
		}
		ev, node := st.event(i), st.NameOf(e.Fields["node"])
		ev.Fields = withField(ev.Fields, "node", node)
		if e.Fields["candidate"] != "" {
			ev.Fields["master"] = cmp.Or(st.NameOf(e.Fields["master"]), Unnamed)
		}
		isNear := func(t time.Time) bool { return t.Sub(e.At).Abs() < detectionTime }
		hadSlots := slices.ContainsFunc(proofs[node], isNear) && !st.ByName[node].loggedAsReplica(e.At)
		if e.Kind == event.ClusterBack || hadSlots {
			ev.Fields["role"] = string(view.Master)
		}
		events = append(events, ev)
	}
	return events
}

// proofsOfSlots returns, by node, times around which it was a master with slots. A log doesn't say what role a failed
// node had.
func (st *State) proofsOfSlots() map[string][]time.Time {
	proofs, lastFail := map[string][]time.Time{}, map[string]time.Time{}
	add := func(node string, at time.Time) {
		if times := proofs[node]; len(times) == 0 || at.Sub(times[len(times)-1]).Abs() > time.Second {
			proofs[node] = append(times, at)
		}
	}
	for _, s := range st.Sources {
		for i, e := range s.Entries {
			switch node := st.NameOf(e.Fields["node"]); {
			case e.Kind == event.ClusterFail && (lastFail[node].IsZero() || e.At.After(lastFail[node])):
				lastFail[node] = e.At
			case e.Kind == event.ClusterBack && strings.Contains(e.Fields["reason"], "nobody is serving"):
				add(node, lastFail[node])
			case e.Kind == event.ClusterDelay || e.Kind == event.ClusterStuck:
				add(st.NameOf(e.Fields["master"]), e.At)
			case e.Kind == event.ClusterState && e.Fields["state"] == "fail":
				ids := failsBefore(s.Entries[:i], e.At, failSpreadTime)
				if len(ids) > 0 && e.At.Sub(s.First) < failSpreadTime { // the log may begin between two failures
					ids = failsBefore(st.between(e.At.Add(-failSpreadTime), e.At.Add(failSpreadTime)), e.At, failSpreadTime)
				}
				if n := st.causeOfOutage(ids); n != nil {
					add(n.Name, e.At)
				}
			}
		}
	}
	for _, s := range st.Snapshots {
		for _, m := range s.Cluster.Members {
			if m.Health == view.HealthFail && len(m.Slots) > 0 {
				add(st.NameOf(m.ID), lastFail[st.NameOf(m.ID)])
			}
		}
	}
	return proofs
}

// causeOfOutage returns the master among nodes whose failure took the cluster down, or nil if it can't tell.
func (st *State) causeOfOutage(ids []string) *Node {
	var nodes []*Node
	for _, id := range ids {
		nodes = append(nodes, st.ByKey[id])
	}
	if slices.Contains(nodes, nil) {
		return nil
	}
	masters := slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool {
		return slices.ContainsFunc(nodes, func(o *Node) bool { return o != n && n.wasReplica(o, time.Time{}) })
	})
	if len(masters) != 1 {
		return nil
	}
	return masters[0]
}

// judgeElection says how the failure of a master ended. Later failures of the same node begin at until.
func (r *reducer) judgeElection(lanes view.Failover, until time.Time) {
	f := Failover{Old: lanes.Master, Outcome: Unknown, Lanes: lanes, IsCluster: true}
	var fail, end *Entry
	var v Blocker
	for _, s := range lanes.Stages {
		switch e := r.EntryOf(s); {
		case end != nil:
		case s.Name == view.StageFail:
			fail = cmp.Or(fail, e)
		case s.Name == view.StageElected || e.Fields["state"] == "takeover":
			f.Outcome, f.New, f.Manual, end = Replaced, s.Node, f.Manual || s.Name == view.StageManual, e
		case s.Name == view.StageManual:
			f.Manual = true
		case s.Name == view.StageStuck:
			v = judgeStuck(e, v)
		case s.Name == view.StageBack && strings.Contains(e.Fields["reason"], "nobody is serving") && !lanes.Done:
			f.Outcome, end = Recovered, e
		}
	}
	if end == nil && fail != nil {
		if f.New, end = r.findTakeover(fail, until); end != nil && end.Kind == event.ClusterWon {
			return // it is listed under the master's address, or without a name
		} else if end != nil {
			f.Outcome = Replaced
		}
	}
	if end == nil && fail == nil && r.hasTimedOut(lanes) { // a rule reports it
		return
	}
	if end == nil {
		v = r.withSnapshots(f.Old, v)
	}
	if f.Outcome == Recovered {
		until = end.At
	}
	if f.Outcome != Replaced && fail != nil && v.Rule == "" {
		if found, ok := r.judgeLostShard(lanes, fail, until); ok {
			v = found
		}
	}
	if end != nil && fail != nil && AreComparable(fail, end) {
		r.measure(&f, fail, end, detectionTime)
	}
	r.addFailover(f, v)
}

// hasTimedOut reports whether the replica that began a manual failover has given up.
func (st *State) hasTimedOut(lanes view.Failover) bool {
	first := st.EntryOf(lanes.Stages[0])
	return slices.ContainsFunc(st.between(first.At, first.At.Add(time.Minute)), func(e *Entry) bool {
		return e.Node == first.Node && e.Fields["state"] == "timeout"
	})
}

// judgeStuck reads "Currently unable to failover". It returns before if the line gives no better reason.
func judgeStuck(e *Entry, before Blocker) Blocker {
	switch reason := e.Fields["reason"]; {
	case strings.HasPrefix(reason, "Disconnected from"):
		v := Blocker{Rule: kinds.OldData, Evidence: []Quote{e.Quote},
			Text: say.Textf("%s didn't stand for election, because it had been without its master for too long.",
				"%s 与主节点断开的时间太长，所以没有参加选举。", e.Source.Node)}
		if s := e.Source.Node.Now().Reply; s != nil && s.Info["master_link_down_since_seconds"] == "-1" {
			v.Evidence = append(v.Evidence, s.InfoQuotes["master_link_down_since_seconds"])
			v.Text = say.Textf("%s didn't stand for election, because it has never synced since it started.",
				"%s 启动以来从未完成同步，所以没有参加选举。", e.Source.Node)
		}
		return v
	case strings.HasPrefix(reason, "Failover attempt expired") && before.Rule == "":
		return Blocker{Rule: kinds.Election, Evidence: []Quote{e.Quote},
			Text: say.Textf("%s asked for votes, but didn't get those of a majority of the masters in time.",
				"%s 请求了投票，但没有及时得到多数主节点的选票。", e.Source.Node)}
	}
	return before
}

// findTakeover looks for a failover whose winner's log is missing. A node for which the cluster is up again, although
// it still considers the master failed, has seen the slots move.
func (st *State) findTakeover(fail *Entry, until time.Time) (winner string, end *Entry) {
	master := st.NameOf(fail.Fields["node"])
	var candidates []string
	hasFailed, isDown := map[string]bool{}, map[string]bool{} // by the node that says so
	isOnlyFailure := true
	for _, e := range st.between(fail.At, until) {
		isAbout := st.NameOf(e.Fields["node"]) == master
		switch {
		case e.Kind == event.ClusterFail:
			hasFailed[e.Node], isOnlyFailure = hasFailed[e.Node] || isAbout, isOnlyFailure && isAbout
		case e.Kind == kinds.Start:
			hasFailed[e.Node] = false
		case e.Kind == event.ClusterVote:
			candidates = AppendNew(candidates, st.NameOf(e.Fields["node"]))
		case e.Kind == event.ClusterWon &&
			(st.ByKey[e.Fields["master"]] == nil || len(st.ByKey[e.Fields["master"]].IDs) == 0) &&
			e.At.Sub(fail.At) < detectionTime:
			return "", e
		case e.Kind == event.ClusterState && e.Fields["state"] == "fail":
			isDown[e.Node] = true
		case e.Kind == event.ClusterState && isDown[e.Node] && hasFailed[e.Node], e.Kind == event.ClusterBack && isAbout:
			if len(candidates) == 1 && isOnlyFailure {
				winner = candidates[0]
			}
			return winner, e
		}
	}
	return "", nil
}

// findMinority finds a replica that lost its master and the majority. Without a majority no node is marked as failed,
// so little is logged.
func (r *reducer) findMinority(s *Source) {
	var lost, down *Entry
	for _, e := range s.Entries {
		switch {
		case e.Fields["lost"] != "":
			lost = e
		case e.showsLink() || e.Kind == event.ClusterFail || e.Kind == event.ClusterWon || e.Kind == event.ClusterFollow ||
			e.Kind == kinds.Start:
			lost, down = nil, nil
		case e.Kind == event.ClusterState && e.Fields["state"] == "ok":
			down = nil
		case e.Kind == event.ClusterState && lost != nil && e.At.Sub(lost.At) < 2*detectionTime:
			down = e
		}
	}
	if down == nil || s.Last.Sub(down.At) < time.Second {
		return
	}
	master := r.NameOf(lost.Fields["lost"])
	if !slices.ContainsFunc(r.Failovers, func(f Failover) bool { return f.Old == master && f.Start().After(lost.At) }) {
		r.addBlocked(master, Blocker{Rule: kinds.NoMajority, Evidence: []Quote{lost.Quote, down.Quote},
			Text: say.Textf("%s lost its master, and then considered the cluster down although no node was marked as failed. "+
				"So it reached no majority of the masters.",
				"%s 与主节点断开后认为集群已不可用，而当时没有节点被标记为 fail。可见它联系不到多数主节点。", down.Source.Node)})
	}
}

// findOldData finds a replica that won't stand for election, in a log that lacks the master's failure.
func (r *reducer) findOldData(s *Source) {
	for _, e := range slices.Backward(s.Entries) {
		if e.showsLink() || e.Kind == event.ClusterWon {
			return
		}
		if v := judgeStuck(e, Blocker{}); e.Kind == event.ClusterStuck && v.Rule == kinds.OldData {
			if master := cmp.Or(r.NameOf(e.Fields["master"]), Unnamed); !r.HasFailover(master, true) {
				r.addBlocked(master, v)
			}
			return
		}
	}
}

// findLatestSnapshots returns the sources with CLUSTER NODES or nodes.conf. It leaves out those that are out of date:
// the file of a dead node, and replies from before a change.
func (j *joiner) findLatestSnapshots() (latest []*Source) {
	newest, lastPong := map[string]uint64{}, map[string]int64{} // of the snapshots that list a node
	ownLastPong := map[string]int64{}                           // of a node's own replies
	epochOf := func(s *Source) (epoch uint64) {
		for _, m := range s.Cluster.Members {
			if len(m.Slots) > 0 {
				epoch = max(epoch, m.Epoch)
			}
		}
		return epoch
	}
	for _, s := range j.Sources {
		if s.Cluster != nil && len(s.Cluster.Members) > 0 {
			latest = append(latest, s)
			epoch := epochOf(s)
			for _, m := range s.Cluster.Members {
				newest[m.ID], lastPong[m.ID] = max(newest[m.ID], epoch), max(lastPong[m.ID], s.LastPong)
			}
			if s.Kind == ReplySource && s.ID != "" {
				ownLastPong[s.ID] = max(ownLastPong[s.ID], s.LastPong)
			}
		}
	}
	latest = slices.DeleteFunc(latest, func(s *Source) bool {
		id := s.Cluster.Members[0].ID
		isEarlier := s.LastPong+1000 < lastPong[id]
		return epochOf(s) < newest[id] && (s.Kind == ConfigSource || isEarlier) ||
			s.Kind == ReplySource && s.LastPong < ownLastPong[s.ID]
	})
	slices.SortStableFunc(latest, func(x, y *Source) int {
		return cmp.Or(cmp.Compare(epochOf(y), epochOf(x)), int(y.Kind-x.Kind), isolation(x)-isolation(y),
			countDown(y)-countDown(x))
	})
	return latest
}

// isolation is 1 for a node that has told collect that the cluster is down, since it may be the one that is cut off,
// and otherwise 0.
func isolation(s *Source) int {
	if s.IsCollected && s.Info["cluster_state"] == "fail" {
		return 1
	}
	return 0
}

func countDown(s *Source) (n int) {
	for _, m := range s.Cluster.Members {
		if IsDown(m) {
			n++
		}
	}
	return n
}

// IsDown reports whether a member is flagged as fail or fail?
func IsDown(m view.Member) bool { return m.Health == view.HealthFail || m.Health == view.HealthPFail }

// HasNoAddress reports whether a member is flagged as noaddr.
func HasNoAddress(m view.Member) bool { return slices.Contains(m.Flags, "noaddr") }

// withSnapshots returns the rule that snapshots show for a master, if they show one that explains more than v.
func (st *State) withSnapshots(master string, v Blocker) Blocker {
	for _, s := range st.Snapshots {
		for _, m := range s.Cluster.Members {
			if st.NameOf(m.ID) != master {
				continue
			}
			if found, ok := st.judgeSnapshot(s, m); ok &&
				(len(v.Evidence) == 0 || slices.Index(ruleOrder, found.Rule) > slices.Index(ruleOrder, v.Rule)) {
				v = found
			}
		}
	}
	return v
}

// judgeSnapshot applies the rules for elections to a member. It returns false unless that is a master with slots that
// is down.
func (st *State) judgeSnapshot(s *Source, m view.Member) (Blocker, bool) {
	if len(m.Slots) == 0 || !IsDown(m) || s.isBystander(m) {
		return Blocker{}, false
	}
	v := Blocker{Evidence: []Quote{s.Members[m.ID]}}
	if !s.IsWholeCluster() {
		return v, true
	}
	// With a majority, a replica that is really down doesn't stay "fail?". It may be cut off from this node only.
	isSuspectedReplica := func(o view.Member) bool { return o.MasterID == m.ID && o.Health == view.HealthPFail }
	const enoughReports = view.SlotCount // a snapshot doesn't list the reports
	for _, r := range s.Cluster.ElectionRules("", nil, nil, nil, time.Time{}).Blockers(&m, enoughReports) {
		if r.Rule != view.RuleNoMajority &&
			(r.Rule != view.RuleNoReplica || slices.ContainsFunc(s.Cluster.Members, isSuspectedReplica)) {
			continue
		}
		v.Rule = kinds.Kind(r.Rule)
		v.Text = say.Textf("According to %s, %s.", "根据 %s 的信息，%s。", s.Node, r.Rename(st.TitleOf).Text())
		for _, o := range s.Cluster.Members {
			if o.ID != m.ID && (r.Rule == view.RuleNoMajority && IsDown(o) && len(o.Slots) > 0 ||
				r.Rule == view.RuleNoReplica && o.MasterID == m.ID) {
				v.Evidence = append(v.Evidence, s.Members[o.ID])
			}
		}
		break
	}
	return v, true
}

// isBystander reports whether m is only suspected, by a replica that has lost its own master too. That replica may be
// the one that is cut off, so m is evidence about the failover of its master, and not a second failure.
func (s *Source) isBystander(m view.Member) bool {
	me := s.Cluster.Me()
	return m.Health == view.HealthPFail && me != nil && me.MasterID != m.ID &&
		slices.ContainsFunc(s.Cluster.Members, func(o view.Member) bool { return o.ID == me.MasterID && IsDown(o) })
}

// IsWholeCluster reports whether a snapshot is probably complete, and not a few lines picked with grep.
func (s *Source) IsWholeCluster() bool {
	slots, hasReplica := 0, false
	for _, m := range s.Cluster.Members {
		if m.Role == view.Replica && len(m.Slots) > 0 { // it was taken in the middle of a failover
			return false
		}
		hasReplica = hasReplica || m.Role == view.Replica
		for _, r := range m.Slots {
			slots += r.Last - r.First + 1
		}
	}
	return slots == view.SlotCount && !s.IsTrimmed &&
		(s.Kind == ConfigSource || s.IsChecked || s.Cluster.Me() != nil && (hasReplica || s.IsUnfiltered))
}

// CurrentSnapshots leaves out files and pastes if collect has a list of nodes.
func (st *State) CurrentSnapshots() []*Source {
	if len(st.Snapshots) == 0 || !st.Snapshots[0].IsCollected {
		return st.Snapshots
	}
	return slices.DeleteFunc(slices.Clone(st.Snapshots), func(s *Source) bool { return s.Kind == ConfigSource })
}

// SlotsOutside returns the slots that none of the ranges has, lowest first. It sorts owned.
func SlotsOutside(owned []view.Slots) (free []view.Slots) {
	slices.SortFunc(owned, func(x, y view.Slots) int { return x.First - y.First })
	next := 0
	for _, r := range append(owned, view.Slots{First: view.SlotCount}) {
		if r.First > next {
			free = append(free, view.Slots{First: next, Last: r.First - 1})
		}
		next = max(next, r.Last+1)
	}
	return free
}
