package state

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// reducer turns the timeline, and then files and replies, into the state.
type reducer struct {
	*State
	*Entry
	index     int
	writer    *Node
	edited    []*Node          // at this entry
	lastTried map[*Node]*Entry // by sentinel: its latest attempt; the key nil has the latest of all
	masters   map[string]*Node // by name: the one that sentinels promoted last
}

// reduce completes a state whose sources are joined.
func reduce(st *State) {
	r := reducer{State: st, lastTried: map[*Node]*Entry{}, masters: map[string]*Node{}}
	st.Opinions, st.downAfters = map[WatchKey]Series[Opinion]{}, map[string]time.Duration{}
	st.outcomes, st.blockers = map[string]Outcome{}, map[*Entry]Blocker{}
	st.IsCluster = slices.ContainsFunc(st.Nodes, func(n *Node) bool { return !n.IsSentinel && len(n.IDs) > 0 }) ||
		slices.ContainsFunc(st.Timeline, (*Entry).IsOfCluster)
	st.sentinels = lists.Filter(st.Nodes, func(n *Node) bool { return n.IsSentinel })
	for r.index, r.Entry = range st.Timeline {
		r.writer = r.Source.Node
		if r.readProcess(); r.writer.IsSentinel {
			r.readSentinel()
		} else {
			r.readRun()
			r.readReplication()
			r.readCluster()
		}
		for _, n := range r.edited {
			compact(&n.States)
		}
		r.edited = r.edited[:0]
	}
	r.index, r.Entry = len(st.Timeline), nil
	r.readFilesAndReplies()
	r.findFailovers()
	for _, s := range st.Sources {
		st.Service = cmp.Or(st.Service, s.Service)
	}
}

// edit returns a node's state from this entry on, for changing. For nil, it returns a state that nobody reads.
func (r *reducer) edit(n *Node) *NodeState {
	if n == nil {
		return new(NodeState)
	}
	r.edited = append(r.edited, n)
	return n.States.Edit(r.index)
}

// hearsay is like edit for what another node says about a role. A node's own log knows better.
func (r *reducer) hearsay(n *Node) *NodeState {
	if s := r.edit(n); n != nil && !n.IsSentinel && (s.Role == "" || !n.LogsAt(r.At)) {
		return s
	}
	return new(NodeState)
}

func (r *reducer) reportDown(n *Node, how string) {
	s := r.edit(n)
	s.Down, s.downAt, s.DownBy = how, r.At, r.Quote
}

func (r *reducer) mark(n *Node, part say.Text) {
	s := r.edit(n)
	s.Mark, s.MarkFrom = part, r.index
}

// readProcess reads what any line shows about its writer: that it runs, and the letter of its role.
func (r *reducer) readProcess() {
	s := r.edit(r.writer)
	if s.Run == nil || r.Kind == kinds.Start || r.Source.PID != s.Run.pid && r.Source.PID > 0 {
		if s.Run != nil || r.Kind == kinds.Start {
			*s = NodeState{Down: s.Down, downAt: s.downAt, DownBy: s.DownBy}
		}
		s.Run = &Run{pid: r.Source.PID, dropped: map[*Node]*Entry{}, copiedBy: map[*Node]bool{},
			WasReplaced: len(r.writer.Runs) > 0 && r.writer.Runs[len(r.writer.Runs)-1].isStillReplaced()}
		r.writer.Runs = append(r.writer.Runs, s.Run)
	}
	switch s.Run.Last, s.Run.Index = r.Entry, r.index; {
	case r.Kind == kinds.Start:
		s.Run.Start, s.Down = r.Entry, ""
	case r.Kind == event.Stopping:
		s.Ended, s.Run.End = view.StateStopped, r.Entry
	case r.Kind == kinds.Crash, r.IsFatal && s.Dial.Line+s.Syncing.Line == 0:
		// a replica survives a bad snapshot from its master
		s.Ended, s.Run.End = view.StateKilled, r.Entry
	case r.Kind == event.Ready, r.Kind == kinds.SaveFailed && s.Ended == view.StateStopped:
		// it doesn't exit if the last save fails
		s.Ended = ""
	case r.writer.IsSentinel, r.showsLink(), r.Kind == event.ClusterFollow:
		// other lines also come from a server that is cut off
		s.Down = ""
	}
	// A cluster's replica writes M until it has loaded its data and connects to its master.
	isStarting := r.IsCluster && s.Run.Start != nil &&
		(s.Run.Ready == nil || r.At.Sub(s.Run.Ready.At) < time.Second) && s.Role == ""
	switch {
	case r.IsPromotion:
		r.promote(r.writer, s.Master)
	case r.Role == 'M' && !isStarting && r.Kind != event.LinkDown: // a replica logs that while it is promoted
		s.leave(view.Master)
	case r.Role == 'S' && s.Role != view.Replica:
		if s.Role == view.Master {
			s.Run.Demoted = r.Entry
		}
		s.follow(nil)
	}
	s.Run.LastRole = cmp.Or(s.Role, s.Run.LastRole)
}

func (r *Run) isStillReplaced() bool { return r.WasReplaced && r.LastRole != view.Replica }

// readRun reads where a server's data comes from, and where it goes.
func (r *reducer) readRun() {
	s := r.edit(r.writer)
	switch p := s.Run; r.Kind {
	case event.Ready:
		p.Ready, s.Pending = r.Entry, nil
	case kinds.Loaded:
		p.Loaded = r.Entry
	case kinds.SnapshotAge:
		if p.Ready == nil && !p.HasSynced {
			p.Snapshot = r.Entry
		}
	case kinds.FinalSnapshot:
		p.FinalRDB = r.Entry
	case kinds.NewAOF:
		p.NewAOF = r.Entry
	case kinds.FinalFsync:
		p.FinalAOF = r.Entry
	case kinds.Keys:
		if p.Keys = r.Entry; s.Syncing.Line > 0 && len(p.Copies) > 0 {
			p.Copies[len(p.Copies)-1].Keys = r.Entry
		}
	case kinds.ResumeRequest:
		p.request = r.Entry
	case event.FullSync:
		p.Copies = append(p.Copies,
			FullSync{r.Entry, p.request, p.Keys, nil, p.Demoted != nil && !p.WasReplaced && !p.HasSynced,
				p.WasReplaced || p.Demoted != nil, p.HasSynced, s.Lost != nil, s.Master})
		p.request = nil
	case event.ReplicaGone:
		if s.Ended == "" {
			p.LostReplica, p.dropped[r.Subject(r.Entry)] = r.Entry, r.Entry
		}
	case event.ReplicaOnline, kinds.SyncRequest:
		p.LostReplica, p.dropped[r.Subject(r.Entry)], p.dropped[nil] = nil, nil, nil
		isFirstTerm := p.Demoted == nil && !p.WasReplaced && !p.HasSynced
		if r.Kind == event.ReplicaOnline && isFirstTerm {
			p.copiedBy[r.Subject(r.Entry)] = true
		}
	case kinds.BusyScript:
		s.Pending = r.Entry
	case kinds.ScriptEnd:
		s.Pending = nil
	}
}

