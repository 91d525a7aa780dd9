package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/lists"
	"redislab/lab/view"
	"redislab/node/event"
)

// reducer turns the timeline, and then files and replies, into the state.
type reducer struct {
	*state
	*Entry
	index     int
	writer    *Node
	edited    []*Node          // at this entry
	lastTried map[*Node]*Entry // by sentinel: its latest attempt; the key nil has the latest of all
	masters   map[string]*Node // by name: the one that sentinels promoted last
}

// reduce completes a state whose sources are joined.
func reduce(st *state) {
	r := reducer{state: st, lastTried: map[*Node]*Entry{}, masters: map[string]*Node{}}
	st.opinions, st.downAfters = map[watchKey]history[opinion]{}, map[string]time.Duration{}
	st.outcomes, st.blockers = map[string]Outcome{}, map[*Entry]blocker{}
	st.isCluster = slices.ContainsFunc(st.Nodes, func(n *Node) bool { return !n.isSentinel && len(n.IDs) > 0 }) ||
		slices.ContainsFunc(st.Timeline, func(e *Entry) bool { return strings.HasPrefix(e.Kind, "cluster.") })
	st.sentinels = lists.Filter(st.Nodes, func(n *Node) bool { return n.isSentinel })
	for r.index, r.Entry = range st.Timeline {
		r.writer = r.source.node
		if r.readProcess(); r.writer.isSentinel {
			r.readSentinel()
		} else {
			r.readRun()
			r.readReplication()
			r.readCluster()
		}
		for _, n := range r.edited {
			compact(&n.states)
		}
		r.edited = r.edited[:0]
	}
	r.index, r.Entry = len(st.Timeline), nil
	r.readFilesAndReplies()
	r.findFailovers()
	r.findManagedService()
}

// edit returns a node's state from this entry on, for changing. For nil, it returns a state that nobody reads.
func (r *reducer) edit(n *Node) *nodeState {
	if n == nil {
		return new(nodeState)
	}
	r.edited = append(r.edited, n)
	return n.states.edit(r.index)
}

// hearsay is like edit for what another node says about a role. A node's own log knows better.
func (r *reducer) hearsay(n *Node) *nodeState {
	if s := r.edit(n); n != nil && !n.isSentinel && (s.role == "" || !n.logsAt(r.At)) {
		return s
	}
	return new(nodeState)
}

func (r *reducer) reportDown(n *Node, how string) {
	s := r.edit(n)
	s.down, s.downAt, s.downBy = how, r.At, r.Quote
}

func (r *reducer) mark(n *Node, part Text) {
	s := r.edit(n)
	s.mark, s.markFrom = part, r.index
}

// readProcess reads what any line shows about its writer: that it runs, and the letter of its role.
func (r *reducer) readProcess() {
	s := r.edit(r.writer)
	if s.run == nil || r.Kind == kindStart || r.source.pid != s.run.pid && r.source.pid > 0 {
		if s.run != nil || r.Kind == kindStart {
			*s = nodeState{down: s.down, downAt: s.downAt, downBy: s.downBy}
		}
		s.run = &run{pid: r.source.pid, dropped: map[*Node]*Entry{}, wasReplaced: len(r.writer.runs) > 0 && r.writer.runs[len(r.writer.runs)-1].isStillReplaced()}
		r.writer.runs = append(r.writer.runs, s.run)
	}
	switch s.run.last, s.run.index = r.Entry, r.index; {
	case r.Kind == kindStart:
		s.run.start, s.down = r.Entry, ""
	case r.Kind == event.Stopping:
		s.ended, s.run.end = view.StateStopped, r.Entry
	case r.Kind == kindCrash, r.isFatal && s.dial.Line+s.syncing.Line == 0: // a replica survives a bad snapshot from its master
		s.ended, s.run.end = view.StateKilled, r.Entry
	case r.Kind == event.Ready, r.Kind == kindSaveError && s.ended == view.StateStopped: // it doesn't exit if the last save fails
		s.ended = ""
	case r.writer.isSentinel, r.showsLink(), r.Kind == event.ClusterFollow: // other lines also come from a server that is cut off
		s.down = ""
	}
	// A cluster's replica writes M until it has loaded its data and connects to its master.
	isStarting := r.isCluster && s.run.start != nil && (s.run.ready == nil || r.At.Sub(s.run.ready.At) < time.Second) && s.role == ""
	switch {
	case r.isPromotion():
		r.promote(r.writer, s.master)
	case r.role == 'M' && !isStarting && r.Kind != event.LinkDown: // a replica logs that while it is promoted
		s.leave(view.Master)
	case r.role == 'S' && s.role != view.Replica:
		if s.role == view.Master {
			s.run.demoted = r.Entry
		}
		s.follow(nil)
	}
	s.run.lastRole = cmp.Or(s.role, s.run.lastRole)
}

