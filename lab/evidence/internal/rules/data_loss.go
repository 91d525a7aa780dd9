package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// restartsAsReplica finds masters that came back as replicas, although nobody had taken over.
func restartsAsReplica(st *state.State) (all []match) {
	for _, r := range loggedRestarts(st) {
		wasReplaced := r.before.WasReplaced || r.after.WasReplaced
		if !wasReplaced && r.after.Ready.Role == 'S' && len(r.after.Copies) > 0 {
			m := saying(r.node).about(r.node).at(r.after.Ready)
			all = append(all, m.quoting(r.before.Last.Quote, r.after.Copies[0].Begin.Quote))
		}
	}
	return all
}

// inCopy is the test for one way in which a full resync erases data.
type inCopy int

const (
	harmlessCopy inCopy = iota
	copiedEmptyMaster
	copiedWipedMaster // clients have written to it since, so it wasn't empty
	overwroteMaster
	overwroteWritableReplica
	shrankOldMaster
)

func (t inCopy) matches(st *state.State, _ *rule) (all []match) {
	for _, n := range st.Nodes {
		for _, r := range n.Runs {
			for _, c := range r.Copies {
				if judgeCopy(st, n, c) != t {
					continue
				}
				m := saying(n).about(n).at(c.Begin).
					quoting(c.KeysBefore.QuoteOrNone(), c.Request.QuoteOrNone(), c.Begin.Quote, c.Keys.QuoteOrNone())
				switch t {
				case shrankOldMaster:
					m.args = append(m.args, c.KeysBefore.KeyCount(), c.Keys.KeyCount())
				case overwroteWritableReplica:
					m.quotes = []state.Quote{c.Begin.Quote, n.Now().Reply.InfoQuotes["slave_read_only"]}
				}
				all = append(all, m)
			}
		}
	}
	return all
}

func judgeCopy(st *state.State, n *state.Node, c state.FullSync) inCopy {
	const idleOffset = 200 // a few pings
	had, has := c.KeysBefore.KeyCount(), c.Keys.KeyCount()
	requested, offered := c.Request.ReplicationOffset(), c.Begin.ReplicationOffset()
	hadData := had > 0 || requested > idleOffset
	wentBack := hadData && !c.WasReplaced && (offered >= 0 || c.IsSameMaster) && requested > 2*offered
	hasWritten := n.Now().Reply != nil && n.Now().Reply.Writes() > 0
	isJudgedByWatcher := c.IsSameMaster && c.Master != nil && len(st.Observed(c.Master).CheckedRestarts) > 0
	switch {
	case has == 0 && isJudgedByWatcher:
		return harmlessCopy
	case has == 0 && (had > 0 || wentBack) && (!st.IsCluster || !c.WasMaster):
		return copiedEmptyMaster
	case st.Observed(n).WasEmpty:
		return harmlessCopy
	case c.WasMaster && (hadData || hasWritten && has == 0) && !st.IsCluster && len(n.Groups)+len(n.Sentinels) == 0:
		return overwroteMaster
	case c.Request != nil && n.Reports("slave_read_only", "0"):
		return overwroteWritableReplica
	case st.IsPractice && c.HadSynced && isFirstCopyOfWipe(st, n, c):
		return copiedWipedMaster
	case c.WasReplaced && !c.HadSynced && has >= 0 && has < had: // a count from its time as a replica is too old
		return shrankOldMaster
	}
	return harmlessCopy
}

// isFirstCopyOfWipe reports whether a replica has copied its master for the first time since that restarted empty.
func isFirstCopyOfWipe(st *state.State, n *state.Node, c state.FullSync) bool {
	if !c.IsSameMaster || c.WasReplaced || len(st.Observed(c.Master).CheckedRestarts) > 0 {
		return false
	}
	isLater := func(e *state.Entry) bool { return !e.At.Before(c.Begin.At) }
	hasEnded := slices.ContainsFunc(n.EntriesOf(event.LinkUp), isLater)
	return hasEnded && slices.ContainsFunc(loggedRestarts(st), func(r loggedRestart) bool {
		start := r.after.Start.At
		first := lists.First(n.EntriesOf(event.FullSync), func(e *state.Entry) bool { return !e.At.Before(start) })
		hasRestartedToo := slices.ContainsFunc(n.Runs, func(own *state.Run) bool {
			return own.Start != nil && own.Start.At.After(r.before.Last.At)
		})
		return r.node == c.Master && r.after.Loaded == nil && !r.hasSuccessor() && first == c.Begin && !hasRestartedToo
	})
}

// inPromotion is the test for one way in which a replica is behind when it becomes a master.
type inPromotion int

const (
	wasCurrent inPromotion = iota
	neverSynced
	mayNeverHaveSynced
	wasCutOff
	mayHaveBeenCutOff
)

func (t inPromotion) matches(st *state.State, _ *rule) (all []match) {
	for _, p := range st.Promotions {
		if judgePromotion(st, p) != t {
			continue
		}
		m := saying(p.Node).at(p.At)
		switch t {
		case neverSynced, mayNeverHaveSynced:
			m = m.about(p.Node, p.Old).quoting(p.Before.Run.Start.Quote, p.Before.Run.Keys.QuoteOrNone())
		case wasCutOff:
			m = m.about(p.Node, p.Old).quoting(p.Dropped.QuoteOrNone(), p.Before.Lost.QuoteOrNone())
		default:
			m = m.quoting(p.Dropped.QuoteOrNone())
		}
		all = append(all, m.quoting(p.At.Quote))
	}
	return all
}

