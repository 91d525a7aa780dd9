package watch

import (
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/node/redis/event"
)

const (
	maxEvents    = 2000
	maxFailovers = 5
)

// eventLog has the latest events that matter for failovers, in the order of their times.
type eventLog struct {
	events  []view.Event
	lastSeq uint64
}

// add sorts an event in, since the logs of several nodes are read one after the other.
func (l *eventLog) add(e view.Event) {
	l.lastSeq++
	e.Seq = l.lastSeq
	if len(l.events) == maxEvents {
		l.events = slices.Delete(l.events, 0, maxEvents/4)
	}
	l.events = slices.Insert(l.events, len(l.events)-len(l.since(e.At.Add(1))), e)
}

func (l *eventLog) since(t time.Time) []view.Event {
	i, _ := slices.BinarySearchFunc(l.events, t, func(e view.Event, t time.Time) int { return e.At.Compare(t) })
	return l.events[i:]
}

// of returns the events of some nodes since a time.
func (l *eventLog) of(nodes []*node, t time.Time) (events []view.Event) {
	for _, e := range l.since(t) {
		if slices.ContainsFunc(nodes, func(n *node) bool { return n.addr == e.Node }) {
			events = append(events, e)
		}
	}
	return events
}

// takeSentinelEvent adds a sentinel's event with our addresses of nodes in place of its own.
func (w *Watcher) takeSentinelEvent(n *node, at time.Time, message string) {
	const maxBytes = 400
	words := strings.Fields(message[:min(len(message), maxBytes)])
	for i := 1; i < len(words); i++ {
		if about := w.nodes.resolve(n, net.JoinHostPort(words[i-1], words[i]), &w.machine); about != nil {
			words[i-1], words[i], _ = net.SplitHostPort(about.addr) // every node has a host and a port
		}
	}
	if o, ok := view.ParseLogMessage(strings.Join(words, " ")); ok && o.Kind == view.EventSentinel {
		o.At = at
		w.addObservation(n, o)
	}
}

// takeLogLine adds the event that a new line in the log of a cluster's node reports. It names nodes as the lab's events do.
func (w *Watcher) takeLogLine(n *node, line string, now time.Time) {
	o, ok := view.ParseLogLine(line, now)
	if !ok || !strings.HasPrefix(o.Kind, "cluster.") || n.self.Cluster == nil {
		return
	}
	o.Fields = maps.Clone(o.Fields)
	for _, m := range n.self.Cluster.Members {
		o.Text = strings.ReplaceAll(o.Text, m.ID, m.Name())
		for field, value := range o.Fields {
			o.Fields[field] = strings.ReplaceAll(value, m.ID, m.Name())
		}
	}
	switch o.Kind {
	case event.ClusterPFail, event.ClusterFail, event.ClusterBack:
		if about := w.nodes.byAddr[o.Fields["node"]]; about != nil && about.reply != nil {
			o.Fields["role"] = string(about.self.Role)
		} else if m := n.self.Cluster.Member(o.Fields["node"]); m != nil {
			o.Fields["role"] = string(m.Role)
		}
	case event.ClusterManual, event.ClusterDelay, event.ClusterElection, event.ClusterStuck:
		if n.followed != nil && o.Fields["state"] != "requested" { // it may be a master by now
			o.Fields["master"] = n.followed.addr
		}
	}
	w.addObservation(n, o)
}

func (w *Watcher) addObservation(n *node, o view.Observation) {
	if i := slices.IndexFunc(w.groups, func(g *group) bool { return slices.Contains(g.nodes, n) }); i >= 0 && o.IsAboutHealth() {
		o = w.groups[i].view.WithCondition(o)
	}
	w.events.add(view.Event{At: o.At, Node: n.addr, Kind: o.Kind, Fields: o.Fields, Text: o.Text})
	w.hasNews = true
}

// failoversOf returns the latest failovers of a group, oldest first.
func failoversOf(v view.View, events []view.Event) (all []view.Failover) {
	if v.IsCluster() {
		all = view.Elections(events)
	}
	var starts []view.Event // they give the nodes' addresses, and the real ones may have been dropped
	for _, n := range v.Nodes {
		starts = append(starts, view.Event{Node: n.ID, Kind: view.EventStarted, Fields: map[string]string{"addr": n.Addr}})
	}
	for _, k := range v.Watched() {
		all = append(all, view.Failovers(slices.Concat(starts, events), k.Name)...)
	}
	all = slices.DeleteFunc(all, func(f view.Failover) bool { return len(f.Stages) == 0 })
	slices.SortStableFunc(all, func(x, y view.Failover) int { return x.Stages[0].At.Compare(y.Stages[0].At) })
	return slices.Clone(all[max(0, len(all)-maxFailovers):])
}
