package view

import (
	"slices"
	"time"

	"redislab/lab/say"
	"redislab/node/redis/why"
)

// failoverBlockers returns what prevents a failover, as far as a sentinel's replies show it. The rules are those of Redis's sentinel.c:
// sentinelStartFailoverIfNeeded, sentinelGetLeader, sentinelSelectSlave.
func (w *WatchView) failoverBlockers(tilt bool, now time.Time) []Reason {
	var list []Reason
	add := func(rule string, until time.Time, first why.Phrase, details ...why.Phrase) *Reason {
		list = append(list, Reason{Rule: rule, Parts: append([]why.Phrase{first}, details...), Until: until})
		return &list[len(list)-1]
	}
	if tilt {
		add(RuleTilt, time.Time{}, why.Say(why.TiltAsked))
	}
	voters := why.Voters{Known: w.Voters, Reached: w.Usable, Quorum: w.Quorum}
	needed := voters.Needed()
	switch {
	case w.Candidate():
		add(RuleElection, time.Time{}, why.Say(why.WaitingAsked, needed, w.Voters))
	case w.Failover != "":
		add(RuleInProgress, time.Time{}, why.Say(why.InProgress, w.Failover))
	case !w.SDown && w.masterSilentFor > why.Overdue:
		until := now.Add(w.DownAfter - w.masterSilentFor)
		add(RuleNotDown, until, why.Say(why.Answers, why.Seconds(w.masterSilentFor), why.Seconds(w.DownAfter))).Since = now.Add(-w.masterSilentFor)
	case !w.SDown:
		add(RuleNotDown, time.Time{}, why.Say(why.AnswersAsked, w.DownAfter))
	}
	switch {
	case voters.QuorumTooHigh():
		add(RuleNoQuorum, time.Time{}, why.Say(why.QuorumTooHigh, w.Quorum, w.Voters))
	case w.SDown && !w.ODown && w.Agree < w.Quorum:
		add(RuleNotAgreed, time.Time{}, why.Say(why.TooFewAgree, w.Agree, w.Quorum))
	}
	if now.Before(w.Cooldown) && w.Failover == "" {
		add(RuleCooldown, w.Cooldown, why.Say(why.TooSoon, w.Cooldown.Sub(now).Round(time.Second)),
			why.Say(why.Voted, w.VotedEpoch)).Since = w.Cooldown.Add(-2 * w.Timeout)
	}
	if voters.CannotElect() && (w.Failover == "" || w.Candidate()) {
		add(RuleNoMajority, time.Time{}, why.Say(why.TooFewReached, w.Usable, w.Voters, needed))
	}
	if w.Promoted == "" && !slices.ContainsFunc(w.Replicas, func(s SeenNode) bool { return s.WhyNot.Code == "" }) {
		add(RuleNoReplica, time.Time{}, why.Say(why.NoReplica), whyNoReplica(w.Replicas)...)
	}
	return list
}

func whyNoReplica(replicas []SeenNode) []why.Phrase {
	if len(replicas) == 0 {
		return []why.Phrase{why.Say(why.NoneKnown)}
	}
	var list []why.Phrase
	for _, r := range replicas {
		p := r.WhyNot
		p.Of = r.Name
		list = append(list, p)
	}
	return list
}

// phrasesText returns phrases in brackets.
func phrasesText(list []why.Phrase) say.Text {
	var texts []say.Text
	for _, p := range list {
		texts = append(texts, p.Text())
	}
	return say.Textf("[%s]", "（%s）", say.Join(texts, " ", "；"))
}
