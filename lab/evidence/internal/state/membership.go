package state

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// ListedNodes returns the nodes that have replied, that replies list, or that collect has tried.
func (st *State) ListedNodes() map[*Node]bool {
	listed := map[*Node]bool{}
	for _, s := range st.Sources {
		if s.Kind != ReplySource {
			continue
		}
		listed[s.Node] = true
		for _, in := range s.Instances {
			listed[st.ByKey[in.Fields["runid"]]] = true
		}
		for _, addr := range s.Others() {
			listed[st.ByKey[addr]] = true
		}
		for id := range s.Members {
			listed[st.ByKey[id]] = true
		}
	}
	for _, u := range st.Unanswered {
		listed[st.ByKey[u.Addr]] = true
	}
	delete(listed, nil)
	return listed
}

// forgetUnlisted marks the nodes that only logs and files know, where collect has the deployment's own list of its
// members. Sentinels and a cluster remember a dead node until somebody removes it. A master alone doesn't, so there a
// recent log must show that its server has ended.
func (r *reducer) forgetUnlisted() {
	collected, ok := r.LastReplyTime(true)
	listed := r.ListedNodes()
	for _, n := range r.Nodes {
		isKept := len(n.Groups) == 0 || slices.ContainsFunc(n.Groups, func(name string) bool { return !r.isDropped(name) })
		if r.isSecondStart(n) {
			r.forget(n, false)
		} else if !isKept && !listed[n] && !n.MayRunAsMaster() {
			r.forget(n, ok)
		}
	}
	if !ok {
		return
	}
	replaced, refusedAt := r.replacedReplicas(listed), r.lastRefusals()
	hasList, names := false, map[string]bool{}
	for _, s := range r.Sources {
		hasList = hasList || s.IsCollected && len(s.Members) > 0
		for _, in := range s.Instances {
			hasList, names[in.Master] = hasList || s.IsCollected && !in.HasFlag("master"), true
		}
	}
	for _, n := range r.Nodes {
		log := cmp.Or(n.LastLog(), new(Source))
		isKnown := len(n.Addrs)+len(n.IDs) > 0
		isOfOthers := len(n.Groups)+len(n.Watches) > 0 &&
			!slices.ContainsFunc(n.Groups, func(name string) bool { return names[name] }) &&
			!slices.ContainsFunc(n.SortedWatches(), func(w *Watch) bool { return names[w.Name] })
		age := collected.Add(r.zoneMin).Sub(log.Last)
		// Without sentinels or a cluster, only a master lists a replica, and only while it is linked.
		isPlainServer := !hasList && !r.IsCluster && !n.IsSentinel && log.Node != nil
		isRecent := !r.IsCluster && !isOfOthers && age <= Day
		mayBeMissed := isPlainServer && n.Now().Ended == "" && !n.isTrying() && !replaced[n]
		mayRun := (n.MayRunAsMaster() || mayBeMissed) && !refusedAt[n].After(log.Last)
		switch {
		case listed[n], log.Last.After(collected.Add(r.zoneMax)):
		case isRecent && mayRun && (isKnown || r.ranBesideAll(n)):
			r.edit(n).IsStray = true
			r.forget(n, false)
		case !isKnown && (log.Node == nil || len(r.Unanswered) > 0): // it may be a member's
		case log.Node != nil && age > Day && !log.IsUntimed:
			r.forget(n, isKnown)
		case (hasList || isPlainServer) && !isOfOthers && (!n.isTrying() || age > BurstTime):
			r.forget(n, isKnown)
		}
	}
}

// replacedReplicas returns the unlisted replicas whose place a new server has taken. That server started for the first
// time after their master had lost them.
func (st *State) replacedReplicas(listed map[*Node]bool) map[*Node]bool {
	replaced := map[*Node]bool{}
	var lost []*Node
	for _, e := range st.Timeline {
		n, writer := st.Subject(e), e.Source.Node
		switch {
		case e.Kind == event.ReplicaGone && n != nil && !listed[n]:
			lost = lists.AppendNew(lost, n)
		case e.Kind == event.ReplicaOnline:
			lost = slices.DeleteFunc(lost, func(o *Node) bool { return o == n })
			delete(replaced, n)
		case e.Kind == kinds.Start && len(lost) > 0 && listed[writer] && writer.isBornAt(e):
			replaced[lost[0]], lost = true, lost[1:]
		}
	}
	return replaced
}

