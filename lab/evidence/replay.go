package evidence

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Replay gives the state of the deployment after each entry of a report's timeline. It assumes nothing from later
// lines, except that the ranges of slots are those of the last snapshot.
type Replay struct {
	report    *Report
	state     *state.State
	published map[*state.Entry]*Entry
	byQuote   map[Quote]int // indexes of the timeline

	spans    []span // of each failover
	stages   map[int]stageRef
	owners   map[*Node]state.Series[*Node] // by the last owner of some slots: who had them when
	findings map[int]*Finding              // by the last entry that a finding quotes
}

// Moment is what the evidence shows at one entry of the timeline.
type Moment struct {
	Entry    *Entry // nil for the last moment, which also has what files and replies say
	Sentence Text
	Subject  string // the node that the entry is about, if that isn't its writer

	// View has zero values for what is not known. A node that others report down is Silent. If sentinels monitor several
	// masters, an entry's View has only the one that they last wrote about.
	View   view.View
	Marks  map[string]Text // by node: how it is reported down, or its part in a failover
	Former map[string]bool // the masters that were replaced, and whose present role is unknown
	Slots  []view.Owned    // all slots, lowest first; Node is "" if the owner is unknown

	Failover int           // its index in Report.Failovers, or -1
	Stage    string        // the stage of that failover which the entry is; "" for none
	Lanes    view.Failover // the stages so far
	// what blocked the failover, once its evidence is complete; or else a finding that ends with this entry
	Finding *Finding
}

// span is the moments of a failover.
type span struct {
	first, last int
	lastStage   int // last is later if the failover is still open at the end
	promotion   int // the entry that shows the new master, or -1
	finding     *Finding
	findingFrom int
}

type stageRef struct {
	failover int
	name     string
}

// Replay prepares the report for stepping through it. To replay an anonymized report, call Anonymize first.
func (r *Report) Replay() *Replay {
	p := &Replay{
		report: r, state: cmp.Or(r.state, new(state.State)), published: map[*state.Entry]*Entry{}, byQuote: map[Quote]int{},
		stages: map[int]stageRef{}, owners: map[*Node]state.Series[*Node]{}, findings: map[int]*Finding{},
	}
	for i, e := range r.Timeline {
		p.byQuote[e.Quote], p.published[p.state.Timeline[i]] = i, e
	}
	byFailover := map[int]*Finding{}
	for k, f := range slices.Backward(r.Findings) {
		p.findings[p.lastIndex(f.Evidence)], byFailover[f.failover] = &r.Findings[k], &r.Findings[k]
	}
	for k, f := range r.Failovers {
		p.spans = append(p.spans, p.spanOf(f, byFailover[k+1]))
		for _, s := range f.Lanes.Stages {
			p.stages[int(s.Seq)-1] = stageRef{k, s.Name}
		}
	}
	p.traceSlots()
	return p
}

// Len returns the number of moments: one for each entry, and a last one.
func (p *Replay) Len() int { return len(p.report.Timeline) + 1 }

