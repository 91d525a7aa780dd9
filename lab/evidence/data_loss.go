package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
)

// inRestart is the test for one way in which a master comes back as a master without its data.
type inRestart int

const (
	keptData inRestart = iota
	becameReplica
	ignoredSnapshot
	ignoredAOF
	missedFiles
	loadedNothing
	loadedOldAOF
	loadedOldSnapshot
)

func (t inRestart) matches(st *state, _ *rule) (all []match) {
	for _, n := range st.Nodes {
		var before *run // the last one that served clients
		for _, r := range n.runs {
			if before != nil && before.lastRole == view.Master && r.start != nil && r.ready != nil && !n.isSentinel && judgeRestart(before, r) == t {
				all = append(all, saying(n).about(n).at(r.ready).quoting(t.quotes(before, r)...))
			}
			if r.ready != nil || r.start == nil {
				before = r
			}
		}
	}
	return all
}

func (t inRestart) quotes(before, r *run) []Quote {
	quotes := []Quote{before.last.Quote, r.start.Quote, r.snapshot.quote(), r.loaded.quote(), r.ready.Quote}
	switch t {
	case becameReplica:
		return []Quote{before.last.Quote, r.copies[0].begin.Quote}
	case ignoredSnapshot:
		return append(quotes, r.newAOF.Quote)
	case ignoredAOF:
		return append(quotes, before.newAOF.Quote)
	}
	return quotes
}

func judgeRestart(before, r *run) inRestart {
	isSoonReplaced := r.wasReplaced && r.last.At.Sub(r.ready.At) < time.Minute || r.demoted != nil && r.demoted.At.Sub(r.ready.At) < time.Minute
	isAOF := r.loaded != nil && strings.Contains(r.loaded.Quote.Text, "append only")
	isOlder := before.finalRDB != nil && r.snapshot != nil && !r.snapshot.Untimed &&
		before.finalRDB.At.Sub(r.snapshot.At.Add(-time.Duration(r.snapshot.number("age "))*time.Second)) > time.Second
	switch {
	case !before.wasReplaced && !r.wasReplaced && r.ready.role == 'S' && len(r.copies) > 0:
		return becameReplica
	case before.wasReplaced, isSoonReplaced, r.ready.role == 'S', r.demoted == nil && r.lastRole == view.Replica:
		return keptData
	case r.loaded == nil && r.newAOF != nil && before.finalRDB != nil && before.finalAOF == nil:
		return ignoredSnapshot
	case r.loaded != nil && !isAOF && before.newAOF != nil && before.finalRDB == nil:
		return ignoredAOF
	case r.loaded == nil && (before.finalRDB != nil || before.finalAOF != nil):
		return missedFiles
	case r.loaded == nil:
		return loadedNothing
	case isAOF && before.finalRDB != nil && before.finalAOF == nil:
		return loadedOldAOF
	case !isAOF && (before.finalRDB == nil || isOlder):
		return loadedOldSnapshot
	}
	return keptData
}

// inCopy is the test for one way in which a full resync erases data.
type inCopy int

const (
	harmlessCopy inCopy = iota
	copiedEmptyMaster
	overwroteMaster
	overwroteWritableReplica
	shrankOldMaster
)

func (t inCopy) matches(st *state, _ *rule) (all []match) {
	for _, n := range st.Nodes {
		for _, r := range n.runs {
			for _, c := range r.copies {
				if st.judgeCopy(n, c) != t {
					continue
				}
				m := saying(n).about(n).at(c.begin).quoting(c.keysBefore.quote(), c.request.quote(), c.begin.Quote, c.keys.quote())
				if t == shrankOldMaster {
					m.args = append(m.args, c.keysBefore.number("loaded: "), c.keys.number("loaded: "))
				} else if t == overwroteWritableReplica {
					m.quotes = []Quote{c.begin.Quote, n.now().reply.infoQuotes["slave_read_only"]}
				}
				all = append(all, m)
			}
		}
	}
	return all
}