func (r *reducer) readReplication() {
	s, about := r.edit(r.writer), r.Subject(r.Entry)
	switch {
	case r.Kind == kinds.Connecting:
		if r.Fields["addr"] == "" { // the line is cut
			about = s.Master
		}
		s.follow(about)
		addr := cmp.Or(r.Fields["addr"], s.Dialed)
		if s.Dialed != "" && s.Dialed != addr {
			clear(s.Errors[:])
		}
		s.Status, s.Dial, s.DialLog, s.Dialed, s.Syncing = LinkDown, r.Quote, r.Entry, addr, Quote{}
		if o := r.edit(about); r.IsCluster && o.hasNoRole() { // elsewhere a replica may follow a replica
			o.leave(view.Master)
		}
	case r.Kind == event.ReplicaOnline && about != r.writer:
		r.hearsay(about).follow(r.writer)
	case r.Kind == event.Role && !r.IsPromotion:
		clear(s.Errors[:])
		r.writer.FollowsItself = r.Fields["own"] != "" && r.ByKey[r.Fields["own"]] == about && about != nil
	case r.Role == 'M':
	case r.Kind == event.FullSync, r.Kind == kinds.SyncStep:
		s.Role, s.Status, s.Syncing = view.Replica, LinkDown, r.Quote
		if r.Kind == event.FullSync {
			s.Errors, s.reached = [3]*Entry{}, r.At
		}
	case r.showsLink():
		s.Role, s.Link, s.Run.HasSynced = view.Replica, Link{Status: LinkUp, Dial: s.Dial, reached: r.At}, true
	case r.Kind == event.LinkDown, r.Kind == kinds.SyncError, r.Kind == kinds.ReplicaAuth:
		if s.Status, s.Syncing = LinkDown, (Quote{}); r.Kind == event.LinkDown {
			s.Lost = r.Entry
		}
		if r.Kind != event.LinkDown || r.IsTimeout {
			s.Errors = [3]*Entry{r.Entry, s.Errors[0], s.Errors[1]}
		}
	}
}

func (r *reducer) readCluster() {
	s, about := r.edit(r.writer), r.Subject(r.Entry)
	switch state := r.Fields["state"]; r.Kind {
	case event.ClusterFail:
		r.reportDown(about, view.StageFail)
		s.failed, s.voted = about, nil
	case event.ClusterBack:
		r.edit(about).Down, s.voted = "", nil
	case event.ClusterState:
		if s.Outage = map[string]Quote{"fail": r.Quote}[state]; state == "ok" && s.voted != nil &&
			s.voted.Now().Role != view.Master {
			r.promote(s.voted, cmp.Or(s.voted.Now().Master, s.failed)) // the winner's log is missing
		}
	case event.ClusterFollow:
		s.follow(about)
		r.hearsay(about).leave(view.Master)
	case event.ClusterDelay, event.ClusterElection:
		s.follow(cmp.Or(s.Master, about))
		r.mark(r.writer, say.Textf("candidate", "竞选"))
	case event.ClusterVote:
		s.leave(view.Master)
		r.mark(r.writer, say.Textf("voted ✓", "已投票 ✓"))
		if failed := r.edit(s.failed); failed.hasNoRole() {
			failed.leave(view.Master)
		}
		if s.voted = about; r.edit(about).hasNoRole() {
			r.edit(about).follow(nil)
		}
	case event.ClusterWon, event.ClusterManual:
		if r.Kind == event.ClusterWon || state == "takeover" {
			r.promote(r.writer, cmp.Or(about, s.Master))
		}
	}
}

// promote reads a line that shows a new master. old is nil if it is unknown.
func (r *reducer) promote(next, old *Node) {
	s, o := r.edit(next), r.edit(old)
	if next == nil || next == old {
		return
	}
	if s.Role == view.Replica && (next == r.writer || !next.LogsAt(r.At)) {
		oldRun := cmp.Or(o.Run, new(Run))
		dropped := cmp.Or(oldRun.dropped[next], oldRun.dropped[nil])
		if len(next.Addrs) == 0 {
			dropped = oldRun.LostReplica
		}
		r.Promotions = append(r.Promotions,
			Promotion{r.Entry, next, old, *s, oldRun, s.Run != nil && s.Run.HasSynced, dropped})
	}
	if next == r.writer || !next.LogsAt(r.At) {
		s.leave(view.Master)
	}
	s.Down, s.Outage, next.Part = "", Quote{}, NewMaster
	r.mark(next, say.Textf("promoted", "已提升"))
	if s.Run != nil {
		s.Run.WasReplaced = false
	}
	if o.Run != nil {
		o.Run.successor = cmp.Or(o.Run.successor, next)
	}
	if old == nil || o.Role == view.Replica {
		return
	}
	if old.Part = OldMaster; o.Run != nil {
		o.Run.WasReplaced = true
	}
	if o.Down != "" || !old.LogsAt(r.At) {
		o.leave("")
		o.IsFormer = true
	}
}
