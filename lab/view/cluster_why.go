package view

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
	"redislab/node/redis/why"
)

// RuleOldData is a rule that only elections in a cluster have. The others are the same as for Sentinel.
const RuleOldData = why.RuleOldData

// WhyNoElection is like [ElectionBlockers], but returns nil as long as no node misses the master.
func (v View) WhyNoElection(master string) map[string][]Reason {
	missed := slices.ContainsFunc(ClusterNodes(v), func(n NodeView) bool {
		m := n.Cluster.Member(master)
		return n.ID != master && m != nil && m.Role == Master && len(m.Slots) > 0 && (m.isDown() || m.isOverdue())
	})
	if !missed {
		return nil
	}
	return ElectionBlockers(v, master)
}

// ElectionBlockers returns, for each node that answers, what keeps a replica from replacing a master. The blocking rule comes first.
func ElectionBlockers(v View, master string) map[string][]Reason {
	out := map[string][]Reason{}
	for _, n := range ClusterNodes(v) {
		m := n.Cluster.Member(master)
		switch {
		case m == nil || n.ID == master:
		case m.Health == HealthOK && !m.isOverdue():
			out[n.ID] = []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.MasterAnswers)}}}
		case len(m.Slots) == 0:
			out[n.ID] = []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.NoSlots)}}}
		default:
			out[n.ID] = m.Why
		}
	}
	return out
}

// WhyNoSuccessor returns why a master has no successor yet, according to its first replica, or else to another node; nothing when no reason is
// known.
func WhyNoSuccessor(v View, master string) say.Text {
	reasons := ElectionBlockers(v, master)
	replicas := slices.DeleteFunc(ClusterNodes(v), func(n NodeView) bool { return n.MasterID != master })
	for _, n := range append(replicas, ClusterNodes(v)...) {
		list := reasons[n.ID]
		if len(list) == 0 {
			continue
		}
		if strings.HasPrefix(list[0].Text().En, n.ID+": ") { // a replica's reason names the replica
			return say.Textf(" (%s)", "（%s）", list[0].Text())
		}
		return say.Textf(" (%s: %s)", "（%s：%s）", n.ID, list[0].Text())
	}
	return say.Text{}
}

// Overdue returns the masters with slots that the node considers down, or whose answer is overdue.
func (v *ClusterView) Overdue(now time.Time) (masters []*Member) {
	for i := range v.Members {
		if m := &v.Members[i]; m.Role == Master && len(m.Slots) > 0 && (m.isDown() || m.silentFor(now) > why.Overdue) {
			masters = append(masters, m)
		}
	}
	return masters
}

// ElectionRules returns the rules for elections as the node with the given ID applies them. info has the fields of its INFO, and config
// its cluster-* settings and repl-ping-replica-period.
func (v *ClusterView) ElectionRules(id string, info, config map[string]string, events []Event, now time.Time) *ElectionRules {
	timeout := durationField(config, "cluster-node-timeout")
	return &ElectionRules{
		ClusterView: v, nodeID: id, info: info, now: now, events: events, nodeTimeout: timeout,
		noFailover: config["cluster-replica-no-failover"] == "yes",
		replica: why.ClusterReplica{
			LinkDown: time.Duration(Number(info, "master_link_down_since_seconds", 0)) * time.Second, NodeTimeout: timeout,
			PingPeriod:     time.Duration(Number(config, "repl-ping-replica-period", 0)) * time.Second,
			ValidityFactor: int(Number(config, "cluster-replica-validity-factor", 0)),
		},
	}
}

// isDown reports whether the node is considered failing (pfail) or failed (fail).
func (m *Member) isDown() bool { return m.Health == HealthPFail || m.Health == HealthFail }

// isOverdue reports whether the node has been silent for so long that it may soon be considered failing.
func (m *Member) isOverdue() bool {
	return m.Health == HealthOK && len(m.Why) > 0 && m.Why[0].Rule == RuleNotDown
}

// silentFor returns the time since the node's last PING without an answer, 0 if it has answered all.
func (m *Member) silentFor(now time.Time) time.Duration {
	if m.Pinged.IsZero() {
		return 0
	}
	return now.Sub(m.Pinged)
}

// ElectionRules holds what a node knows that matters for elections. The rules are those of Redis's cluster.c: markNodeAsFailingIfNeeded,
// clusterHandleSlaveFailover, clusterSendFailoverAuthIfNeeded.
type ElectionRules struct {
	*ClusterView
	nodeID      string
	info        map[string]string
	now         time.Time
	events      []Event
	nodeTimeout time.Duration
	replica     why.ClusterReplica // the node itself
	noFailover  bool
}

