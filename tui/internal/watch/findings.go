package watch

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/tui/internal/watch/judging"
)

// Reason says why a problem has ended. That nobody sees it any more is not a reason.
type Reason string

// The reasons.
const (
	Refuted     Reason = "refuted"      // the nodes that showed it, and those that it is about, have replied since
	FileChanged Reason = "file-changed" // the file that it was about
	Unlisted    Reason = "unlisted"     // its node has stopped, and that node's peers no longer list it
	Dismissed   Reason = "dismissed"    // by the user
	Outdated    Reason = "outdated"     // of a failed start: the user has moved on, and no node shows that it works
)

// reasonTime is how long snapshots keep the reason of an ended problem, for a reader who misses some.
const reasonTime = time.Minute

// ledger gives problems their IDs, and remembers why they ended.
type ledger struct {
	lastID int
	ended  []ending
}

type ending struct {
	id     int
	reason Reason
	at     time.Time
}

func (l *ledger) newID() int {
	l.lastID++
	return l.lastID
}

func (l *ledger) end(id int, reason Reason, now time.Time) {
	l.ended = append(l.ended, ending{id, reason, now})
}

// reasons returns those of the problems that have ended lately, by ID.
func (l *ledger) reasons(now time.Time) map[int]Reason {
	l.ended = slices.DeleteFunc(l.ended, func(e ending) bool { return now.Sub(e.at) > reasonTime })
	reasons := map[int]Reason{}
	for _, e := range l.ended {
		reasons[e.id] = e.reason
	}
	return reasons
}

// finding is a problem from the rules, followed over time.
type finding struct {
	Problem
	judging.Track
	witnesses []*node // that answered when the rules last found it
	subjects  []*node // that it is about, and that didn't answer then
}

// verdict is one application of the rules to a group.
type verdict struct {
	problems  []Problem
	witnesses []*node // whose replies they got
	at        time.Time
	isRepeat  bool // the group is as it was the time before
}

// take updates a group's findings. One that was shown stays until there is a reason for it to end.
func (l *ledger) take(g *group, v verdict) {
	var found []*finding
	missing := slices.Clone(g.found)
	for _, p := range v.problems {
		f := judging.See(&missing, p.Kind, p.Nodes, v.at)
		if p.ID = f.ID; p.ID == 0 {
			p.ID = l.newID()
		}
		f.Problem, f.witnesses, f.subjects = p, v.witnesses, g.missingSubjects(p, v)
		found = append(found, f)
	}
	for _, f := range missing {
		reason := f.whyEnded(v)
		switch {
		case !f.IsShown:
		case reason == Refuted && g.awaitsSync(f):
			f.LastSeen = f.SeenAt
			found = append(found, f)
		case reason == "":
			f.LastSeen, f.IsSymptom = f.SeenAt, false
			found = append(found, f)
		case reason == Refuted && f.awaitsReply(), v.isRepeat && f.Linger(v.at):
			found = append(found, f)
		default:
			l.end(f.ID, reason, v.at)
		}
	}
	g.found = found
}

// missingSubjects returns the nodes that a problem is about, and that gave no reply. An address that has never been
// reachable is left out, since no reply may ever come from it.
func (g *group) missingSubjects(p Problem, v verdict) []*node {
	return slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool {
		canReply := n.reply != nil || n.isOwn() || n.wasNeeded && n.refuses()
		return !canReply || slices.Contains(v.witnesses, n) || !slices.ContainsFunc(p.Nodes, n.isAt)
	})
}

// whyEnded returns the reason why the rules no longer find it, or "" if they may only lack a reply.
func (f *finding) whyEnded(v verdict) Reason {
	if f.Kind == kinds.RefusedCommand { // it was an event, so nothing can still be wrong
		return Refuted
	}
	reason := Refuted
	for _, n := range slices.Concat(f.witnesses, f.subjects) {
		n = cmp.Or(n.sameAs, n)
		switch {
		case n.answers(): // it may be in another group by now
		case n.isDismissed:
			reason = Dismissed
		case n.isUnlisted():
			reason = Unlisted
		case f.mayDoWithout(n, v), f.endsWithFailover(n):
		default:
			return ""
		}
	}
	if len(v.witnesses) == 0 && reason == Refuted {
		return ""
	}
	return reason
}

// awaitsReply reports whether a node that the finding is about hasn't replied since. It may just have frozen.
func (f *finding) awaitsReply() bool {
	return slices.ContainsFunc(f.witnesses, func(n *node) bool {
		n = cmp.Or(n.sameAs, n)
		return n.answers() && n.reply.At.Before(f.SeenAt) && slices.ContainsFunc(f.Nodes, n.isAt)
	})
}

// absenceKinds are the findings that say no more than that a node doesn't answer.
var absenceKinds = []kinds.Kind{kinds.Suspended, kinds.Stalled, kinds.NodeDown, kinds.FailedNode}

// endsWithFailover reports whether a finding was about a dead master's place, which a successor has taken.
func (f *finding) endsWithFailover(n *node) bool {
	return n.isReplaced && slices.Contains(f.subjects, n) && !slices.Contains(absenceKinds, f.Kind)
}

// mayDoWithout reports whether the replies can refute a finding although one of its witnesses is missing: it neither
// quotes that node nor is about it, and the nodes that it is about have replied.
func (f *finding) mayDoWithout(n *node, v verdict) bool {
	isMissing := func(addr string) bool {
		return !slices.ContainsFunc(v.witnesses, func(w *node) bool { return w.isAt(addr) })
	}
	basis := slices.Concat(f.Nodes, f.sources)
	return len(basis) > 0 && !slices.ContainsFunc(basis, n.isAt) && !slices.ContainsFunc(basis, isMissing)
}

// isAt reports whether an address means the node.
func (n *node) isAt(addr string) bool { return addr == n.addr || slices.Contains(n.namedAs, addr) }

// isUnlisted reports whether a node has stopped, and the peers that it named go on without it.
func (n *node) isUnlisted() bool {
	wasOnlyNamed := n.reply == nil && !n.isOwn()
	return n.refuses() && len(n.namedAs) == 0 && (wasOnlyNamed || slices.ContainsFunc(n.peers, (*node).answers))
}

// handOver moves the findings of a group that no longer exists to the group that has one of its nodes now.
func (l *ledger) handOver(old *group, groups []*group, now time.Time) {
	g := groupWith(groups, old.nodes...)
	if g != nil {
		g.found = append(g.found, old.found...)
		return
	}
	reason := Refuted // its addresses have turned out to be those of other nodes, or of none
	if slices.ContainsFunc(old.nodes, func(n *node) bool { return n.isDismissed }) {
		reason = Dismissed
	}
	for _, f := range old.found {
		l.end(f.ID, reason, now)
	}
}

func (g *group) sharesNodeWith(nodes []*node) bool {
	return slices.ContainsFunc(nodes, func(n *node) bool { return slices.Contains(g.nodes, n) })
}

// dismiss ends the findings that no reply shows any more.
func (l *ledger) dismiss(g *group, now time.Time) {
	g.found = slices.DeleteFunc(g.found, func(f *finding) bool {
		if !f.LastSeen.IsZero() {
			l.end(f.ID, Dismissed, now)
		}
		return !f.LastSeen.IsZero()
	})
}
