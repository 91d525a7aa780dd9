package state

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Outcome is how a failover ended.
type Outcome string

// The outcomes.
const (
	Replaced  Outcome = "replaced"  // a replica took over
	Recovered Outcome = "recovered" // the master came back first
	Blocked   Outcome = "blocked"   // a rule prevented it, and the evidence shows no later success
	Unknown   Outcome = "unknown"   // the evidence ends, or lacks the log that would tell
)

// Failover is a master's failure or planned replacement.
type Failover struct {
	Name    string     `json:"name,omitempty"` // that sentinels know the master by; "" in a cluster
	Old     string     `json:"old"`            // a node's Name; "" when not known
	New     string     `json:"new,omitempty"`
	Outcome Outcome    `json:"outcome"`
	Manual  bool       `json:"manual,omitempty"`
	Rule    kinds.Kind `json:"rule,omitempty" anonymize:"no"` // that blocked or delayed it
	Stages  []Stage    `json:"stages"`                        // never nil

	// NoMaster is a lower bound for the time without a reachable master, measured between the two lines in
	// NoMasterEvidence.
	NoMaster         time.Duration `json:"no_master_ns,omitempty"`
	NoMasterEvidence []Quote       `json:"no_master_evidence,omitempty"`

	Lanes view.Failover `json:"-"` // the stages, for pictures. They have their texts only in a report

	IsCluster bool    `json:"-"`
	Blocker   Blocker `json:"-" anonymize:"no"`
	Outvoted  Blocker `json:"-" anonymize:"no"` // of a suspicion that no other sentinel shared
	IsOver    bool    `json:"-"`                // later replies show a master for its data
}

// Stage is a step of a failover. Its Name is one of package view's stages.
type Stage struct {
	Name  string    `json:"name"`
	Node  string    `json:"node"`
	At    time.Time `json:"at"`
	Quote Quote     `json:"quote"`
}

// findFailovers lists the failovers in the logs by time, and then those that only files and replies show.
func (r *reducer) findFailovers() {
	r.findSentinelFailovers()
	r.findClusterFailovers()
	slices.SortStableFunc(r.Failovers, func(x, y Failover) int { return x.Start().Compare(y.Start()) })
	for i := range r.Failovers {
		f := &r.Failovers[i]
		f.IsOver = f.IsOver || f.Rule == kinds.Promotion &&
			slices.ContainsFunc(r.Failovers[i+1:], func(o Failover) bool { return o.Name == f.Name && o.Outcome == Replaced })
	}
	for _, group := range r.Watches() {
		for _, w := range group {
			r.findReportedFailure(w)
		}
	}
}

// addFailover completes a failover from its Lanes and its blocker.
func (r *reducer) addFailover(f Failover, v Blocker) {
	f.Rule, f.Blocker = v.Rule, v
	if f.Outcome == Unknown && v.Rule != "" {
		f.Outcome = Blocked
	}
	f.Stages = make([]Stage, len(f.Lanes.Stages))
	for i, s := range f.Lanes.Stages {
		f.Stages[i] = Stage{Name: s.Name, Node: s.Node, At: s.At, Quote: r.EntryOf(s).Quote}
		f.Lanes.Stages[i].After = s.At.Sub(f.Lanes.Stages[0].At)
	}
	r.outcomes[f.Old] = f.Outcome
	if r.isServedAfter(f) {
		// No reply shows whether a replica can be promoted now.
		f.IsOver, r.outcomes[f.Old] = f.Rule != kinds.Promotion, Recovered
	}
	if !f.IsCluster && r.isDropped(f.Name) {
		f.IsOver, r.outcomes[f.Old] = true, Recovered
	}
	r.Failovers = append(r.Failovers, f)
}

// isServedAfter reports whether later replies show a master for the data of a failover, which nobody considers down.
// Once it has ended, a master that is down now is another failure.
func (st *State) isServedAfter(f Failover) bool {
	last, old := st.LastEntry(f), st.ByName[f.Old]
	at, isCollected := st.LastReplyTime(true)
	switch {
	case last == nil || !isCollected || !st.IsLater(at, last):
		return false
	case f.Outcome == Replaced || f.Outcome == Recovered:
		return true
	case f.IsCluster:
		return st.areSlotsServed() || old.Now().Reply != nil && old.Now().Reply.IsCollected && len(st.Snapshots) > 0 &&
			old.Now().Role == view.Replica
	}
	isServed := false
	for _, n := range st.Nodes {
		if w := n.Watches[f.Name]; w != nil && w.IsFrom(ReplySource) {
			if w.DownQuote.Line > 0 && st.NameOf(w.Addr) == f.Old {
				return false
			}
			isServed = true
		}
	}
	return isServed
}

// findReportedFailure adds the failure of a master that a sentinel's reply calls down, unless the logs have it or the
// master answers too.
func (r *reducer) findReportedFailure(w *Watch) {
	if w.DownQuote.Line == 0 || w.IsFrom(LogSource) || r.HasFailover(r.NameOf(w.Addr), false) || w.IsCutOffFrom(w.Master) {
		return
	}
	v := w.JudgeVoters()
	if v.Rule == "" && r.LacksReplica(w) {
		v = Blocker{Rule: kinds.NoReplica, Evidence: []Quote{w.ReplicaCountQuote}, Unfit: w.Replicas, DownFor: w.DownFor,
			Text: say.Textf("%s knows no replica that it could promote.", "%s 已知的从节点里没有可以提升的。", w.Sentinel)}
	}
	v.MayRun = w.HasNeverReached()
	v.Evidence = append([]Quote{w.DownQuote}, v.Evidence...)
	r.addFailover(Failover{Name: w.Name, Old: r.NameOf(w.Addr), Outcome: Unknown}, v)
}

// Start returns the time of the first stage. A failure that only a snapshot shows comes after all others.
func (f Failover) Start() time.Time {
	if len(f.Lanes.Stages) == 0 {
		return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return f.Lanes.Stages[0].At
}

// measure sets NoMaster. It begins at from, or earlier if a replica lost the master at most lead before.
func (st *State) measure(f *Failover, from, to *Entry, lead time.Duration) {
	var loss *Entry
	for _, e := range st.between(from.At.Add(-lead), from.At) {
		if e.Fields["lost"] != "" && st.NameOf(e.Fields["lost"]) == f.Old {
			loss = e
		} else if loss != nil && e.Node == loss.Node && e.showsLink() {
			loss = nil
		}
	}
	if from = cmp.Or(loss, from); to.At.After(from.At) {
		f.NoMaster, f.NoMasterEvidence = to.At.Sub(from.At), []Quote{from.Quote, to.Quote}
	}
}