func (r *run) isStillReplaced() bool { return r.wasReplaced && r.lastRole != view.Replica }

// readRun reads where a server's data comes from, and where it goes.
func (r *reducer) readRun() {
	s := r.edit(r.writer)
	switch p := s.run; r.Kind {
	case event.Ready:
		p.ready, s.pending = r.Entry, nil
	case kindLoaded:
		p.loaded = r.Entry
	case kindSnapshotAge:
		if p.ready == nil && !p.hasSynced {
			p.snapshot = r.Entry
		}
	case kindFinalRDB:
		p.finalRDB = r.Entry
	case kindNewAOF:
		p.newAOF = r.Entry
	case kindFinalAOF:
		p.finalAOF = r.Entry
	case kindKeys:
		if p.keys = r.Entry; s.syncing.Line > 0 && len(p.copies) > 0 {
			p.copies[len(p.copies)-1].keys = r.Entry
		}
	case kindResume:
		p.request = r.Entry
	case event.FullSync:
		p.copies = append(p.copies, fullSync{r.Entry, p.request, p.keys, nil, p.demoted != nil && !p.wasReplaced && !p.hasSynced,
			p.wasReplaced || p.demoted != nil, s.lost != nil})
		p.request = nil
	case event.ReplicaGone:
		if s.ended == "" {
			p.lostReplica, p.dropped[r.subject(r.Entry)] = r.Entry, r.Entry
		}
	case event.ReplicaOnline, kindSyncRequest:
		p.lostReplica, p.dropped[r.subject(r.Entry)], p.dropped[nil] = nil, nil, nil
	case kindBusy:
		s.pending = r.Entry
	case kindScriptEnd:
		s.pending = nil
	}
}

func (r *reducer) readReplication() {
	s, about := r.edit(r.writer), r.subject(r.Entry)
	switch {
	case r.Kind == kindConnecting:
		s.follow(about)
		s.status, s.dial, s.syncing = linkDown, r.Quote, Quote{}
		if o := r.edit(about); r.isCluster && o.hasNoRole() { // elsewhere a replica may follow a replica
			o.leave(view.Master)
		}
	case r.Kind == event.ReplicaOnline && about != r.writer:
		r.hearsay(about).follow(r.writer)
	case r.Kind == event.Role && !r.isPromotion():
		clear(s.errors[:])
		r.writer.followsItself = r.fields["own"] != "" && r.byKey[r.fields["own"]] == about && about != nil
	case r.role == 'M':
	case r.Kind == event.FullSync, r.Kind == kindSyncStep:
		s.role, s.status, s.syncing = view.Replica, linkDown, r.Quote
		if r.Kind == event.FullSync {
			s.errors, s.reached = [3]*Entry{}, r.At
		}
	case r.showsLink():
		s.role, s.link, s.run.hasSynced = view.Replica, link{status: linkUp, dial: s.dial, reached: r.At}, true
	case r.Kind == event.LinkDown, r.Kind == kindSyncError, r.Kind == kindAuth:
		if s.status, s.syncing = linkDown, (Quote{}); r.Kind == event.LinkDown {
			s.lost = r.Entry
		}
		if r.Kind != event.LinkDown || r.word(1) == "timeout:" {
			s.errors = [3]*Entry{r.Entry, s.errors[0], s.errors[1]}
		}
	}
}