func judgePromotion(st *state.State, p state.Promotion) inPromotion {
	s, lost, oldRun := p.Before, p.Dropped, p.Old.Now().Run
	isKnown := s.Run != nil && s.Status != state.LinkUp && p.Node.LogsAt(p.At.At)
	isRefused := slices.ContainsFunc(s.Failures(), func(e *state.Entry) bool { return e.Kind == kinds.ReplicaAuth })
	lag := 3 * time.Second // the promotion itself ends the link, and other nodes log it later
	if p.At.Source.Node == p.Node {
		lag = time.Second / 2
	}
	showsNoSync := isKnown && s.Run.Start != nil && !p.HadSynced && s.Dial.Line > 0
	wasDropped := lost != nil && p.At.At.Sub(lost.At) > lag
	switch {
	case showsNoSync && p.Node.LogAt(p.At.At).File == s.Run.Start.Quote.File:
		return neverSynced
	case showsNoSync && !isRefused: // a rotated part with the sync may be missing
		return mayNeverHaveSynced
	case p.OldRun.Demoted != nil && p.OldRun.Demoted.At.After(p.At.At):
		// it has rejoined without a restart, so its offset shows what was lost
		return wasCurrent
	case isKnown && isRefused, wasDropped && state.AreComparable(lost, p.At) && (isKnown || st.Subject(lost) == p.Node):
		return wasCutOff
	case wasDropped, oldRun != nil && oldRun.LostReplica != nil && !state.AreComparable(oldRun.LostReplica, p.At):
		return mayHaveBeenCutOff
	}
	return wasCurrent
}

// inDivergence is the test for a node that had more of the replication stream than the replica that was promoted. Pings
// and the sentinels' hello messages are part of that stream, so a planned failover without any writes has a small
// difference too.
type inDivergence int

const (
	onlyMessages inDivergence = iota
	maybeMessages
	moreThanMessages
	splitBrainWrites // a watcher has seen the partition, and a client misses writes
)

func (t inDivergence) matches(st *state.State, _ *rule) (all []match) {
	for _, e := range st.Timeline {
		if e.Kind != kinds.Diverged {
			continue
		}
		n := e.Source.Node
		m, judged := saying(e.Surplus, n), judgeDivergence(st, e, e.Surplus)
		if old := splitBrainLoser(st, n); old != nil {
			m, judged = saying(old, n), splitBrainWrites
		}
		if judged == t {
			all = append(all, m.about(n).at(e).quoting(e.Quote))
		}
	}
	return all
}

// splitBrainLoser returns the node that a master replaced during a partition, if that node has become its replica and
// writes are missing. Otherwise it returns nil.
func splitBrainLoser(st *state.State, master *state.Node) *state.Node {
	old := lists.Last(lists.Filter(st.Promotions, func(p state.Promotion) bool { return p.Node == master })).Old
	if old == nil || !st.Observed(master).LacksWrites || !st.Observed(old).WasCutOff || old.Now().Master != master {
		return nil
	}
	return old
}

func judgeDivergence(st *state.State, e *state.Entry, extra int64) inDivergence {
	const helloBytes, helloPeriod, pingBytes = 130, 2, 14
	n, seconds, sentinels, isPromoted := e.Source.Node, int64(15), int64(0), false
	for _, p := range st.Promotions {
		if p.Node == n && !p.At.At.After(e.At) && !e.Untimed {
			seconds, isPromoted = int64(e.At.Sub(p.At.At)/time.Second), true
		}
	}
	for _, o := range st.Nodes {
		if o.IsSentinel {
			sentinels++
		}
	}
	if !st.IsCluster && n.Now().Reply == nil { // their logs may be missing
		sentinels = max(sentinels, 3)
	}
	hellos := sentinels*(seconds/helloPeriod+1) + min(sentinels, 1) // the leader sends one more at the promotion
	chatter := hellos*int64(helloBytes+len(lists.Last(n.Groups))) + pingBytes*(seconds+2)
	isPlanned := slices.ContainsFunc(st.Failovers, func(f state.Failover) bool { return f.Manual && f.New == n.Name })
	isRestart := !isPromoted && n.Part != state.NewMaster && len(n.Runs) > 1 // the rules for restarts judge that
	// for how many seconds the old master may have been
	var frozen int64
	for _, f := range st.Failovers {
		if f.New == n.Name && !f.Start().After(e.At) {
			frozen = int64(cmp.Or(f.NoMaster, st.DownAfter(f.Name)) / time.Second)
		}
	}
	const queued = 20 // a frozen master gets a hello ten times a second
	switch {
	case extra <= chatter, isRestart:
		return onlyMessages
	case extra <= queued*(chatter+sentinels*helloBytes*(frozen/helloPeriod+1)) && sentinels > 0 && !isPlanned:
		return maybeMessages
	}
	return moreThanMessages
}
