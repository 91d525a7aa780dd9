package why

import (
	"fmt"
	"time"
)

// Replica is what a sentinel knows about a replica. A zero field is not known, or says nothing against the replica.
type Replica struct {
	SDown, ODown, Disconnected, PriorityZero bool

	// LinkDown is how long its link to the master has been down. It is negative if the link has not been up since the replica started.
	// Sentinels promote such a replica, although it may have no data.
	LinkDown time.Duration

	SDownFor           time.Duration
	PingAge, PingLimit time.Duration // of its last valid reply to PING
	InfoAge, InfoLimit time.Duration // of its last reply to INFO
	NoInfo             bool          // it has never answered INFO
}

// WhyNot returns why a sentinel doesn't promote the replica, or the zero Phrase if nothing is known against it. downAfter is
// down-after-milliseconds, or 0 if that is not known. masterDownFor is how long the master has been s_down; if in doubt, pass the longer time.
func (r Replica) WhyNot(downAfter, masterDownFor time.Duration) Phrase {
	linkLimit := 10*downAfter + masterDownFor
	switch {
	case r.SDown && r.SDownFor > 0:
		return Say(ReplicaSDownSince, Seconds(r.SDownFor))
	case r.SDown:
		return Say(ReplicaSDown)
	case r.ODown:
		return Say(ReplicaODown)
	case r.Disconnected:
		return Say(Disconnected)
	case r.PingLimit > 0 && r.PingAge > r.PingLimit:
		return Say(PingOld, Seconds(r.PingAge), Seconds(r.PingLimit))
	case r.PriorityZero:
		return Say(PriorityZero)
	case r.NoInfo:
		return Say(NoInfo)
	case r.InfoLimit > 0 && r.InfoAge > r.InfoLimit:
		return Say(InfoOld, Seconds(r.InfoAge), Seconds(r.InfoLimit))
	case downAfter > 0 && r.LinkDown > linkLimit:
		return Say(LinkDown, Seconds(r.LinkDown), Seconds(linkLimit))
	}
	return Phrase{}
}

// Voters counts the sentinels of a master as one of them sees it, itself included. A count of 0 is not known.
// For the masters with slots in a cluster, leave Quorum 0.
type Voters struct{ Known, Reached, Quorum int }

// Blocker returns the first rule by which the counts prevent a failover, or "" if there is none.
func (v Voters) Blocker() string {
	switch {
	case v.QuorumTooHigh():
		return RuleNoQuorum
	case v.Reached > 0 && v.Reached < v.Quorum:
		return RuleNotAgreed
	case v.CannotElect():
		return RuleNoMajority
	}
	return ""
}

// QuorumTooHigh reports whether fewer sentinels are known than the quorum.
func (v Voters) QuorumTooHigh() bool { return v.Known > 0 && v.Known < v.Quorum }

// CannotElect reports whether fewer voters are reached than a leader needs.
func (v Voters) CannotElect() bool { return v.Reached > 0 && v.Reached < v.Needed() }

// Needed returns how many votes a leader needs: a majority of all known voters, even those that are down, and at least the quorum.
func (v Voters) Needed() int { return max(Majority(v.Known), v.Quorum) }

// Majority returns the smallest number that is more than half of n.
func Majority(n int) int { return n/2 + 1 }

// ClusterReplica is what decides whether a cluster's replica has data that is recent enough for an election. A zero field is not known.
type ClusterReplica struct {
	LinkDown       time.Duration // since it last heard from its master; negative, or since 1970, if it never has
	NodeTimeout    time.Duration // cluster-node-timeout
	PingPeriod     time.Duration // repl-ping-replica-period
	ValidityFactor int           // cluster-replica-validity-factor; with 0, any age will do
}

// WhyNot returns the phrase for [RuleOldData], or the zero Phrase if the data is not known to be too old.
func (r ClusterReplica) WhyNot() Phrase {
	const sinceEpoch = 20 * 365 * 24 * time.Hour // no link has been down for that long
	if r.LinkDown < 0 && r.ValidityFactor > 0 {
		return Say(NeverSynced)
	}
	age, limit := r.LinkDown, r.PingPeriod+r.NodeTimeout*time.Duration(r.ValidityFactor)
	if age > r.NodeTimeout { // the time until the master counts as failed is not held against the replica
		age -= r.NodeTimeout
	}
	// A huge factor means no limit, and must not overflow into a small one.
	hasLimit := r.NodeTimeout > 0 && r.ValidityFactor > 0 && int64(r.ValidityFactor) <= int64(age/r.NodeTimeout)
	if !hasLimit || r.PingPeriod == 0 || age <= limit {
		return Phrase{}
	}
	if age > sinceEpoch {
		return Say(NeverSynced)
	}
	return Say(DataTooOld, Seconds(age), Seconds(limit))
}

// Seconds formats a duration as an argument of a phrase.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }
