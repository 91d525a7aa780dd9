// Package view describes what can be seen of a Redis deployment, as plain data and pure functions: views, events, a
// failover's stages and why none happens. It needs no lab, network or clock.
//
//   - Replies become a [View]: [ParseInfo] and [NodeView.ReadInfo], [ParseWatch] for sentinels, [ParseCluster].
//   - Log lines become events: [LogReader], [ParseLogLine].
//   - Events become failovers: [Failovers] with sentinels, [Elections] in a cluster.
//   - Rules say what is wrong: [View.Readiness], [View.Suspects], [SentinelView.Explain], [View.WhyNoElection].
//
// For example:
//
//	for _, f := range view.Failovers(l.Events(), "mymaster") {
//		fmt.Println(f.Between(view.StageFault, view.StageSwitch))
//	}
package view

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
)

// View is a picture of the lab: what the lab knows, and what the nodes said last.
type View struct {
	At     time.Time  `json:"at"`            // on the lab's clock
	Seq    uint64     `json:"seq,omitempty"` // of the last event that it reflects, see [View.Reflected]
	Nodes  []NodeView `json:"nodes"`
	Links  []LinkView `json:"links"`
	Faults []Fault    `json:"faults,omitempty"` // in force

	Redirects []Redirect `json:"redirects,omitempty"` // of the last seconds, the latest first
	Islands   []Island   `json:"islands,omitempty"`   // the parts of a split network; none when it is whole
	Votes     []Vote     `json:"votes,omitempty"`     // of the last seconds, the oldest first

	Clients []ClientView `json:"clients,omitempty"` // observed clients that are active
	Loads   []LoadStatus `json:"loads,omitempty"`   // the programs that Lab.Load started

	Endpoint *EndpointView `json:"endpoint,omitempty"` // nil without one
	Proxy    *ProxyView    `json:"proxy,omitempty"`    // nil without one
}

// Node returns the node with the given ID, or the zero NodeView if there is none.
func (v View) Node(id string) NodeView {
	for _, n := range v.Nodes {
		if n.ID == id {
			return n
		}
	}
	return NodeView{}
}

// NodeAt returns the ID of the node that has an address or had it last, or the address itself when there is no such node.
// A redirect's address without a host, such as ":7002", names a node if no other has that port.
func (v View) NodeAt(addr string) string {
	var onPort []string
	for _, n := range v.Nodes {
		if n.Addr == addr || NamedAddr(n.ID, n.Addr) == addr || n.FormerAddrs.Has(addr) {
			return n.ID
		}
		if strings.LastIndexByte(addr, ':') == 0 && strings.HasSuffix(n.Addr, addr) {
			onPort = append(onPort, n.ID)
		}
	}
	if len(onPort) == 1 {
		return onPort[0]
	}
	return addr
}

// Sentinel returns the ID of the sentinel with the given run ID; "" when it is not known.
func (v View) Sentinel(runID string) string {
	for _, n := range v.Nodes {
		if n.Sentinel != nil && n.Sentinel.MyID == runID {
			return n.ID
		}
	}
	return ""
}

// WithNames returns the text with the IDs of sentinels instead of their run IDs, whole or shortened. People cannot tell run IDs apart.
func (v View) WithNames(text string) string {
	for _, n := range v.Nodes {
		if n.Sentinel == nil || len(n.Sentinel.MyID) < shortRunIDLength {
			continue
		}
		short := n.Sentinel.MyID[:shortRunIDLength]
		text = strings.ReplaceAll(text, n.Sentinel.MyID, n.ID) // before the shortened form, which is a part of it
		text = strings.NewReplacer("sentinel "+short, n.ID, short, n.ID).Replace(text)
	}
	return text
}

// Reflected returns the events that had happened when the View was taken. Together they show the same moment. For a View that does not come
// from a lab, it returns all events.
func (v View) Reflected(events []Event) []Event {
	n := len(events)
	for v.Seq > 0 && n > 0 && events[n-1].Seq > v.Seq {
		n--
	}
	return events[:n:n]
}

// Fault is a fault on the links between two ends, and Class is the kind of traffic on a link.
type (
	Fault = rule.Rule
	Class = rule.Class
)

// The classes of links. A fault can be limited to one of them.
const (
	AnyClass        = rule.AnyClass
	ClientLink      = rule.Client
	ReplicationLink = rule.Replication
	BusLink         = rule.Bus
	SentinelLink    = rule.Sentinel // from a sentinel to anything it watches or talks to
)

// LinkView is a replication link: From follows To.
type LinkView struct {
	From   string  `json:"from"`
	To     string  `json:"to"`
	Class  Class   `json:"class"`
	State  string  `json:"state"`            // "up", "syncing", "down"
	Faults []Fault `json:"faults,omitempty"` // faults in force on the link, in either direction
}

// Derive fills in what follows from the nodes, the faults and the events: votes, replication lag and links.
func (v *View) Derive(events []Event) {
	v.Votes = v.recentVotes(v.Reflected(events))
	for i := range v.Nodes {
		n := &v.Nodes[i]
		n.Lag = -1
		if n.MasterID == "" {
			continue
		}
		if master := v.Node(n.MasterID); master.ID != "" && n.LinkStatus == "up" && !n.SyncInProgress {
			n.Lag = max(0, master.Offset-n.Offset)
		}
		v.Links = append(v.Links, linkView(n, v.Faults))
	}
}

func linkView(n *NodeView, rules []Fault) LinkView {
	k := LinkView{From: n.ID, To: n.MasterID, Class: ReplicationLink, State: "down"}
	switch {
	case n.Ended():
	case n.LinkStatus == "up":
		k.State = "up"
	case n.SyncInProgress:
		k.State = "syncing"
	}
	for _, r := range rules {
		if r.Touches(n.ID, n.MasterID, ReplicationLink) || r.Touches(n.MasterID, n.ID, ReplicationLink) {
			k.Faults = append(k.Faults, r)
		}
	}
	return k
}

// Vote is the vote of a sentinel for the sentinel that is to lead a failover, or the vote of a cluster's master for the replica that is
// to replace a master.
type Vote struct {
	From string    `json:"from"` // IDs of nodes
	To   string    `json:"to"`
	At   time.Time `json:"at"` // on the lab's clock
}

// voteDisplayTime is how long a View shows a vote.
const voteDisplayTime = 5 * time.Second

// recentVotes returns the votes among the events that were given in the last seconds, oldest first.
func (v View) recentVotes(events []Event) []Vote {
	var out []Vote
	for _, e := range slices.Backward(events) {
		if v.At.Sub(e.At) > voteDisplayTime {
			break
		}
		to := ""
		switch {
		case e.Kind == event.ClusterVote:
			to = e.Fields["node"]
		case e.Kind == EventSentinel && e.Fields["name"] == event.VoteForLeader:
			runID, _, _ := strings.Cut(e.Fields["payload"], " ")
			to = v.Sentinel(runID)
		}
		if to != "" {
			out = append(out, Vote{e.Node, to, e.At})
		}
	}
	slices.Reverse(out)
	return out
}

// Roles returns the masters, descriptions of the other nodes, and the nodes that run but don't answer.
func Roles(v View) (masters []string, others, silent []say.Text) {
	for _, n := range v.Nodes {
		switch {
		case n.State != StateUp:
			others = append(others, say.Textf("%s is %s", "%s %s", n.ID, n.State))
		case n.Silent || n.RunID == "":
			others = append(others, say.Textf("%s does not answer", "%s 没有响应", n.ID))
			silent = append(silent, say.Text{En: n.ID})
		case n.Role == Master:
			masters = append(masters, n.ID)
		case n.Role == Replica:
			others = append(others, say.Textf("%s is a replica", "%s 是从节点", n.ID))
		}
	}
	return masters, others, silent
}
