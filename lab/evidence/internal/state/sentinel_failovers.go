package state

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// findSentinelFailovers lists the failovers of every master that sentinels' logs mention.
func (r *reducer) findSentinelFailovers() {
	events := r.eventsByMaster()
	for _, name := range slices.Sorted(maps.Keys(events)) {
		for _, lanes := range r.mergeStories(view.Failovers(events[name], name)) {
			r.judgeSentinelFailover(lanes)
		}
	}
}

// eventsByMaster returns the timeline as view.Failovers needs it. Where the evidence lacks the start of an attempt, it
// adds one with Seq 0.
func (st *State) eventsByMaster() map[string][]view.Event {
	type attempt struct{ sentinel, master string }
	events, masterAddr, lastName := map[string][]view.Event{}, map[string]string{}, map[string]string{}
	tried := map[attempt]bool{}
	for i, e := range st.Timeline {
		name, ev := e.Fields["master"], st.event(i)
		n := e.Source.Node
		switch kind := e.Name(); {
		case e.Kind == kinds.Start && lastName[e.Node] != "": // its suspicions end
			name, ev.Kind = lastName[e.Node], view.EventStopped
			delete(tried, attempt{e.Node, name})
		case e.Kind != event.Sentinel:
			continue
		case kind == event.VoteForLeader && len(n.Watches) == 1:
			name = cmp.Or(lastName[e.Node], n.SortedWatches()[0].Name)
		case kind == event.SDownEnd: // the master has answered, which ends the story
			ev.Fields = withField(ev.Fields, "condition", string(view.ConditionRunning))
		case kind == event.ODownEnd: // this alone doesn't show that the master has answered
			ev.Fields = withField(ev.Fields, "condition", string(view.ConditionSilent))
		case kind == event.TryFailover:
			tried[attempt{e.Node, name}] = true
		case kind == event.SwitchMaster &&
			(masterAddr[name] == e.Fields["addr"] || e.Fields["addr"] == e.Fields["master_addr"]):
			delete(tried, attempt{e.Node, name})
		case kind == event.SwitchMaster, kind == event.ElectedLeader, kind == event.PromotedReplica,
			strings.HasPrefix(string(kind), "-failover-abort"):
			if !tried[attempt{e.Node, name}] && (kind != event.SwitchMaster || !tried[attempt{"", name}]) {
				host, port := address.Split(e.Fields["master_addr"])
				events[name] = append(events[name], view.Event{At: e.At, Node: e.Node, Kind: event.Sentinel,
					Fields: map[string]string{"name": event.TryFailover, "payload": "master " + name + " " + host + " " + port}})
			}
			tried[attempt{e.Node, name}] = kind[0] == '+' && kind != event.SwitchMaster
			tried[attempt{"", name}] = tried[attempt{e.Node, name}] // some sentinel leads
			if kind == event.SwitchMaster {
				masterAddr[name] = e.Fields["addr"]
			}
		}
		if name != "" {
			events[name], lastName[e.Node] = append(events[name], ev), name
		}
	}
	return events
}

func withField(fields map[string]string, name, value string) map[string]string {
	more := map[string]string{}
	maps.Copy(more, fields)
	more[name] = value
	return more
}

// addrsOf returns the addresses of the old and the new master.
func (st *State) addrsOf(f view.Failover) (from, to string) {
	for _, s := range f.Stages {
		fields := st.EntryOf(s).Fields
		if from == "" && s.Name != view.StageDemoted {
			from = fields["master_addr"]
		}
		if s.Name == view.StageSwitch {
			return from, fields["addr"]
		} else if s.Name == view.StagePromoted {
			to = fields["addr"]
		}
	}
	return from, to
}

// mergeStories joins what belongs to one failover. A sentinel that is cut off, or whose clock is late, goes on after
// the failover is over.
func (st *State) mergeStories(stories []view.Failover) (merged []view.Failover) {
	var lastFrom, lastTo string
	last := -1 // the latest story in which the master was replaced
	for _, f := range stories {
		if f.Stages = slices.DeleteFunc(f.Stages, func(s view.Stage) bool { return s.Seq == 0 }); len(f.Stages) == 0 {
			continue
		}
		from, to := st.addrsOf(f)
		switch {
		case from == "" || from == to: // some versions log a switch when a host name resolves anew
		case last >= 0 && from == lastFrom && (to == "" || to == lastTo) &&
			f.Stages[0].At.Sub(merged[last].Stages[len(merged[last].Stages)-1].At) < 10*time.Minute:
			joinStages(&merged[last], f)
		case len(merged) > 0 && st.isSameRecovery(merged[len(merged)-1], f):
			joinStages(&merged[len(merged)-1], f)
		default:
			if merged = append(merged, f); f.Replaced() {
				last, lastFrom, lastTo = len(merged)-1, from, to
			}
		}
	}
	return merged
}

func joinStages(f *view.Failover, more view.Failover) {
	f.Stages = append(f.Stages, more.Stages...)
	slices.SortFunc(f.Stages, func(x, y view.Stage) int { return cmp.Compare(x.Seq, y.Seq) })
	f.Stages = slices.CompactFunc(f.Stages, func(x, y view.Stage) bool { return x.Seq == y.Seq })
}

// isSameRecovery reports whether both stories end with the master's return, and the second has no new suspicion. A
// sentinel may log +odown just after another one has heard from the master.
func (st *State) isSameRecovery(f, next view.Failover) bool {
	isRecovery := func(f view.Failover) bool {
		_, isBack := f.First(view.StageBack)
		return isBack && !f.Replaced()
	}
	from, _ := st.addrsOf(f)
	nextFrom, _ := st.addrsOf(next)
	gap := next.Stages[0].At.Sub(f.Stages[len(f.Stages)-1].At)
	return from == nextFrom && isRecovery(f) && isRecovery(next) &&
		(gap < 0 || gap < time.Second && next.Stages[0].Name != view.StageSDown)
}

// ruleOrder lists the rules by how far a failover got before they stopped it.
var ruleOrder = []kinds.Kind{"", kinds.Tilt, kinds.NotAgreed, kinds.NoQuorum, kinds.Cooldown, kinds.Election,
	kinds.NoMajority,
	kinds.OldData, kinds.NoReplica, kinds.Promotion}

// strongestBlocker returns what stopped the attempt that got furthest before the end, which may be nil.
func (st *State) strongestBlocker(f view.Failover, end *Entry) (best Blocker) {
	_, agreed := f.First(view.StageODown)
	_, tried := f.First(view.StageTry)
	for _, s := range f.Stages {
		v, ok := st.blockers[st.EntryOf(s)]
		isNearEnd := end != nil && end.At.Sub(s.At) < time.Second
		switch {
		case isNearEnd && (s.Name != view.StageAbort || s.At.After(end.At)):
		case isNearEnd && f.Replaced() && v.Rule != kinds.NoReplica: // it lost to the sentinel that did the failover
		case s.Name == view.StageElected: // what stopped earlier attempts didn't stop this one
			if end == nil {
				best = Blocker{}
			}
		case !ok, s.Name == view.StageSDown && agreed && (end == nil || v.isWeak),
			s.Name == view.StageODown && tried && end == nil:
		case slices.Index(ruleOrder, v.Rule) > slices.Index(ruleOrder, best.Rule),
			v.Rule == best.Rule && (best.isWeak || len(best.Evidence) == 0):
			best = v
		}
	}
	return best
}

func (r *reducer) judgeSentinelFailover(lanes view.Failover) {
	from, to := r.addrsOf(lanes)
	f := Failover{Name: lanes.Master, Old: r.NameOf(from), New: r.NameOf(to), Outcome: Unknown, Lanes: lanes}
	var suspicion, agreed, end *Entry
	for _, s := range lanes.Stages {
		switch e := r.EntryOf(s); {
		case end != nil:
		case s.Name == view.StageSDown:
			suspicion = e
		case s.Name == view.StageODown:
			agreed = cmp.Or(suspicion, e)
		case s.Name == view.StageTry:
			f.Manual = f.Manual || slices.ContainsFunc(r.between(e.At.Add(-time.Second), e.At), func(o *Entry) bool {
				return o.Kind == kinds.Manual && o.Node == e.Node
			})
		case s.Name == view.StagePromoted || s.Name == view.StageSwitch:
			f.Outcome, end = Replaced, e
		case s.Name == view.StageBack && !lanes.Replaced():
			f.Outcome, end = Recovered, e
		}
	}
	v, lead := r.strongestBlocker(lanes, end), r.DownAfter(f.Name)+2*time.Second
	if late, ok := r.judgeLateSuspicion(lanes); ok && f.Outcome == Replaced {
		if lead += tiltTime; v.Rule == "" || v.Rule == kinds.Election {
			v = late
		}
	}
	if f.Outcome == Recovered && v.isWeak { // a sentinel that loses sight of a healthy master is meant to be outvoted
		v.Evidence = append(v.Evidence, end.Quote)
		f.Outvoted, v = v, Blocker{}
	}
	// until then, a sentinel doesn't log that the master is back
	isTilt := func(e *Entry) bool { return e.Name() == event.TiltEnd }
	if end != nil && agreed != nil && AreComparable(agreed, end) &&
		(f.Outcome == Replaced || !slices.ContainsFunc(r.between(agreed.At, end.At), isTilt)) {
		r.measure(&f, agreed, end, lead)
	}
	r.addFailover(f, v)
}

// DefaultDownAfter is Sentinel's default for down-after-milliseconds.
const DefaultDownAfter = 30 * time.Second

// DownAfter returns the longest down-after-milliseconds for a master, or its default.
func (st *State) DownAfter(name string) time.Duration {
	return cmp.Or(st.downAfters[name], DefaultDownAfter)
}

// LastEntry returns nil for a failure that only replies show.
func (st *State) LastEntry(f Failover) *Entry {
	if len(f.Lanes.Stages) == 0 {
		return nil
	}
	return st.EntryOf(f.Lanes.Stages[len(f.Lanes.Stages)-1])
}
