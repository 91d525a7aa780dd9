package state

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
)

// Blocker is the rule that stopped one sentinel or replica.
type Blocker struct {
	Rule     kinds.Kind // "" if the evidence doesn't show it
	Text     say.Text
	Evidence []Quote
	Unfit    map[string]*Peer // of RuleNoReplica with Sentinel: the replicas as the sentinel saw them
	DownFor  time.Duration    // how long the master had been down, if that is known
	MayRun   bool             // the sentinel may never have reached the master
	isWeak   bool             // it rests on the absence of a line, not on a count
}

// agreementTime is how long sentinels with the same settings may take to agree. Each pings the master and asks the
// others once a second.
const agreementTime = 5 * time.Second

// judgeSuspicion says why an s_down has not become an o_down. hasWaited says that the log goes on for more than
// agreementTime.
func (r *reducer) judgeSuspicion(w *Watch, hasWaited bool) {
	if w.sdown == nil || w.odown != nil || r.blockers[w.sdown].Rule != "" && !r.blockers[w.sdown].isWeak {
		return
	}
	v := w.JudgeVoters()
	switch {
	case w.Sentinel.Now().Tilt != nil:
		v = tiltBlocker(w.Sentinel, w.Sentinel.Now().Tilt.Quote)
	case v.Rule == kinds.NoQuorum || v.Rule == kinds.NotAgreed:
	case hasWaited:
		v = Blocker{Rule: kinds.NotAgreed, isWeak: true,
			Text: say.Textf("%s considered it down, but never logged +odown: too few sentinels agreed.",
				"%s 认为它已下线，但一直没有记录 +odown：同意的哨兵太少。", w.Sentinel)}
	default:
		return
	}
	v.Evidence = append([]Quote{w.sdown.Quote}, v.Evidence...)
	r.blockers[w.sdown] = v
}

// JudgeVoters returns the zero value unless the sentinel is known to reach too few others.
func (w *Watch) JudgeVoters() Blocker {
	down := w.DownPeers()
	n := why.Voters{Known: w.knownVoters(), Reached: max(0, w.knownVoters()-len(down)), Quorum: w.Quorum}
	v := Blocker{Rule: kinds.Kind(n.Blocker())}
	switch v.Rule {
	case kinds.NoQuorum:
		v.Evidence = append([]Quote{w.QuorumQuote}, w.voterQuotes()...)
		v.Text = say.Textf("%s has a quorum of %d, but the sentinels that it knows, itself included, number only %d.",
			"%s 的 quorum 是 %d，但它已知的哨兵（含自己）只有 %d 个。", w.Sentinel, n.Quorum, n.Known)
	case kinds.NotAgreed:
		v.Evidence = append([]Quote{w.QuorumQuote}, down...)
		v.Text = say.Textf("%s reaches %d of %d sentinels, itself included, but %d must agree that the master is down.",
			"%[1]s 已知 %[3]d 个哨兵，只能联系到 %[2]d 个（含自己），而判定主节点下线需要 %[4]d 个同意。", w.Sentinel, n.Reached, n.Known, n.Quorum)
	case kinds.NoMajority:
		v.Evidence = append(down, w.VotersQuote)
		v.Text = say.Textf("%s reaches %d of the %d sentinels that it knows, itself included, but a leader needs %d votes.",
			"%[1]s 已知 %[3]d 个哨兵，只能联系到 %[2]d 个（含自己），而选出领头哨兵需要 %[4]d 票。", w.Sentinel, n.Reached, n.Known, n.Needed())
	}
	return v
}

// WhyUnfit says for each replica why a sentinel wouldn't promote it, as far as that is known, and counts those
// replicas. downFor is how long the master has been down; it is negative if that is unknown.
func (st *State) WhyUnfit(name string, replicas map[string]*Peer,
	downFor time.Duration) (text say.Text, quotes []Quote, count int) {
	for _, addr := range slices.Sorted(maps.Keys(replicas)) {
		p, n := *replicas[addr], cmp.Or(st.ByKey[addr], new(Node))
		own := []Quote{p.Quote}
		priorities := lists.Filter(n.Settings, func(d Setting) bool { return carry.Name(d.Name) == "replica-priority" })
		for i, d := range priorities {
			isOverridden := i+1 < len(priorities) && priorities[i+1].Quote.File == d.Quote.File
			if d.Args[0] == "0" && !isOverridden {
				p.PriorityZero, own = true, append(own, d.Quote)
			}
		}
		downAfter := st.downAfters[name]
		if downFor < 0 {
			downAfter = 0
		}
		reason := say.Text(p.WhyNot(downAfter, downFor).Text())
		if s := n.Now(); reason.En == "" && downFor < 0 && s.Lost != nil && s.Master.Now().Down != "" { // only logs show it
			reason = say.Text(why.Replica{LinkDown: s.Master.Now().downAt.Sub(s.Lost.At)}.WhyNot(st.DownAfter(name), 0).Text())
			own = append(own, s.Lost.Quote)
		}
		if reason.En != "" {
			text, quotes, count = say.Textf("%s %s: %s.", "%s%s：%s。", text, st.TitleOf(addr), reason),
				append(quotes, own...), count+1
		}
	}
	return text, quotes, count
}

func (w *Watch) voterQuotes() []Quote {
	if w.Voters > 0 {
		return []Quote{w.VotersQuote}
	}
	var quotes []Quote
	for _, id := range slices.Sorted(maps.Keys(w.Peers)) {
		quotes = append(quotes, w.Peers[id].Quote)
	}
	return quotes
}

// judgeCooldown says whether a vote in an earlier failure keeps the sentinel from acting on its o_down. A sentinel logs
// each delay only once, so that line may belong to the earlier failure too.
func (r *reducer) judgeCooldown(w *Watch) {
	if w.odown == nil || w.delay == nil || !w.isVoteOld {
		return
	}
	hasRunOut := !w.delay.Until.Add(w.Sentinel.ClockShift).After(w.odown.At)
	if w.delay.At.Before(w.odown.At) && (w.delay.Until.IsZero() || hasRunOut) {
		return
	}
	r.blockers[w.odown] = Blocker{Rule: kinds.Cooldown, Evidence: []Quote{w.odown.Quote, w.delay.Quote},
		Text: say.Textf("%s had to wait: after an attempt or a vote, "+
			"a sentinel starts no failover for twice the failover-timeout.",
			"%s 必须等待：哨兵在尝试或投票之后，两倍 failover-timeout 之内不会再发起故障转移。", w.Sentinel)}
}

// tiltTime is how long TILT mode lasts.
const tiltTime = 30 * time.Second

// judgeLateSuspicion returns false unless the sentinels agreed only when one of them left TILT mode. In that mode a
// sentinel doesn't even log +sdown. If it does so right after -tilt, the master's silence had lasted long enough
// before.
func (st *State) judgeLateSuspicion(f view.Failover) (Blocker, bool) {
	odown, ok := f.First(view.StageODown)
	for _, s := range f.Stages {
		if !ok || s.Name != view.StageSDown || s.At.After(odown.At) || odown.At.Sub(s.At) > agreementTime {
			continue
		}
		for _, e := range st.between(s.At.Add(-50*time.Millisecond), s.At) {
			if e.Name() == event.TiltEnd && e.Node == s.Node {
				return tiltBlocker(e.Source.Node, e.Quote, st.EntryOf(s).Quote), true
			}
		}
	}
	return Blocker{}, false
}

func tiltBlocker(sentinel *Node, evidence ...Quote) Blocker {
	return Blocker{Rule: kinds.Tilt, Evidence: evidence,
		Text: say.Textf("%s was in TILT mode, in which a sentinel makes no decisions.",
			"%s 处于 TILT 模式，哨兵在这种模式下不做任何决定。", sentinel)}
}

// judgeAbort says why an attempt was given up.
func (r *reducer) judgeAbort(w *Watch, abort *Entry) Blocker {
	v := Blocker{Evidence: []Quote{abort.Quote}}
	switch abort.Name() {
	case event.AbortNoReplica:
		v.Rule = kinds.NoReplica
		v.Text = say.Textf("%s was the leader, but found no replica that it could promote.",
			"%s 是领头哨兵，但找不到可以提升的从节点。", w.Sentinel)
		v.Unfit = maps.Clone(w.Replicas)
	case event.AbortTimeout:
		v.Rule = kinds.Promotion
		v.Text = say.Textf("%s chose a replica, but the replica didn't report the master role within failover-timeout.",
			"%s 选出了从节点，但该从节点没有在 failover-timeout 之内变成主节点。", w.Sentinel)
	default:
		if w.try != nil && w.epoch != "" {
			return w.judgeElection(abort, len(w.Sentinel.Watches) > 1)
		}
		v.Text = sentence.Join(say.Textf("%s wasn't elected, and its log lacks the start of that election.",
			"%s 没有当选，而它的日志里缺少这次选举的开头。", w.Sentinel), leaderRule)
	}
	return v
}

