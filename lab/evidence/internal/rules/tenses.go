package rules

import (
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/view"
)

// Tense says when a finding holds, which decides its weight.
type Tense string

// The tenses, the worst first.
const (
	Now    Tense = "now"    // the newest evidence shows it
	Latent Tense = "latent" // all works, but the next failure will hurt
	Past   Tense = "past"   // it hurt, and newer evidence shows that it has ended
	Note   Tense = "note"   // it is not a fault of the deployment
)

// IsCurrent reports whether a finding with this tense still needs a repair. The zero value does.
func (t Tense) IsCurrent() bool { return t != Past && t != Note }

func (t Tense) rank() int { return slices.Index([]Tense{Now, Latent, Past, Note}, t) }

// ending returns the tense that newer evidence gives a match from a log, or "" if it may go on.
// Current replies outrank logs, and logs outrank counters.
type ending func(st *state.State, m match) Tense

func pastIf(hasEnded bool) Tense {
	if hasEnded {
		return Past
	}
	return ""
}

// pastOnceReplied ends a match once collect has asked its writer later. A recovery in its log does too, after a day or
// before a collect that it refused. It is the usual choice.
func pastOnceReplied(st *state.State, m match) Tense {
	at, isCollected := st.LastReplyTime(true)
	hasRecovered := m.hasRecovered && isCollected && st.IsLater(at, m.entry) && !m.entry.Source.Node.Now().IsGone()
	return pastIf(st.IsCollectedAfter(m.entry) || hasRecovered || hasRecoveredLongAgo(st, m))
}

// noteOnceReplied makes a note of trouble that clients cause, once collect has asked later. Until then, it is the
// reader's question.
func noteOnceReplied(st *state.State, m match) Tense {
	if at, ok := st.LastReplyTime(true); ok && st.IsLater(at, m.entry) {
		return Note
	}
	return ""
}

// pastOnceRecovered also waits for a restart or one of inLog.endLines, since no reply would show that the trouble goes
// on.
func pastOnceRecovered(st *state.State, m match) Tense {
	return pastIf(m.hasRecovered && st.IsCollectedAfter(m.entry) || hasRecoveredLongAgo(st, m))
}

// pastOnceQuiet also waits for twice the last pause between two lines, since a reply between two bursts looks healthy.
func pastOnceQuiet(st *state.State, m match) Tense {
	quiet := st.QuietAfter(m.entry)
	if st.IsPractice { // its reader has just cured the cause, and waits for the finding to go
		m.interval = min(m.interval, 3*time.Second)
	}
	return pastIf(st.IsCollectedAfter(m.entry) && quiet > 2*min(m.interval, state.BurstTime) ||
		quiet > state.Day && !st.IsCollected() && m.hasRecovered)
}

// pastOnceSynced is like pastOnceQuiet for trouble with replication.
func pastOnceSynced(st *state.State, m match) Tense {
	n := m.entry.Source.Node
	if st.QuietAfter(m.entry) > state.Day && st.IsCollectedAfter(m.entry) {
		return Past // whatever ails the link now has another cause
	}
	unsynced := lists.Filter(append(st.ReplicasOf(n), n), isUnsynced)
	if len(unsynced) > 1 && n.Reply().IsMaster() { // its replicas know better since when
		unsynced = slices.DeleteFunc(unsynced, func(r *state.Node) bool { return r == n })
	}
	lastingLink := state.BurstTime // a replica notices the end of its link only after it has loaded a snapshot
	if st.IsPractice {
		lastingLink = lastingPracticeLink + m.interval
	}
	mayStillSuffer := func(r *state.Node) bool {
		downFor, isKnown := r.Reply().LinkDownFor()
		return !isKnown || st.QuietAfter(m.entry) < downFor+lastingLink
	}
	if slices.ContainsFunc(unsynced, mayStillSuffer) && !m.hasRecovered {
		return ""
	}
	return pastOnceQuiet(st, m)
}

// lastingPracticeLink is how long a learner's link must work, so that its next break counts as new trouble.
const lastingPracticeLink = 15 * time.Second

// pastOnceLoggedIn also ends a refused login of a node that has synced since, and was gone when collect asked. While
// its master is out of reach, the login is only the next problem.
func pastOnceLoggedIn(st *state.State, m match) Tense {
	s := m.entry.Source.Node.Now()
	switch {
	case pastOnceSynced(st, m) == Past, m.hasRecovered && st.IsCollected() && s.IsGone():
		return Past
	case st.IsCollected() && hasDialFailedAfter(m.entry, s.Failures()):
		return Latent
	}
	return ""
}

// wasOutlived reports whether a node that no longer answers its watcher went on doing so well after an entry. The
// watcher has judged that entry by those replies, and their end must not revive it.
func wasOutlived(st *state.State, e *state.Entry) bool {
	const margin = 6 * time.Second // a server retries a failed save every five seconds
	last := st.Observed(e.Source.Node).LastReply
	return !last.IsZero() && !e.IsFatal && st.IsLater(last.Add(-margin), e)
}

func isUnsynced(n *state.Node) bool {
	s := n.Reply()
	if s.Source == nil {
		return false
	}
	fullSyncs, _ := s.Growth(func(s *state.Source) int64 { return view.Number(s.Info, "sync_full", 0) })
	return fullSyncs > 0 || s.Info["master_link_status"] == state.LinkDown ||
		slices.ContainsFunc(s.InfoList("slave"), func(r map[string]string) bool { return r["state"] != "online" })
}

// pastAfterADay is for the loss of a data set. Healthy replies don't bring that back, but in time the application has
// moved on.
func pastAfterADay(st *state.State, m match) Tense {
	return pastIf(st.IsCollectedAfter(m.entry) && st.QuietAfter(m.entry) > state.Day)
}

// hasRecoveredLongAgo reports whether logs alone show the end. If they stop soon after it, their reader is asking about
// that incident.
func hasRecoveredLongAgo(st *state.State, m match) bool {
	return m.hasRecovered && st.QuietAfter(m.entry) > state.Day
}
