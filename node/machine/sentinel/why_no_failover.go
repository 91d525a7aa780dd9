package sentinel

import (
	"fmt"
	"time"

	"redislab/node/redis/why"
)

// whyNoFailover returns the rules that prevent a failover, beginning with the one that blocks it now. It returns none if a failover is about to
// start.
func (m *Machine) whyNoFailover(g *masterGroup) []why.Reason {
	var list []why.Reason
	add := func(rule string, until time.Time, first why.Phrase, particulars ...why.Phrase) *why.Reason {
		list = append(list, why.Reason{Rule: rule, Parts: append([]why.Phrase{first}, particulars...), Until: until})
		return &list[len(list)-1]
	}
	if m.tiltActive {
		until := m.tiltSince.Add(m.timing.TiltPeriod)
		add(why.RuleTilt, until, why.Say(why.Tilt, why.Seconds(until.Sub(m.now)))).Since = m.tiltSince
	}
	switch {
	case g.inProgress && g.state == WaitStart && !g.force:
		until := g.startedAt.Add(m.timing.electionTimeoutFor(g))
		add(why.RuleElection, until, why.Say(why.WaitingForVotes,
			g.failover.epoch, m.countVotesForUs(g), g.voterCount(), g.votesNeeded(), g.majority(), g.Quorum)).Since = g.startedAt
	case g.inProgress:
		add(why.RuleInProgress, time.Time{}, why.Say(why.InProgress, g.state))
	case !g.sdown:
		silence := m.silentFor(g.instance)
		r := add(why.RuleNotDown, time.Time{}, why.Say(why.Answers, why.Seconds(silence), why.Seconds(g.downAfter)))
		if silence > why.Overdue {
			r.Since, r.Until = m.now.Add(-silence), m.now.Add(g.downAfter-silence)
		}
	}
	voters := g.voters()
	if voters.QuorumTooHigh() {
		add(why.RuleNoQuorum, time.Time{}, why.Say(why.QuorumTooHigh, g.Quorum, g.voterCount()))
	} else if g.sdown && !g.odown && g.countDownVotes() < g.Quorum { // with enough of them, it is o_down at the next tick
		add(why.RuleNotAgreed, time.Time{}, why.Say(why.TooFewAgree, g.countDownVotes(), g.Quorum),
			m.describeDisagreeingPeers(g)...)
	}
	if until := g.nextAttemptAt(); !g.inProgress && m.now.Before(until) {
		add(why.RuleCooldown, until, why.Say(why.TooSoon, why.Seconds(until.Sub(m.now))),
			m.describeLastAttempt(g)).Since = until.Add(-2 * g.FailoverTimeout)
	}
	if voters.CannotElect() && (!g.inProgress || g.state == WaitStart && !g.force) {
		add(why.RuleNoMajority, time.Time{}, why.Say(why.TooFewReached, voters.Reached, voters.Known, voters.Needed()))
	}
	if g.state < SendReplicaOfNoOne && m.bestReplica(g) == nil {
		add(why.RuleNoReplica, time.Time{}, why.Say(why.NoReplica), m.whyNoReplica(g)...)
	}
	return list
}

// countVotesForUs returns the number of votes for us in the current epoch.
func (m *Machine) countVotesForUs(g *masterGroup) int {
	n := m.countVotes(g).votes[m.myID]
	if g.votedFor == m.myID && g.voteEpoch == m.epoch {
		n++
	}
	return n
}

// describeLastAttempt says whose attempt has started the cooldown.
func (m *Machine) describeLastAttempt(g *masterGroup) why.Phrase {
	if g.votedFor != "" && g.votedFor != m.myID {
		return why.Say(why.VotedFor, shortID(g.votedFor), g.voteEpoch)
	}
	if g.lastAbort.Name != "" {
		return why.Say(why.AttemptFailed, g.failover.epoch, g.lastAbort.Name)
	}
	return why.Say(why.LastAttempt, g.failover.epoch)
}

func (m *Machine) describeDisagreeingPeers(g *masterGroup) []why.Phrase {
	var who []why.Phrase
	for _, p := range g.peers {
		switch {
		case p.reportsMasterDown:
			continue
		case p.sdown:
			who = append(who, why.Say(why.PeerDown, shortID(p.name)))
		case p.link.disconnected:
			who = append(who, why.Say(why.PeerDisconnected, shortID(p.name)))
		case m.now.Sub(p.lastDownReplyAt) > answerValidityPeriods*m.timing.AskPeriod:
			who = append(who, why.Say(why.PeerSilent, shortID(p.name)))
		default:
			who = append(who, why.Say(why.PeerSaysUp, shortID(p.name)))
		}
	}
	return who
}

// shortID returns the part of a run ID that is shown.
func shortID(runID string) string { return fmt.Sprintf("%.8s", runID) }

func (m *Machine) whyNoReplica(g *masterGroup) []why.Phrase {
	if len(g.replicas) == 0 {
		return []why.Phrase{why.Say(why.NoneKnown)}
	}
	var list []why.Phrase
	for _, r := range g.replicas {
		p := m.whyIneligible(r)
		p.Of = r.name
		list = append(list, p)
	}
	return list
}