var leaderRule = say.Text{
	En: "A leader needs the quorum, and a majority of all sentinels that it has ever known, dead ones included.",
	Zh: "领头哨兵既要达到 quorum，又要得到它已知的全部哨兵（包括已下线的）的多数票。",
}

// judgeElection says why a candidate wasn't elected. It logs the vote of every peer that answers, and needs the votes
// of a majority of all sentinels that it has ever seen. Votes don't name their master, so with several masters only the
// dead sentinels count as evidence.
func (w *Watch) judgeElection(abort *Entry, watchesOthers bool) Blocker {
	var votes []Quote
	tally, best := map[string]int{}, 0
	for _, id := range slices.Sorted(maps.Keys(w.votes)) {
		e := w.votes[id]
		tally[e.Fields["leader"]]++
		votes, best = append(votes, e.Quote), max(best, tally[e.Fields["leader"]])
	}
	down := w.DownPeers()
	for id := range w.votes { // it may have died after it voted
		down = slices.DeleteFunc(down, func(q Quote) bool { return w.Peers[id] != nil && q == w.Peers[id].Quote })
	}
	voters, own := 1+len(votes), tally[w.ownID]+1
	v := Blocker{Evidence: slices.Concat(down, votes, []Quote{abort.Quote})}
	switch {
	case len(down) >= voters && !w.isDisturbed && !watchesOthers,
		len(down) > 0 && 2*len(down) >= w.knownVoters() && w.knownVoters() > 0:
		v.Rule = kinds.NoMajority
		v.Text = say.Textf("%s wasn't elected. Sentinels that voted: %d. Sentinels that it knows but considered down: %d. "+
			"A leader needs a majority of them all.",
			"%s 没有当选：参加投票的哨兵有 %d 个，它已知但认为已下线的有 %d 个，而领头哨兵需要全部哨兵的多数票。", w.Sentinel, voters, len(down))
	case w.isDisturbed || watchesOthers:
		v.Text = say.Textf("%s wasn't elected. Other elections or TILT mode overlap with this one, "+
			"so its votes can't be counted.",
			"%s 没有当选。这次选举与其他选举或 TILT 模式重叠，所以无法统计票数。", w.Sentinel)
	case own == voters && own >= max(2, w.Quorum, w.agreed):
		// a sentinel that agreed is alive, so its vote may have gone elsewhere
		v.Rule = kinds.NoMajority
		v.Text = say.Textf("%s got all %d votes that were cast and still wasn't elected. "+
			"So it knows at least %d sentinels, and the rest didn't vote.",
			"%s 得到了投出的全部 %d 票，仍然没有当选。可见它已知的哨兵至少有 %d 个，其余的都没有投票。", w.Sentinel, own, 2*own)
	case voters == 1 && w.agreed <= 1:
		v.Rule = kinds.NoMajority
		v.Text = sentence.Join(say.Textf("%s wasn't elected: it got only its own vote, and no other sentinel answered.",
			"%s 没有当选：它只得到自己的一票，其他哨兵都没有响应。", w.Sentinel), leaderRule)
	case own < voters && 2*max(own, best) <= voters && voters >= w.agreed:
		v.Rule = kinds.Election
		v.Text = say.Textf("The votes were split: %s got %d of the %d that were cast, and no candidate had a majority.",
			"选票分散了：%[1]s 得到 %[3]d 票中的 %[2]d 票，没有候选者获得多数。", w.Sentinel, own, voters)
	default:
		v.Text = sentence.Join(say.Textf("%s wasn't elected. Votes in its log: %d, of which it got %d.",
			"%s 没有当选：它的日志里共有 %d 票，它得到 %d 票。", w.Sentinel, voters, own), leaderRule)
	}
	return v
}

// LacksReplica reports whether a sentinel's reply counts no replica beside those that it wouldn't promote.
func (st *State) LacksReplica(w *Watch) bool {
	_, _, unfit := st.WhyUnfit(w.Name, w.Replicas, w.DownFor)
	return w.ReplicaCountQuote.Line > 0 && w.ReplicaCount == unfit
}
