package cluster

import (
	"slices"
	"strconv"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

// A replica waits before it asks for votes: one unit for the FAIL message to spread, a random time of up to one more so that two replicas
// don't ask at once, and two units for each replica that is ahead of it.
const (
	maxDelayUnit      = 500 // milliseconds
	unitsPerTimeout   = 30  // since fastElectionSince, the unit shrinks with the node timeout
	emptyReplicaDelay = 500 // since fastElectionSince, for a replica that has never synced
)

func (e *election) delayUnit() int64 {
	return byVersion(e.version, fastElectionSince, max(min(e.nodeTimeoutMs()/unitsPerTimeout, maxDelayUnit), 1), maxDelayUnit)
}

// replicaRank returns the number of replicas that have more of our master's data than we have. In Valkey, the lower ID wins a tie.
func (e *election) replicaRank() int {
	rank, offset := 0, e.data.Offset()
	for _, r := range e.me.master.replicas {
		ahead := r.replOffset > offset || r.replOffset == offset && r.id < e.me.id && e.version.Behaves(uniqueRanksSince)
		if ahead && r != e.me && !r.hasFlag(bus.NoFailover) {
			rank++
		}
	}
	return rank
}

// countShardsAhead returns the number of other shards that need an election and may hold it before ours. Elections at the same time split the votes.
func (e *election) countShardsAhead() (rank int) {
	if !e.version.Behaves(fastElectionSince) {
		return 0
	}
	factor := int64(e.options.ReplicaValidityFactor)
	for _, n := range e.nodes {
		hopeless := len(n.replicas) == 0 || factor != 0 && e.now-n.failedAt > factor*e.nodeTimeoutMs()
		if n.hasFlag(bus.Failed) && n.canVote() && !hopeless && n.shardID < e.me.shardID {
			rank++
		}
	}
	return rank
}

// isBestReplica reports whether we need not wait. Every other replica has told us its offset since it learned that the master has failed,
// and none is ahead of us.
func (e *election) isBestReplica() bool {
	return e.version.Behaves(fastElectionSince) && e.manualFailover.deadline == 0 && e.data.Offset() != 0 && e.rank == 0 && e.shardRank == 0 &&
		!slices.ContainsFunc(e.me.master.replicas, func(r *node) bool { return r != e.me && !r.seesMasterFailed })
}

// schedule chooses when to ask for votes.
func (e *election) schedule() {
	unit, offset := e.delayUnit(), e.data.Offset()
	e.rank, e.shardRank = e.replicaRank(), e.countShardsAhead()
	e.votes, e.votesRequested = 0, false
	delay := e.rand.Int64N(unit) + unit*int64(1+2*e.rank+e.shardRank)
	switch {
	case e.manualFailover.deadline != 0:
		delay, e.rank, e.shardRank = 0, 0, 0
	case e.isBestReplica():
		delay = 0
		e.log(Notice, "This is the best ranked replica and can initiate the election immediately.")
	case offset == 0 && e.version.Behaves(fastElectionSince):
		delay += emptyReplicaDelay
	}
	e.startAt = e.now + delay
	e.pending.stepFailover = e.pending.stepFailover || delay == 0
	e.logRoutine("Start of election delayed for %d milliseconds (rank #%d, %soffset %d).", delay, e.rank,
		byVersion(e.version, fastElectionSince, "primary rank #"+strconv.Itoa(e.shardRank)+", ", ""), offset)
	e.emitEvent(event.ClusterDelay, "delay", strconv.FormatInt(delay, 10), "rank", strconv.Itoa(e.rank), "offset", strconv.FormatUint(offset, 10))
}

// updateRank moves the election when our rank changes. In Redis it only moves to a later time.
func (e *election) updateRank() {
	if e.votesRequested || e.manualFailover.deadline != 0 || e.startAt == e.now && e.version.Behaves(fastElectionSince) {
		return
	}
	if rank := e.replicaRank(); rank > e.rank || rank < e.rank && e.version.Behaves(uniqueRanksSince) {
		added := int64(rank-e.rank) * 2 * e.delayUnit()
		e.startAt, e.rank = e.startAt+added, rank
		e.logRoutine("Replica rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
	if rank := e.countShardsAhead(); rank != e.shardRank {
		added := int64(rank-e.shardRank) * e.delayUnit()
		e.startAt, e.shardRank = e.startAt+added, rank
		e.log(Notice, "Failed primary rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
	if e.isBestReplica() {
		e.startAt = e.now
		e.log(Notice, "Myself become the best ranked replica, initiate the election immediately.")
	}
}

// restartIfLost plans a new election at once if a master has reached the epoch of ours, which can then no longer be won.
func (e *election) restartIfLost(master *node) {
	if !e.version.Behaves(fastElectionSince) || e.startAt == 0 || !e.votesRequested || master.configEpoch < e.epoch {
		return
	}
	e.startAt, e.pending.stepFailover = 0, true
	e.log(Warning, "Failover election in progress for epoch %d, but received a claim from node %s with an equal or higher epoch %d. "+
		"Resetting the election since we cannot win an election in the past.", e.epoch, e.nodeLogName(master), master.configEpoch)
}
