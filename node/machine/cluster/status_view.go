package cluster

import (
	"fmt"
	"strings"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/why"
)

// View is what a node believes about its cluster.
type View struct {
	ID           string
	Up           bool // the node serves its slots
	CurrentEpoch uint64
	VotedEpoch   uint64 // the last epoch in which it voted
	Size         int    // masters with slots
	Reachable    int    // masters with slots that the node can reach
	Nodes        []NodeView
	Open         []OpenSlot // slots that are being moved from or to the node
}

// NodeView is what a node believes about one node, which may be itself.
type NodeView struct {
	ID           string
	IP           string
	Hostname     string
	Shard        string // ID; "" in a version without them
	Port         int
	BusPort      int
	Flags        []string // as in CLUSTER NODES: "master", "slave", "fail?", "fail" …
	Master       string   // ID of the master that it replicates
	Replicas     []string
	ConfigEpoch  uint64
	Offset       uint64 // of replication
	Slots        slot.Set
	SlotCount    int
	Connected    bool
	PingSent     time.Time // zero if there is no unanswered PING
	PongReceived time.Time
	Reports      []string     // masters that report it as failing
	Why          []why.Reason // if it is a master with slots and does not answer: why no replica has taken its place
}

// View returns what the node believes now.
func (m *Machine) View() View {
	nodes := make([]NodeView, 0, len(m.nodes))
	v := m.VisitView(func(n *NodeView, _ int) { nodes = append(nodes, *n) })
	v.Nodes = nodes
	return v
}

// VisitView is View without Nodes, which take more than 2 kB each. It calls visit for each of the count nodes instead, and reuses n.
func (m *Machine) VisitView(visit func(n *NodeView, count int)) View {
	var nv NodeView
	v := View{ID: m.me.id, Up: !m.health.down, CurrentEpoch: m.currentEpoch, VotedEpoch: m.lastVoteEpoch, Open: m.report.nodeState(m.me).Open}
	v.Size, v.Reachable = m.health.countReachableMasters()
	for _, n := range m.nodes {
		s := m.report.nodeState(n)
		nv = NodeView{ID: n.id, IP: n.ip, Hostname: n.hostname, Port: n.port, BusPort: n.busPort, Flags: strings.Split(n.flags.String(), ","), Master: s.Master,
			ConfigEpoch: s.ConfigEpoch, Offset: m.report.offsetOf(n), Slots: *n.slots, SlotCount: n.slotCount, Connected: s.Connected,
			PingSent: unixMilli(n.pingSentAt), PongReceived: unixMilli(n.pongReceivedAt), Why: m.whyNoFailover(n)}
		nv.Shard = byVersion(m.version, shardIDsSince, n.shardID, "")
		for _, r := range n.replicas {
			nv.Replicas = append(nv.Replicas, r.id)
		}
		m.failures.countFailureReports(n)
		for _, r := range n.failureReports {
			nv.Reports = append(nv.Reports, r.reporter.id)
		}
		visit(&nv, len(m.nodes))
	}
	return v
}

func unixMilli(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

// whyNoFailover returns why no replica has replaced n, as far as we know, if n is a master with slots that does not answer.
func (m *Machine) whyNoFailover(n *node) []why.Reason {
	switch {
	case !n.isMaster() || n.slotCount == 0:
		return nil
	case !n.hasFlag(bus.PFail | bus.Failed):
		return m.failures.pfailDeadline(n)
	}
	var list []why.Reason
	add := func(rule string, until int64, first why.Phrase, particulars ...why.Phrase) *why.Reason {
		list = append(list, why.Reason{Rule: rule, Parts: append([]why.Phrase{first}, particulars...), Until: unixMilli(until)})
		return &list[len(list)-1]
	}
	if n.hasFlag(bus.PFail) {
		if agree := m.failures.countAgreeing(n); agree < m.health.majority() { // else it is FAIL with the next message
			add(why.RuleNotAgreed, 0, why.Say(why.TooFewReport, agree, m.health.majority()))
		}
	}
	if size, reachable := m.health.countReachableMasters(); reachable < m.health.majority() {
		add(why.RuleNoMajority, 0, why.Say(why.TooFewMasters, reachable, size, m.health.majority()))
	}
	if ineligible := ineligibleReplicas(n); len(ineligible) == len(n.replicas) {
		if len(ineligible) == 0 {
			ineligible = []why.Phrase{why.Say(why.NoneKnown)}
		}
		add(why.RuleNoReplica, 0, why.Say(why.NoReplica), ineligible...)
	}
	if until := n.votedAt + 2*m.nodeTimeoutMs(); n.votedAt != 0 && m.now < until {
		add(why.RuleCooldown, until, m.election.selfPhrase(why.VotedForMaster, formatSeconds(until-m.now))).Since = unixMilli(n.votedAt)
	}
	if m.me.master == n && !m.options.ReplicaNoFailover {
		m.election.whyNotPromoted(add)
	}
	return list
}

// pfailDeadline returns until when a node that hasn't answered is not considered failing yet.
func (d *failureDetector) pfailDeadline(n *node) []why.Reason {
	silence := d.now - n.pingSentAt
	if n.pingSentAt == 0 || silence <= why.Overdue.Milliseconds() {
		return nil
	}
	return []why.Reason{{Rule: why.RuleNotDown, Parts: []why.Phrase{why.Say(why.OwesAnswer, formatSeconds(silence), formatSeconds(d.nodeTimeoutMs()))},
		Since: unixMilli(n.pingSentAt), Until: unixMilli(n.pingSentAt + d.nodeTimeoutMs())}}
}

// ineligibleReplicas returns a reason for each replica that can't be elected.
func ineligibleReplicas(n *node) []why.Phrase {
	var ineligible []why.Phrase
	for _, r := range n.replicas {
		code := why.ReplicaFailed
		switch {
		case r.hasFlag(bus.PFail | bus.Failed):
		case r.hasFlag(bus.NoFailover):
			code = why.NotWanted
		default:
			continue
		}
		ineligible = append(ineligible, why.Phrase{Of: r.id, Code: code})
	}
	return ineligible
}

// whyNotPromoted adds the reason why we, a replica, have not replaced our master yet.
func (e *election) whyNotPromoted(add func(rule string, until int64, first why.Phrase, more ...why.Phrase) *why.Reason) {
	tooOld := e.whyDataTooOld()
	retry := e.startAt + 2*e.timeout()
	switch {
	case tooOld.Code != "":
		tooOld.Of = e.me.id
		add(why.RuleOldData, 0, tooOld)
	case e.now > retry: // an election is about to be planned
	case e.now < e.startAt:
		add(why.RuleElection, e.startAt, e.selfPhrase(why.ElectionSoon, formatSeconds(e.startAt-e.now), e.rank))
	case e.now-e.startAt > e.timeout():
		add(why.RuleCooldown, retry, e.selfPhrase(why.ElectionLost, e.epoch, formatSeconds(retry-e.now))).Since = unixMilli(e.startAt + e.timeout())
	default:
		add(why.RuleElection, e.startAt+e.timeout(), e.selfPhrase(why.VotesMissing, e.votes, e.health.majority(), e.epoch)).Since = unixMilli(e.startAt)
	}
}

// selfPhrase returns a phrase about ourselves.
func (e *election) selfPhrase(code why.Code, args ...any) why.Phrase {
	p := why.Say(code, args...)
	p.Of = e.me.id
	return p
}

func formatSeconds(ms int64) string { return fmt.Sprintf("%.1fs", float64(ms)/1000) }
