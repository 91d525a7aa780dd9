package evidence

import (
	"slices"

	"redislab/lab/evidence/internal/quote"
	"redislab/lab/evidence/internal/report"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// publish returns a report that shares no text with its state, so that Anonymize leaves the state as it is.
func publish(st *state.State, judged report.Report) *Report {
	s := judged.Summary
	r := &Report{
		Verdict: judged.Verdict, IsExcerpt: judged.IsExcerpt,
		Summary: Summary{Text(s.Writes), Text(s.Master), Text(s.Happened), Text(s.Data), Text(s.Next)},
		Checks:  lists.Map(judged.Checks, publishCheck),

		Files:    lists.Map(st.Files, publishFile),
		Timeline: mapToList(st.Timeline, publishEntry),
		Findings: mapToList(judged.Findings, publishFinding),
		Unknowns: mapToList(judged.Unknowns, publishFinding),
		Symptoms: lists.Map(judged.Symptoms, publishFinding),
		Warnings: mapToList(st.Warnings, publishWarning),

		state: st, nodes: map[*state.Node]*Node{}, byName: map[string]*Node{},
	}
	for _, n := range st.Nodes {
		published := publishNode(n)
		r.Nodes = append(r.Nodes, published)
		r.View.Nodes = append(r.View.Nodes, publishView(n, st.IsCluster))
		r.nodes[n], r.byName[n.Name] = published, published
	}
	r.Failovers = mapToList(st.Failovers, r.publishFailover)
	r.privateNames = func() map[string]string {
		return listPrivateNames(st, slices.Concat(judged.Findings, judged.Unknowns, judged.Symptoms))
	}
	return r
}

// mapToList is like lists.Map, but never returns nil, which JSON would write as null.
func mapToList[E, T any](list []E, f func(E) T) []T {
	if len(list) == 0 {
		return []T{}
	}
	return lists.Map(list, f)
}

func publishQuote(q state.Quote) Quote { return Quote{q.File, q.Line, quote.Text(q)} }

func publishCheck(c report.Check) Check {
	return Check{ID: CheckID(c.ID), IsDone: c.Gap == say.Text{}, Text: Text(c.Text), Gap: Text(c.Gap)}
}

func publishFile(f state.File) File {
	return File{
		Name: f.Name, Lines: f.Lines, NotUnderstood: f.NotUnderstood, FirstNotUnderstood: f.FirstNotUnderstood,
		Skipped: f.Skipped, Error: Text(f.Error),
	}
}

func publishSetting(d state.Setting) Setting {
	return Setting{Name: d.Name, Args: slices.Clone(d.Args), Quote: publishQuote(d.Quote)}
}

func publishNode(n *state.Node) *Node {
	published := &Node{
		Name: n.Name, Role: n.Role, Master: state.NameOrNone(n.Now().Master), IsDown: n.IsDown, IsRetired: n.IsRetired,
		IDs: slices.Clone(n.IDs), Addrs: slices.Clone(n.Addrs), Host: n.Host, Version: n.Version, Slots: n.Slots,
		Settings: lists.Map(n.Settings, publishSetting), Files: slices.Clone(n.Files), ClockShift: n.ClockShift,
		Label: n.Label, state: n,
	}
	for _, m := range n.Monitored {
		published.Watches = append(published.Watches,
			Watch{Name: m.Name, Master: m.Master.Name, Quorum: m.Quorum, key: m.Name})
	}
	return published
}

func publishEntry(e *state.Entry) *Entry {
	return &Entry{At: e.At, Node: e.Node, Kind: string(e.Kind), Quote: publishQuote(e.Quote), Count: e.Count,
		Untimed: e.Untimed}
}

func publishWarning(w *state.Warning) Warning {
	published := Warning{Quote: publishQuote(w.Quote), Count: w.Count}
	for _, s := range w.Sources {
		published.Nodes = lists.AppendNew(published.Nodes, s.Node.Name)
	}
	return published
}

// publishFailover needs the report's timeline.
func (r *Report) publishFailover(f state.Failover) Failover {
	published := Failover{
		Name: f.Name, Old: f.Old, New: f.New, Outcome: Outcome(f.Outcome), Manual: f.Manual, Rule: string(f.Rule),
		Stages: []Stage{}, Lanes: f.Lanes,
		NoMaster: f.NoMaster, NoMasterEvidence: lists.Map(f.NoMasterEvidence, publishQuote),
	}
	published.Lanes.Stages = slices.Clone(f.Lanes.Stages)
	for i, s := range f.Lanes.Stages {
		q := r.Timeline[s.Seq-1].Quote
		published.Lanes.Stages[i].Text = q.Text
		published.Stages = append(published.Stages, Stage{Name: s.Name, Node: s.Node, At: s.At, Quote: q})
	}
	return published
}

func publishFinding(f rules.Finding) Finding {
	published := Finding{
		Kind: string(f.Kind), Tense: Tense(f.Tense), At: f.At, Text: Text(f.Text),
		Evidence: mapToList(f.Evidence, publishQuote), Fix: Text(f.Fix), Lesson: f.Lesson,
		Cause: string(f.Cause), IsOver: f.IsOver, IsOpen: f.IsOpen, IsWipe: f.IsWipe(), failover: f.Failover,
	}
	if f.Addr != "" {
		published.Nodes = []string{f.Addr}
	}
	for _, n := range append([]*state.Node{f.Subject}, f.Nodes...) {
		if n != nil {
			published.Nodes = lists.AppendNew(published.Nodes, n.Key())
		}
	}
	for _, s := range f.Steps {
		published.Steps = append(published.Steps,
			Step{Text: Text(s.Text), Addr: s.Addr, Command: s.Command, Erases: Text(s.Erases)})
	}
	return published
}

// publishView returns the last known state of a node, for pictures.
func publishView(n *state.Node, isCluster bool) view.NodeView {
	v := view.NodeView{ID: n.Name, Addr: lists.Last(n.Addrs), State: view.StatePlanned, Role: n.Role,
		MasterID: state.NameOrNone(n.Now().Master), Lag: -1, ClusterMode: isCluster}
	if v.Addr == v.ID {
		v.Addr = ""
	}
	if n.IsDown {
		v.State, v.Silent = view.StateUp, true
	}
	if n.IsSentinel {
		v.Sentinel = &view.SentinelView{MyID: lists.Last(n.IDs)}
		for i := 0; i < len(n.Monitored) && !n.IsDown; i++ {
			v.Sentinel.Masters = append(v.Sentinel.Masters,
				view.WatchView{Name: n.Monitored[i].Name, NodeID: n.Monitored[i].Master.Name})
		}
	} else if isCluster {
		v.Cluster = &view.ClusterView{MyID: lists.Last(n.IDs),
			Members: []view.Member{{NodeID: n.Name, Me: true, Role: n.Role, Health: view.HealthOK, Slots: n.Slots}}}
	}
	return v
}
