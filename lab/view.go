package lab

import (
	"context"
	"slices"

	"redislab/lab/view"
)

// View returns the picture as it is now. It asks the nodes that are running and waits briefly for their answers. For a
// node that stays silent, it shows what the node said last. No fault affects it.
//
// If a node gets a password later, View finds it in the node's configuration file or in [Lab.Scenario]. Otherwise the
// node is Silent, with a Refusal. [view.View.WithoutOldAnswers] removes what such nodes said earlier.
func (l *Lab) View(ctx context.Context) View { return l.parts.Fleet.View(ctx) }

// WhyNoFailover returns, for each sentinel, what currently prevents a failover of the named master. The rule that
// blocks now comes first. Sentinels that don't know the master, or don't answer, are left out.
//
//	for id, why := range l.WhyNoFailover(lab.MyMaster) {
//		fmt.Println(id, why[0].Rule, why[0])
//	}
func (l *Lab) WhyNoFailover(name string) map[string][]Reason {
	out := map[string][]Reason{}
	for _, n := range l.parts.Fleet.FreshView().Nodes {
		if w := n.Sentinel.Master(name); w != nil && n.Answers() {
			out[n.ID] = w.Why
		}
	}
	return out
}

// WhyNoElection returns, for each node that answers, what currently keeps a replica from replacing a master. The rule
// that blocks now comes first.
//
//	for id, why := range l.WhyNoElection("node-1") {
//		fmt.Println(id, why[0].Rule, why[0]) // node-2 no-majority it reaches 1 of 3 masters with slots (2 needed for an election)
//	}
func (l *Lab) WhyNoElection(master string) map[string][]Reason {
	return view.ElectionBlockers(l.parts.Fleet.FreshView(), master)
}

// The kinds of events that a test adds itself. Package [view] has all kinds, and lists their fields.
const EventFault, EventTestStep = view.EventFault, view.EventTestStep

// Events returns the latest ten thousand events, oldest first. You may sort or filter the slice, but not change an
// event's Fields.
func (l *Lab) Events() []Event { return slices.Clone(l.parts.Fleet.Events()) }

// Note adds an event to the stream, such as what a lesson did or saw. node may be "".
func (l *Lab) Note(node, kind, text string, fields map[string]string) {
	l.parts.Fleet.Note(node, kind, text, fields)
}

// CheckEvents returns an error if the events of replication contradict the counters in INFO. The events of a real
// server come from its log, so a new release or a higher loglevel can make them wrong. CheckEvents skips nodes that
// don't answer, and gives late events a second to arrive. On real servers, [Run] calls it when the test ends.
func (l *Lab) CheckEvents(ctx context.Context) error { return l.parts.Fleet.CheckEvents(ctx) }