// lastRefusals returns when a replica last found nothing listening at each master's address. A master that ran then
// would have logged the loss of that replica.
func (st *State) lastRefusals() map[*Node]time.Time {
	last := map[*Node]time.Time{}
	for i, e := range st.Timeline {
		master := e.Source.Node.States.At(i).Master
		if e.SyncFault == DialRefused && master != nil && e.Source.IsAligned && !master.hasLostAReplica() {
			last[master] = e.Last
		}
	}
	return last
}

func (n *Node) hasLostAReplica() bool { return n.Now().Run != nil && n.Now().Run.LostReplica != nil }

// isBornAt reports whether an entry is the first start of a replica, at which it had no data.
func (n *Node) isBornAt(start *Entry) bool {
	first := n.Runs[0]
	return first.Start == start && first.Loaded == nil && n.Now().Role == view.Replica
}

// ranBesideAll reports whether a log without an address can't be that of a server that has replied: each of those
// wrote a log of its own at the same time.
func (st *State) ranBesideAll(n *Node) bool {
	return !slices.ContainsFunc(st.Nodes, func(o *Node) bool {
		return HasAsked(o) && !o.IsSentinel && !slices.ContainsFunc(o.Sources, n.LastLog().Overlaps)
	})
}

// isDropped reports whether the sentinels have stopped monitoring a master, and go on with others. Those that have
// replied know best.
func (st *State) isDropped(name string) bool {
	sentinels := st.sentinels
	if replied := lists.Filter(sentinels, (*Node).hasListedMasters); len(replied) > 0 {
		sentinels = replied
	}
	watches := func(n *Node) bool { return n.Watches[name] != nil }
	hasMovedOn := func(n *Node) bool {
		_, hasWatched := st.Opinions[WatchKey{n, name}]
		return hasWatched && len(n.Watches) > 0
	}
	return !slices.ContainsFunc(sentinels, watches) && slices.ContainsFunc(sentinels, hasMovedOn)
}

// hasListedMasters reports whether collect has the whole list of what a sentinel monitors.
func (n *Node) hasListedMasters() bool {
	return slices.ContainsFunc(n.Sources, func(s *Source) bool {
		return s.IsCollected && s.Info["sentinel_masters"] != ""
	})
}

// isSecondStart reports whether a node is only a process that somebody started while its server ran: it never got
// ready, and another process wrote to the same log after it, or before it and has replied.
func (st *State) isSecondStart(n *Node) bool {
	s, log := n.Now(), n.LastLog()
	if s.Run == nil || s.Run.Ready != nil || s.Ended == "" || len(n.Addrs) > 0 || s.Reply != nil {
		return false
	}
	return slices.ContainsFunc(st.Sources, func(o *Source) bool {
		return o.sharesLogWith(log) && (o.Last.After(log.Last) || o.First.Before(log.First) && o.Node.Now().Reply != nil)
	})
}

// isTrying reports whether a node's log ends while it tries to reach a master. No member lists a node that has never
// got through.
func (n *Node) isTrying() bool {
	s := n.Now()
	if s.Run == nil || s.Ended == view.StateStopped {
		return false
	}
	isSuspecting := slices.ContainsFunc(n.SortedWatches(), func(w *Watch) bool { return w.sdown != nil })
	return isSuspecting || len(s.Failures()) > 0 && !s.Run.HasSynced || s.Ended == view.StateKilled && s.Run.Ready == nil
}

// MayRunAsMaster reports whether a server's log ends with it running as a master, after anybody last reported it down.
func (n *Node) MayRunAsMaster() bool {
	s, log := n.Now(), n.LastLog()
	return !n.IsSentinel && log != nil && log.Role == 'M' && s.Ended == "" &&
		(s.downAt.IsZero() || log.Last.After(s.downAt))
}

// forget takes a node out of the last state. Unless it is retired, it may still run, or its log may be a member's that
// has no address.
func (r *reducer) forget(n *Node, isRetired bool) {
	s := r.edit(n)
	s.IsForgotten, n.IsRetired = true, isRetired
	if !s.IsStray {
		s.leave("")
	}
	if isRetired {
		s.Down, n.Slots, n.Monitored = "", nil, nil
	}
}

// relateNodes gives each server its replicas and its sentinels.
func (r *reducer) relateNodes() {
	for _, n := range r.Members() {
		if master := n.Now().Master; master != nil {
			master.Replicas = append(master.Replicas, n)
		}
		for _, w := range n.SortedWatches() {
			servers := []*Node{w.Master}
			for addr := range w.Replicas {
				servers = append(servers, r.ByKey[addr])
			}
			for _, server := range servers {
				if server != nil {
					server.Sentinels = append(server.Sentinels, w)
				}
			}
		}
	}
}
