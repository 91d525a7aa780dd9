package lab

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"redislab/lab/say"
	"redislab/node/event"
	"redislab/node/why"
)

// RuleOldData is a rule that only elections in a cluster have. The others are the same as for Sentinel.
const RuleOldData = why.RuleOldData

// WhyNoElection returns, for each node that answers, what currently keeps a replica from replacing a master. The rule that blocks now
// comes first.
//
//	for id, why := range l.WhyNoElection("node-1") {
//		fmt.Println(id, why[0].Rule, why[0]) // node-2 no-majority it reaches 1 of 3 masters with slots (2 needed for an election)
//	}
func (l *Lab) WhyNoElection(master string) map[string][]Reason {
	l.refresh(l.life, readyPatience, true)
	return whyNoElection(l.picture(), master)
}

// WhyNoElection is [Lab.WhyNoElection] for a View that was taken before. It is empty as long as no node misses the master.
func (v View) WhyNoElection(master string) map[string][]Reason {
	missed := slices.ContainsFunc(living(v), func(n NodeView) bool {
		m := n.Cluster.Member(master)
		return n.ID != master && m != nil && m.Role == Master && len(m.Slots) > 0 && (m.down() || m.countedDown())
	})
	if !missed {
		return nil
	}
	return whyNoElection(v, master)
}

func whyNoElection(v View, master string) map[string][]Reason {
	out := map[string][]Reason{}
	for _, n := range living(v) {
		m := n.Cluster.Member(master)
		switch {
		case m == nil || n.ID == master:
		case m.Health == HealthOK && !m.countedDown():
			out[n.ID] = []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.MasterAnswers)}}}
		case len(m.Slots) == 0:
			out[n.ID] = []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.NoSlots)}}}
		default:
			out[n.ID] = m.Why
		}
	}
	return out
}

// whyText returns why a master has no successor yet, according to its first replica, or else to another node; nothing when no reason is
// known.
func whyText(v View, master string) say.Text {
	reasons := whyNoElection(v, master)
	nodes := living(v)
	slices.SortStableFunc(nodes, func(a, b NodeView) int { // its replicas first
		return boolRank(a.MasterID == master) - boolRank(b.MasterID == master)
	})
	for _, n := range nodes {
		if list := reasons[n.ID]; len(list) > 0 {
			return say.Textf(" (%s: %s)", "（%s：%s）", n.ID, reasonText(list[0]))
		}
	}
	return say.Text{}
}

func boolRank(first bool) int {
	if first {
		return 0
	}
	return 1
}

// explain adds to v why masters that don't answer have no successor, as far as replies and events show it. The rules are those of Redis's
// cluster.c: markNodeAsFailingIfNeeded, clusterHandleSlaveFailover, clusterSendFailoverAuthIfNeeded.
func (l *Lab) explain(ctx context.Context, n *Node, a *admin, v *ClusterView, info map[string]string) error {
	var down []*Member
	commands := [][]string{{"CONFIG", "GET", "cluster-*"}, {"CONFIG", "GET", "repl-ping-replica-period"}}
	for i := range v.Members {
		if m := &v.Members[i]; m.Role == Master && len(m.Slots) > 0 && (m.down() || m.silentFor(l.Clock().Now()) > why.Overdue) {
			down = append(down, m)
			commands = append(commands, []string{"CLUSTER", "COUNT-FAILURE-REPORTS", m.ID})
		}
	}
	if len(down) == 0 {
		return nil
	}
	replies, err := a.do(ctx, commands...)
	if err != nil {
		return err
	}
	set := replies[0].Fields()
	timeout := milliseconds(set, "cluster-node-timeout")
	e := electionView{
		ClusterView: v, me: n.spec.ID, info: info, now: l.Clock().Now(), events: l.Events(), timeout: timeout,
		forbidden: set["cluster-replica-no-failover"] == "yes",
		maxAge:    time.Duration(number(set, "cluster-replica-validity-factor", 0)) * timeout,
	}
	if e.maxAge > 0 {
		e.maxAge += time.Duration(number(replies[1].Fields(), "repl-ping-replica-period", 0)) * time.Second
	}
	for i, m := range down {
		reports, _ := strconv.Atoi(replies[2+i].Text) // an error reply counts as none
		m.Why = e.against(m, reports)
	}
	return nil
}

// down reports whether the node is considered failing (pfail) or failed (fail).
func (m *Member) down() bool { return m.Health == HealthPFail || m.Health == HealthFail }

// countedDown reports whether the node has owed an answer for so long that it may soon be considered failing.
func (m *Member) countedDown() bool {
	return m.Health == HealthOK && len(m.Why) > 0 && m.Why[0].Rule == RuleNotDown
}

// silentFor returns the time since the node's last PING without an answer, 0 if it has answered all.
func (m *Member) silentFor(now time.Time) time.Duration {
	if m.Pinged.IsZero() {
		return 0
	}
	return now.Sub(m.Pinged)
}