func (r *reducer) readCluster() {
	s, about := r.edit(r.writer), r.subject(r.Entry)
	switch state := r.fields["state"]; r.Kind {
	case event.ClusterFail:
		r.reportDown(about, view.StageFail)
		s.failed, s.voted = about, nil
	case event.ClusterBack:
		r.edit(about).down, s.voted = "", nil
	case event.ClusterState:
		if s.outage = map[string]Quote{"fail": r.Quote}[state]; state == "ok" && s.voted != nil && s.voted.now().role != view.Master {
			r.promote(s.voted, cmp.Or(s.voted.now().master, s.failed)) // the winner's log is missing
		}
	case event.ClusterFollow:
		s.follow(about)
		r.hearsay(about).leave(view.Master)
	case event.ClusterDelay, event.ClusterElection:
		s.follow(cmp.Or(s.master, about))
		r.mark(r.writer, textf("candidate", "竞选"))
	case event.ClusterVote:
		s.leave(view.Master)
		r.mark(r.writer, textf("voted ✓", "已投票 ✓"))
		if failed := r.edit(s.failed); failed.hasNoRole() {
			failed.leave(view.Master)
		}
		if s.voted = about; r.edit(about).hasNoRole() {
			r.edit(about).follow(nil)
		}
	case event.ClusterWon, event.ClusterManual:
		if r.Kind == event.ClusterWon || state == "takeover" {
			r.promote(r.writer, cmp.Or(about, s.master))
		}
	}
}

// promote reads a line that shows a new master. old is nil if it is unknown.
func (r *reducer) promote(next, old *Node) {
	s, o := r.edit(next), r.edit(old)
	if next == nil || next == old {
		return
	}
	if s.role == view.Replica && (next == r.writer || !next.logsAt(r.At)) {
		oldRun := cmp.Or(o.run, new(run))
		dropped := cmp.Or(oldRun.dropped[next], oldRun.dropped[nil])
		if len(next.Addrs) == 0 {
			dropped = oldRun.lostReplica
		}
		r.promotions = append(r.promotions, promotion{r.Entry, next, old, *s, oldRun, s.run != nil && s.run.hasSynced, dropped})
	}
	if next == r.writer || !next.logsAt(r.At) {
		s.leave(view.Master)
	}
	s.down, s.outage, next.part = "", Quote{}, partNew
	r.mark(next, textf("promoted", "已提升"))
	if s.run != nil {
		s.run.wasReplaced = false
	}
	if old == nil || o.role == view.Replica {
		return
	}
	if old.part = partOld; o.run != nil {
		o.run.wasReplaced = true
	}
	if o.down != "" || !old.logsAt(r.At) {
		o.leave("")
		o.isFormer = true
	}
}

// The parts that a node can have had in its last failover.
const (
	partOld = iota + 1
	partNew
)

// subject returns the node that an entry is about, or nil.
func (r *Report) subject(e *Entry) *Node {
	switch f := e.fields; {
	case e.Kind == event.Sentinel && f["role"] == "sentinel":
		return cmp.Or(r.byKey[f["instance"]], r.byKey[f["addr"]])
	case e.Kind == event.Sentinel:
		return r.byKey[cmp.Or(f["leader"], f["addr"], f["master_addr"])]
	default:
		return r.byKey[cmp.Or(f["leader"], f["peer"], f["node"], f["addr"], f["master"], f["lost"])]
	}
}

// vote returns the voter and the candidate, if an entry is a vote and they are known.
func (r *Report) vote(e *Entry) (from, to *Node) {
	switch e.name() {
	case event.VoteForLeader, event.ClusterVote:
		return e.source.node, r.subject(e)
	case kindPeerVote:
		return r.byKey[e.fields["voter"]], r.subject(e)
	}
	return nil, nil
}