// Blockers returns why no replica has replaced the master m, for which the node has the given number of failure reports.
func (e *ElectionRules) Blockers(m *Member, reports int) []Reason {
	if !m.isDown() {
		return []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.OwesAnswer, why.Seconds(m.silentFor(e.now)), why.Seconds(e.nodeTimeout))},
			Since: m.Pinged, Until: m.Pinged.Add(e.nodeTimeout)}}
	}
	var list []Reason
	add := func(rule string, until time.Time, first why.Phrase, details ...why.Phrase) *Reason {
		list = append(list, Reason{Rule: rule, Parts: append([]why.Phrase{first}, details...), Until: until})
		return &list[len(list)-1]
	}
	size, reachable := e.countReachableMasters()
	needed := why.Majority(size)
	if m.Health == HealthPFail {
		if me := e.Me(); me != nil && me.Role == Master {
			reports++
		}
		if reports < needed {
			add(RuleNotAgreed, time.Time{}, why.Say(why.TooFewReport, reports, needed))
		}
	}
	if reachable < needed {
		add(RuleNoMajority, time.Time{}, why.Say(why.TooFewMasters, reachable, size, needed))
	}
	if unfit, fit := e.ineligibleReplicas(m); fit == 0 {
		add(RuleNoReplica, time.Time{}, why.Say(why.NoReplica), unfit...)
	}
	if until := e.voteBlockedUntil(m); e.now.Before(until) {
		add(RuleCooldown, until, e.phraseAboutSelf(why.VotedForMaster, why.Seconds(until.Sub(e.now)))).Since = until.Add(-2 * e.nodeTimeout)
	}
	if me := e.Me(); me != nil && me.MasterID == m.Name() && !e.noFailover {
		e.addOwnBlocker(add)
	}
	return list
}

// countReachableMasters returns the number of masters with slots, and how many of them the node can reach.
func (e *ElectionRules) countReachableMasters() (size, reachable int) {
	for _, m := range e.Members {
		if m.Role != Master || len(m.Slots) == 0 {
			continue
		}
		size++
		if m.Health == HealthOK {
			reachable++
		}
	}
	return size, reachable
}

// ineligibleReplicas returns why replicas of a master cannot be elected, and counts the replicas that can.
func (e *ElectionRules) ineligibleReplicas(m *Member) (unfit []why.Phrase, fit int) {
	for _, r := range e.Members {
		switch {
		case r.MasterID != m.Name():
		case r.Health != HealthOK:
			unfit = append(unfit, why.Phrase{Of: r.Name(), Code: why.ReplicaFailed})
		case r.hasFlag("nofailover") || r.Me && e.noFailover:
			unfit = append(unfit, why.Phrase{Of: r.Name(), Code: why.NotWanted})
		default:
			fit++
		}
	}
	if len(unfit) == 0 {
		unfit = []why.Phrase{why.Say(why.NoneKnown)}
	}
	return unfit, fit
}

// voteBlockedUntil returns the time before which the node votes for no other replica of a master, according to its own events.
func (e *ElectionRules) voteBlockedUntil(m *Member) time.Time {
	if v, _ := version.Of("valkey_version:" + e.info["valkey_version"]); v.Behaves(version.Valkey81) { // it may vote again in the next epoch
		return time.Time{}
	}
	for _, ev := range slices.Backward(e.events) {
		if ev.Node != e.nodeID || ev.Kind != event.ClusterVote {
			continue
		}
		if r := e.Member(ev.Fields["node"]); r != nil && r.MasterID == m.Name() {
			return ev.At.Add(2 * e.nodeTimeout)
		}
	}
	return time.Time{}
}

// addOwnBlocker adds the reason why the node, a replica, has not replaced its master yet.
func (e *ElectionRules) addOwnBlocker(add func(rule string, until time.Time, first why.Phrase, more ...why.Phrase) *Reason) {
	if tooOld := e.replica.WhyNot(); tooOld.Code != "" {
		tooOld.Of = e.nodeID
		add(RuleOldData, time.Time{}, tooOld)
		return
	}
	voteTimeout := max(2*e.nodeTimeout, 2*time.Second) // for votes
	for _, ev := range slices.Backward(e.events) {
		if ev.Node != e.nodeID {
			continue
		}
		switch ev.Kind {
		case event.ClusterDelay:
			if at := ev.At.Add(durationField(ev.Fields, "delay")); e.now.Before(at) {
				add(RuleElection, at, e.phraseAboutSelf(why.ElectionSoon, why.Seconds(at.Sub(e.now)), ev.Fields["rank"])).Since = ev.At
			}
			return
		case event.ClusterElection:
			epoch := ev.Fields["epoch"]
			if end, again := ev.At.Add(voteTimeout), ev.At.Add(2*voteTimeout); e.now.After(end) && e.now.Before(again) {
				add(RuleCooldown, again, e.phraseAboutSelf(why.ElectionLost, epoch, why.Seconds(again.Sub(e.now)))).Since = end
			} else if e.now.Before(end) {
				size, _ := e.countReachableMasters()
				add(RuleElection, end, e.phraseAboutSelf(why.VotesMissing, e.countVotes(epoch), why.Majority(size), epoch)).Since = ev.At
			}
			return
		case event.ClusterFollow, event.ClusterWon:
			return
		}
	}
}

// countVotes counts the votes that masters gave the node in an epoch.
func (e *ElectionRules) countVotes(epoch string) int {
	n := 0
	for _, ev := range e.events {
		if ev.Kind == event.ClusterVote && ev.Fields["node"] == e.nodeID && ev.Fields["epoch"] == epoch {
			n++
		}
	}
	return n
}

// phraseAboutSelf makes a phrase about the node itself.
func (e *ElectionRules) phraseAboutSelf(code why.Code, args ...any) why.Phrase {
	p := why.Say(code, args...)
	p.Of = e.nodeID
	return p
}