// FailoverStarts returns the moments at which failovers begin, in order.
func (p *Replay) FailoverStarts() (starts []int) {
	for _, s := range p.spans {
		starts = append(starts, s.first)
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

// lastIndex returns the latest entry among quotes, or -1 if all are from files and replies.
func (p *Replay) lastIndex(quotes []Quote) int {
	last := -1
	for _, q := range quotes {
		if i, ok := p.byQuote[q]; ok {
			last = max(last, i)
		}
	}
	return last
}

// spanOf places a failover in the timeline. finding is the one about it, or nil.
func (p *Replay) spanOf(f Failover, finding *Finding) span {
	end := p.Len() - 1
	s := span{first: end, promotion: -1}
	for _, stage := range f.Lanes.Stages {
		i := int(stage.Seq) - 1
		if s.first = min(s.first, i); stage.Name != view.StageDemoted &&
			(stage.Name != view.StageBack || f.Outcome != Replaced) {
			// these may come days later
			s.last = max(s.last, i)
		}
		isPromotion := stage.Name == view.StagePromoted || stage.Name == view.StageSwitch ||
			f.Name == "" && stage.Name == view.StageElected ||
			p.state.Timeline[i].Fields["state"] == "takeover"
		if isPromotion && s.promotion < 0 {
			s.promotion = i
		}
	}
	s.lastStage = s.last
	if len(f.NoMasterEvidence) == 2 {
		s.first, s.last = min(s.first, p.byQuote[f.NoMasterEvidence[0]]), max(s.last, p.byQuote[f.NoMasterEvidence[1]])
		if s.promotion < 0 && f.Outcome == Replaced { // the winner's log is missing
			s.promotion = s.last
		}
	}
	if f.Outcome == Blocked || f.Outcome == Unknown {
		s.last = end
	}
	if finding == nil {
		return s
	}
	switch at := p.lastIndex(finding.Evidence); {
	case len(f.Stages) == 0 && at >= 0:
		s.finding, s.findingFrom, s.first = finding, at, at
	case at < 0:
		s.finding, s.findingFrom = finding, max(s.first, s.lastStage)
	case at >= s.first && at <= s.last:
		s.finding, s.findingFrom = finding, at
	}
	return s
}

// traceSlots follows each master's slots back through the failovers, and then forward again: a snapshot may be older
// than a failover.
func (p *Replay) traceSlots() {
	for _, n := range p.report.Nodes {
		if len(n.Slots) == 0 {
			continue
		}
		owner := n
		for k, f := range slices.Backward(p.report.Failovers) {
			if p.spans[k].promotion >= 0 && owner != nil && f.New == owner.Name {
				owner = p.report.byName[f.Old]
			}
		}
		var owners state.Series[*Node]
		*owners.Edit(0) = owner
		for k, f := range p.report.Failovers {
			if at := p.spans[k].promotion; at >= 0 && p.report.byName[f.Old] == owner && (owner != nil || f.New == n.Name) {
				owner = p.report.byName[f.New]
				*owners.Edit(at) = owner
			}
		}
		p.owners[n] = owners
	}
}

// Moment returns a moment from 0 to Len()-1. Its cost depends on the number of nodes and failovers, not on that of
// entries.
func (p *Replay) Moment(i int) Moment {
	m := Moment{Marks: map[string]Text{}, Former: map[string]bool{}, Sentence: p.Sentence(i)}
	p.describeNodes(&m, i)
	m.Slots = p.slotsAt(i)
	p.describeFailover(&m, i)
	return m
}

func (p *Replay) describeNodes(m *Moment, i int) {
	r := p.report
	if i < len(r.Timeline) {
		m.Entry = r.Timeline[i]
		m.Subject = r.nameOf(p.state.Subject(p.state.Timeline[i]))
		if from, to := p.state.Vote(p.state.Timeline[i]); from != nil && to != nil && from != to {
			m.View.Votes = []view.Vote{{From: r.nameOf(from), To: r.nameOf(to)}}
		}
	}
	for k, n := range r.Nodes {
		if p.hides(n, i) {
			continue
		}
		s := n.state.States.At(i)
		v := view.NodeView{ID: n.Name, Addr: r.View.Nodes[k].Addr, State: view.StateUp, Role: s.Role,
			MasterID:   r.nameOf(s.Master),
			LinkStatus: s.Status, SyncInProgress: s.Syncing.Line > 0, Lag: -1, ClusterMode: p.state.IsCluster}
		if s.Master != nil && s.Master.States.At(i).Down != "" && s.Status == state.LinkUp && s.Reply == nil &&
			(m.Entry == nil || !n.state.LogsAt(m.Entry.At)) {
			v.LinkStatus = "" // its log may have been cut
		}
		stage, isStage := p.stages[s.MarkFrom]
		switch {
		case m.Entry == nil && s.Down != "":
			v.Silent, m.Marks[n.Name] = true, textf("down", "下线")
		case s.Ended != "":
			v.State, m.Marks[n.Name] = s.Ended, Text(state.EndedWords[s.Ended])
		case s.Down != "":
			v.Silent, m.Marks[n.Name] = true, Text{En: s.Down, Zh: s.Down}
		case s.Mark != say.Text{} && (i == s.MarkFrom || isStage && i <= p.spans[stage.failover].lastStage):
			m.Marks[n.Name] = Text(s.Mark)
		}
		if n.state.IsSentinel {
			v.Role, v.Sentinel = view.SentinelRole, &view.SentinelView{Epoch: s.Epoch, Tilt: s.Tilt != nil}
			if !v.Silent {
				v.Sentinel.Masters = p.watchesAt(n, i)
			}
		} else if m.Entry == nil {
			v.Cluster = r.View.Nodes[k].Cluster
		}
		m.View.Nodes, m.Former[n.Name] = append(m.View.Nodes, v), s.IsFormer
	}
}

// watchesAt returns a sentinel's opinion of the master in focus, or at the last moment of all masters. It takes their
// names from quotes and from Node.Watches, which Anonymize replaces.
func (p *Replay) watchesAt(n *Node, i int) (watches []view.WatchView) {
	add := func(key, name string) {
		if o := p.state.Opinions[state.WatchKey{Sentinel: n.state, Master: key}].At(i); o.Master != nil ||
			o.Candidate != nil {
			o.Name, o.NodeID, o.Promoted, o.VotedFor = name, p.report.nameOf(o.Master), p.report.nameOf(o.Chosen),
				p.report.nameOf(o.Candidate)
			watches = append(watches, o.WatchView)
		}
	}
	if focus := p.state.Focus.At(i); i == p.Len()-1 {
		for _, w := range n.Watches {
			add(w.key, w.Name)
		}
	} else if focus != nil {
		add(focus.Fields["master"], p.masterName(focus))
	}
	return watches
}

// masterName returns the name of the master that a sentinel's event is about, as the report's quote has it.
func (p *Replay) masterName(e *state.Entry) string {
	words := strings.Fields(p.published[e].Quote.LineText)
	at := 6 // "EVENT slave NAME IP PORT @ MASTER"
	if e.Name() == event.SwitchMaster {
		at = 1
	} else if len(words) > 1 && words[1] == "master" {
		at = 2
	}
	if at >= len(words) {
		return ""
	}
	return words[at]
}

// hides reports whether a moment leaves a node out: it is retired at the end, or it belongs to another master than the
// one in focus.
func (p *Replay) hides(n *Node, i int) bool {
	if i == p.Len()-1 {
		return n.IsRetired
	}
	focus, groups := p.state.Focus.At(i), n.state.Groups
	isWriter := n.state == p.state.Timeline[i].Source.Node
	return len(groups) > 0 && focus != nil && !slices.Contains(groups, focus.Fields["master"]) && !isWriter
}

// slotsAt names an owner only if the logs show that it is a master at that moment.
func (p *Replay) slotsAt(i int) (all []view.Owned) {
	var known []view.Slots
	for _, n := range p.report.Nodes {
		name := ""
		if owner := p.owners[n].At(i); i == p.Len()-1 {
			name = n.Name
		} else if owner != nil && owner.state.States.At(i).Role == view.Master {
			name = owner.Name
		}
		known = append(known, n.Slots...)
		for _, r := range n.Slots {
			all = append(all, view.Owned{Slots: r, Node: name})
		}
	}
	if len(all) == 0 {
		return nil
	}
	for _, r := range state.SlotsOutside(known) {
		all = append(all, view.Owned{Slots: r})
	}
	slices.SortStableFunc(all, func(x, y view.Owned) int { return x.First - y.First })
	return all
}

// describeFailover picks the failover of which the entry is a stage, or else the latest one that is going on.
func (p *Replay) describeFailover(m *Moment, i int) {
	m.Finding = p.findings[i]
	if stage, ok := p.stages[i]; ok {
		m.Failover, m.Stage = stage.failover, stage.name
	} else {
		m.Failover = p.failoverAround(i)
	}
	if m.Failover < 0 {
		return
	}
	s, stages := p.spans[m.Failover], p.report.Failovers[m.Failover].Lanes.Stages
	if s.finding != nil && i >= s.findingFrom {
		m.Finding = s.finding
	}
	m.Lanes = p.report.Failovers[m.Failover].Lanes
	m.Lanes.Stages = slices.DeleteFunc(slices.Clone(stages), func(s view.Stage) bool { return int(s.Seq) > i+1 })
	m.Lanes.Done = m.Lanes.Done && s.promotion >= 0 && i >= s.promotion
}

func (p *Replay) failoverAround(i int) int {
	latest, isOver := -1, map[string]bool{} // by master: a later failover has begun
	for k, s := range slices.Backward(p.spans) {
		f := &p.report.Failovers[k]
		if s.first > i || f.Name != "" && i < p.Len()-1 &&
			(p.state.Focus.At(i) == nil || f.Name != p.masterName(p.state.Focus.At(i))) {
			continue
		}
		if key := f.Name + " " + f.Old; !isOver[key] {
			if isOver[key] = true; i <= s.last && (latest < 0 || s.first > p.spans[latest].first) {
				latest = k
			}
		}
	}
	return latest
}
