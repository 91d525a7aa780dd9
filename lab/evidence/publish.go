package evidence

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/report"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/view"
)

// publish returns a report with its own copy of all that Anonymize changes, so that the state stays as it is.
func publish(st *state.State, judged report.Report) *Report {
	r := &Report{
		Verdict: judged.Verdict, IsExcerpt: judged.IsExcerpt, Summary: judged.Summary, Checks: judged.Checks,

		Files:     slices.Clone(st.Files),
		Timeline:  mapToList(st.Timeline, func(e *Entry) *Entry { return new(*e) }),
		Failovers: mapToList(st.Failovers, publishFailover),
		Findings:  mapToList(judged.Findings, publishFinding),
		Unknowns:  mapToList(judged.Unknowns, publishFinding),
		Symptoms:  lists.Map(judged.Symptoms, publishFinding),
		Warnings:  mapToList(st.Warnings, publishWarning),

		state: st, nodes: map[*state.Node]*Node{}, byName: map[string]*Node{},
	}
	for _, n := range st.Nodes {
		published := publishNode(n)
		r.Nodes = append(r.Nodes, published)
		r.View.Nodes = append(r.View.Nodes, publishView(n, st.IsCluster))
		r.nodes[n], r.byName[n.Name] = published, published
	}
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

func cloneSetting(d Setting) Setting {
	d.Args = slices.Clone(d.Args)
	return d
}

func publishNode(n *state.Node) *Node {
	published := &Node{
		Name: n.Name, Role: n.Role, Master: state.NameOrNone(n.Now().Master), IsDown: n.IsDown, IsRetired: n.IsRetired,
		IDs: slices.Clone(n.IDs), Addrs: slices.Clone(n.Addrs), Host: n.Host, Version: n.Version, Slots: n.Slots,
		Settings: lists.Map(n.Settings, cloneSetting), Files: slices.Clone(n.Files), ClockShift: n.ClockShift,
		Label: n.Label, state: n,
	}
	for _, m := range n.Monitored {
		published.Watches = append(published.Watches,
			Watch{Name: m.Name, Master: m.Master.Name, Quorum: m.Quorum, key: m.Name})
	}
	return published
}

func publishWarning(w *state.Warning) Warning {
	published := Warning{Quote: w.Quote, Count: w.Count}
	for _, s := range w.Sources {
		published.Nodes = lists.AppendNew(published.Nodes, s.Node.Name)
	}
	return published
}

// publishFailover returns a copy whose lanes have their texts.
func publishFailover(f Failover) Failover {
	f.Stages, f.NoMasterEvidence = slices.Clone(f.Stages), slices.Clone(f.NoMasterEvidence)
	f.Lanes.Stages = slices.Clone(f.Lanes.Stages)
	for i, s := range f.Stages {
		f.Lanes.Stages[i].Text = s.Quote.LineText
	}
	return f
}

func publishFinding(f rules.Finding) Finding {
	published := Finding{
		Kind: f.Kind, Tense: f.Tense, At: f.At, Text: Text(f.Text),
		Evidence: append([]Quote{}, f.Evidence...), Fix: Text(f.Fix), Lesson: f.Lesson,
		Cause: f.Cause, IsOver: f.IsOver, IsOpen: f.IsOpen, IsWipe: f.IsWipe(), failover: f.Failover,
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