func (st *state) judgeCopy(n *Node, c fullSync) inCopy {
	const idleOffset = 200 // a few pings
	had, has := c.keysBefore.number("loaded: "), c.keys.number("loaded: ")
	offset := func(e *Entry) int64 {
		return e.number(e.quote().Text[:strings.LastIndexByte(e.quote().Text, ':')+1])
	}
	hadData := had > 0 || offset(c.request) > idleOffset
	wentBack := hadData && !c.wasReplaced && (offset(c.begin) >= 0 || c.isSameMaster) && offset(c.request) > 2*offset(c.begin)
	hasWritten := n.now().reply != nil && n.now().reply.writes() > 0
	switch {
	case has == 0 && (had > 0 || wentBack) && !(st.isCluster && c.wasMaster):
		return copiedEmptyMaster
	case st.observed(n).WasEmpty:
		return harmlessCopy
	case c.wasMaster && (hadData || hasWritten && has == 0) && !st.isCluster && len(n.groups)+len(n.sentinels) == 0:
		return overwroteMaster
	case c.request != nil && n.reports("slave_read_only", "0"):
		return overwroteWritableReplica
	case c.wasReplaced && has >= 0 && has < had:
		return shrankOldMaster
	}
	return harmlessCopy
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

func (t inPromotion) matches(st *state, _ *rule) (all []match) {
	for _, p := range st.promotions {
		if st.judgePromotion(p) != t {
			continue
		}
		m := saying(p.node).at(p.at)
		switch t {
		case neverSynced, mayNeverHaveSynced:
			m = m.about(p.node, p.old).quoting(p.before.run.start.Quote, p.before.run.keys.quote())
		case wasCutOff:
			m = m.about(p.node, p.old).quoting(p.dropped.quote(), p.before.lost.quote())
		default:
			m = m.quoting(p.dropped.quote())
		}
		all = append(all, m.quoting(p.at.Quote))
	}
	return all
}

func (st *state) judgePromotion(p promotion) inPromotion {
	s, lost, oldRun := p.before, p.dropped, p.old.now().run
	isKnown := s.run != nil && s.status != linkUp && p.node.logsAt(p.at.At)
	isRefused := slices.ContainsFunc(s.failures(), func(e *Entry) bool { return e.Kind == kindAuth })
	lag := 3 * time.Second // the promotion itself ends the link, and other nodes log it later
	if p.at.source.node == p.node {
		lag = time.Second / 2
	}
	showsNoSync := isKnown && s.run.start != nil && !p.hadSynced && s.dial.Line > 0
	wasDropped := lost != nil && p.at.At.Sub(lost.At) > lag
	switch {
	case showsNoSync && p.node.logAt(p.at.At).file == s.run.start.Quote.File:
		return neverSynced
	case showsNoSync && !isRefused: // a rotated part with the sync may be missing
		return mayNeverHaveSynced
	case p.oldRun.demoted != nil && p.oldRun.demoted.At.After(p.at.At): // it has rejoined without a restart, so its offset shows what was lost
		return wasCurrent
	case isKnown && isRefused, wasDropped && areComparable(lost, p.at) && (isKnown || st.subject(lost) == p.node):
		return wasCutOff
	case wasDropped, oldRun != nil && oldRun.lostReplica != nil && !areComparable(oldRun.lostReplica, p.at):
		return mayHaveBeenCutOff
	}
	return wasCurrent
}

// inDivergence is the test for a node that had more of the replication stream than the replica that was promoted. Pings and the
// sentinels' hello messages are part of that stream, so a planned failover without any writes has a small difference too.
type inDivergence int

const (
	onlyMessages inDivergence = iota
	maybeMessages
	moreThanMessages
)

func (t inDivergence) matches(st *state, _ *rule) (all []match) {
	for _, e := range st.Timeline {
		if e.Kind != kindDiverged {
			continue
		}
		if extra := e.number("ID was ") - e.number("up to "); st.judgeDivergence(e, extra) == t {
			all = append(all, saying(extra, e.source.node).about(e.source.node).at(e).quoting(e.Quote))
		}
	}
	return all
}

func (st *state) judgeDivergence(e *Entry, extra int64) inDivergence {
	const helloBytes, helloPeriod, pingBytes = 130, 2, 14
	n, seconds, sentinels, isPromoted := e.source.node, int64(15), int64(0), false
	for _, p := range st.promotions {
		if p.node == n && !p.at.At.After(e.At) && !e.Untimed {
			seconds, isPromoted = int64(e.At.Sub(p.at.At)/time.Second), true
		}
	}
	for _, o := range st.Nodes {
		if o.isSentinel {
			sentinels++
		}
	}
	if !st.isCluster && n.now().reply == nil { // their logs may be missing
		sentinels = max(sentinels, 3)
	}
	hellos := sentinels*(seconds/helloPeriod+1) + min(sentinels, 1) // the leader sends one more at the promotion
	chatter := hellos*int64(helloBytes+len(lastOf(n.groups))) + pingBytes*(seconds+2)
	isPlanned := slices.ContainsFunc(st.Failovers, func(f Failover) bool { return f.Manual && f.New == n.Name })
	isRestart := !isPromoted && n.part != partNew && len(n.runs) > 1 // the rules for restarts judge that
	var frozen int64                                                 // for how many seconds the old master may have been
	for _, f := range st.Failovers {
		if f.New == n.Name && !f.start().After(e.At) {
			frozen = int64(cmp.Or(f.NoMaster, st.downAfter(f.Name)) / time.Second)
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
