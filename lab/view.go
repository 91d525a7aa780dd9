package lab

import (
	"context"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/view"
)

const (
	viewTimeout    = 150 * time.Millisecond // how long View waits for nodes at most
	maxViewTries   = 3                      // how often View asks the nodes at most, if events keep coming
	refreshTimeout = 2 * poll.Timeout
)

// View returns the picture as it is now. It asks the nodes that are running and waits briefly for their answers. For a node that stays silent,
// it shows what the node said last. No fault affects it.
//
// If a node gets a password later, View finds it in the node's configuration file or in [Lab.Scenario]. Otherwise the
// node is Silent, with a Refusal. [view.View.WithoutOldAnswers] removes what such nodes said earlier.
func (l *Lab) View(ctx context.Context) View {
	ctx, cancel := context.WithTimeout(ctx, viewTimeout)
	defer cancel()
	l.wasViewed.Store(true)
	for tries := 1; ; tries++ { // after an event, the answers that came before it are out of date
		seq := l.events.LastSeq()
		l.pollAllNodes(ctx, viewTimeout, false)
		if l.events.LastSeq() == seq || tries == maxViewTries || ctx.Err() != nil {
			return l.lastView()
		}
	}
}

func (l *Lab) lastView() View {
	v := View{Seq: l.events.LastSeq(), At: l.Clock().Now(), Faults: l.Faults(), Endpoint: l.endpoint.View()}
	nodes, byAddr := l.Nodes(), l.addresses.NodeIDs()
	v.Nodes = lists.Map(nodes, func(n *Node) NodeView { return l.nodeView(n, byAddr) })
	v.Redirects = l.redirects.Recent(v.At, byAddr)
	for i, r := range v.Redirects {
		v.Redirects[i].To = v.NodeAt(r.To) // the address may lack its host
	}
	v.Clients, v.Loads = l.observers.views(v, byAddr), l.observers.loadStatus(v.At)
	v.Proxy = l.proxyView()
	v.Derive(l.Events())
	v.Islands = l.poller.Islands(v)
	return v
}

// freshView asks all running nodes, waits for their answers, and returns the result.
func (l *Lab) freshView() View {
	l.pollAllNodes(l.ctx, refreshTimeout, true)
	return l.lastView()
}

// WhyNoFailover returns, for each sentinel, what currently prevents a failover of the named master. The rule that blocks now comes first.
// Sentinels that don't know the master, or don't answer, are left out.
//
//	for id, why := range l.WhyNoFailover(lab.MyMaster) {
//		fmt.Println(id, why[0].Rule, why[0])
//	}
func (l *Lab) WhyNoFailover(name string) map[string][]Reason {
	out := map[string][]Reason{}
	for _, n := range l.freshView().Nodes {
		if w := n.Sentinel.Master(name); w != nil && n.Answers() {
			out[n.ID] = w.Why
		}
	}
	return out
}

// WhyNoElection returns, for each node that answers, what currently keeps a replica from replacing a master. The rule that blocks now
// comes first.
//
//	for id, why := range l.WhyNoElection("node-1") {
//		fmt.Println(id, why[0].Rule, why[0]) // node-2 no-majority it reaches 1 of 3 masters with slots (2 needed for an election)
//	}
func (l *Lab) WhyNoElection(master string) map[string][]Reason {
	return view.ElectionBlockers(l.freshView(), master)
}

// clusterView returns a View of the cluster in which no answer is older than the call.
func (l *Lab) clusterView(ctx context.Context) (View, error) {
	if !l.Topology().isCluster() {
		return View{}, errNoCluster
	}
	var v View
	for range maxClusterViewAttempts {
		l.pollAllNodes(ctx, refreshTimeout, true) // an answer under way may be older than this call
		l.pollAllNodes(ctx, refreshTimeout, true)
		if v = l.lastView(); len(view.ClusterNodes(v)) > 0 {
			break
		}
	}
	return v, ctx.Err()
}

// maxClusterViewAttempts is how often clusterView asks when no node answers in time, which can happen on a busy machine.
const maxClusterViewAttempts = 4

// viewToJudge returns a view in which no answer is older than the call. It asks again if a node is silent, as it may be on a busy machine.
func (l *Lab) viewToJudge(ctx context.Context) (v View) {
	l.pollAllNodes(ctx, refreshTimeout, true) // an answer under way may be older than this call
	for range maxClusterViewAttempts {
		l.pollAllNodes(ctx, refreshTimeout, true)
		v = l.lastView()
		if _, _, silent := view.Roles(v); len(silent) == 0 {
			break
		}
	}
	return v
}