// electionView is what a node knows that matters for elections.
type electionView struct {
	*ClusterView
	me        string
	info      map[string]string
	now       time.Time
	events    []Event
	timeout   time.Duration
	maxAge    time.Duration // how old a replica's data may be; 0 means any age
	forbidden bool
}

func (e *electionView) against(m *Member, reports int) []Reason {
	if !m.down() {
		return []Reason{{Rule: RuleNotDown, Parts: []why.Phrase{why.Say(why.OwesAnswer, seconds(m.silentFor(e.now)), seconds(e.timeout))},
			Since: m.Pinged, Until: m.Pinged.Add(e.timeout)}}
	}
	var list []Reason
	add := func(rule string, until time.Time, first why.Phrase, particulars ...why.Phrase) *Reason {
		list = append(list, Reason{Rule: rule, Parts: append([]why.Phrase{first}, particulars...), Until: until})
		return &list[len(list)-1]
	}
	size, reachable := e.reachable()
	needed := size/2 + 1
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
	if unfit, fit := e.unfit(m); fit == 0 {
		add(RuleNoReplica, time.Time{}, why.Say(why.NoReplica), unfit...)
	}
	if until := e.votedUntil(m); e.now.Before(until) {
		add(RuleCooldown, until, e.say(why.VotedForMaster, seconds(until.Sub(e.now)))).Since = until.Add(-2 * e.timeout)
	}
	if me := e.Me(); me != nil && me.MasterID == m.Name() && !e.forbidden {
		e.againstMe(add)
	}
	return list
}

// reachable returns the number of masters with slots, and how many of them the node can reach.
func (e *electionView) reachable() (size, reachable int) {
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

// unfit returns why replicas of a master cannot be elected, and counts the replicas that can.
func (e *electionView) unfit(m *Member) (unfit []why.Phrase, fit int) {
	for _, r := range e.Members {
		switch {
		case r.MasterID != m.Name():
		case r.Health != HealthOK:
			unfit = append(unfit, why.Phrase{Of: r.Name(), Code: why.ReplicaFailed})
		case r.has("nofailover") || r.Me && e.forbidden:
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

// votedUntil returns the time before which the node votes for no other replica of a master, according to its own events.
func (e *electionView) votedUntil(m *Member) time.Time {
	for _, ev := range slices.Backward(e.events) {
		if ev.Node != e.me || ev.Kind != event.ClusterVote {
			continue
		}
		if r := e.Member(ev.Fields["node"]); r != nil && r.MasterID == m.Name() {
			return ev.At.Add(2 * e.timeout)
		}
	}
	return time.Time{}
}

// againstMe adds the reason why the node, a replica, has not replaced its master yet.
func (e *electionView) againstMe(add func(rule string, until time.Time, first why.Phrase, more ...why.Phrase) *Reason) {
	age := time.Duration(number(e.info, "master_link_down_since_seconds", 0)) * time.Second
	if age > e.timeout {
		age -= e.timeout
	}
	if e.maxAge > 0 && age > e.maxAge {
		add(RuleOldData, time.Time{}, e.say(why.DataTooOld, seconds(age), seconds(e.maxAge)))
		return
	}
	patience := max(2*e.timeout, 2*time.Second) // for votes
	for _, ev := range slices.Backward(e.events) {
		if ev.Node != e.me {
			continue
		}
		switch ev.Kind {
		case event.ClusterDelay:
			delay, _ := strconv.Atoi(ev.Fields["delay"])
			if at := ev.At.Add(time.Duration(delay) * time.Millisecond); e.now.Before(at) {
				add(RuleElection, at, e.say(why.ElectionSoon, seconds(at.Sub(e.now)), ev.Fields["rank"])).Since = ev.At
			}
			return
		case event.ClusterElection:
			epoch := ev.Fields["epoch"]
			if end, again := ev.At.Add(patience), ev.At.Add(2*patience); e.now.After(end) && e.now.Before(again) {
				add(RuleCooldown, again, e.say(why.ElectionLost, epoch, seconds(again.Sub(e.now)))).Since = end
			} else if e.now.Before(end) {
				size, _ := e.reachable()
				add(RuleElection, end, e.say(why.VotesMissing, e.votes(epoch), size/2+1, epoch)).Since = ev.At
			}
			return
		case event.ClusterFollow, event.ClusterWon:
			return
		}
	}
}

// votes counts the votes that masters gave the node in an epoch.
func (e *electionView) votes(epoch string) int {
	n := 0
	for _, ev := range e.events {
		if ev.Kind == event.ClusterVote && ev.Fields["node"] == e.me && ev.Fields["epoch"] == epoch {
			n++
		}
	}
	return n
}

// say makes a phrase about the node itself.
func (e *electionView) say(code why.Code, args ...any) why.Phrase {
	p := why.Say(code, args...)
	p.Of = e.me
	return p
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }
