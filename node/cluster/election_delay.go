package cluster

import (
	"slices"
	"strconv"

	"redislab/node/cluster/bus"
	"redislab/node/event"
)

// A replica waits before it asks for votes: one unit for the FAIL message to spread, a random time of up to one more so that two replicas
// don't ask at once, and two units for each replica that is ahead of it.
const (
	maxDelayUnit      = 500 // milliseconds
	unitsPerTimeout   = 30  // since fastElectionSince, the unit shrinks with the node timeout
	emptyReplicaDelay = 500 // since fastElectionSince, for a replica that has never synced
)

func (m *Machine) delayUnit() int64 {
	return byVersion(m, fastElectionSince, max(min(m.nodeTimeoutMs()/unitsPerTimeout, maxDelayUnit), 1), maxDelayUnit)
}

// replicaRank returns the number of replicas that have more of our master's data than we have. In Valkey, the lower ID wins a tie.
func (m *Machine) replicaRank() int {
	rank, offset := 0, m.data.Offset()
	for _, r := range m.me.master.replicas {
		ahead := r.replOffset > offset || r.replOffset == offset && r.id < m.me.id && m.version.Behaves(uniqueRanksSince)
		if ahead && r != m.me && !r.hasFlag(bus.NoFailover) {
			rank++
		}
	}
	return rank
}

// shardRank returns the number of other shards that need an election and may hold it before ours. Elections at the same time split the votes.
func (m *Machine) shardRank() (rank int) {
	if !m.version.Behaves(fastElectionSince) {
		return 0
	}
	factor := int64(m.options.ReplicaValidityFactor)
	for _, n := range m.nodes {
		hopeless := len(n.replicas) == 0 || factor != 0 && m.now-n.failedAt > factor*m.nodeTimeoutMs()
		if n.hasFlag(bus.Failed) && n.canVote() && !hopeless && n.shardID < m.me.shardID {
			rank++
		}
	}
	return rank
}

// isBestReplica reports whether we need not wait. Every other replica has told us its offset since it learned that the master has failed,
// and none is ahead of us.
func (m *Machine) isBestReplica() bool {
	e := &m.election
	return m.version.Behaves(fastElectionSince) && m.manualFailover.deadline == 0 && m.data.Offset() != 0 && e.rank == 0 && e.shardRank == 0 &&
		!slices.ContainsFunc(m.me.master.replicas, func(r *node) bool { return r != m.me && !r.seesMasterFailed })
}

// scheduleElection chooses when to ask for votes.
func (m *Machine) scheduleElection() {
	e, unit, offset := &m.election, m.delayUnit(), m.data.Offset()
	e.rank, e.shardRank = m.replicaRank(), m.shardRank()
	e.votes, e.votesRequested = 0, false
	delay := m.rand.Int64N(unit) + unit*int64(1+2*e.rank+e.shardRank)
	switch {
	case m.manualFailover.deadline != 0:
		delay, e.rank, e.shardRank = 0, 0, 0
	case m.isBestReplica():
		delay = 0
		m.log(Notice, "This is the best ranked replica and can initiate the election immediately.")
	case offset == 0 && m.version.Behaves(fastElectionSince):
		delay += emptyReplicaDelay
	}
	e.startAt = m.now + delay
	m.pending.stepFailover = m.pending.stepFailover || delay == 0
	m.logRoutine("Start of election delayed for %d milliseconds (rank #%d, %soffset %d).", delay, e.rank,
		byVersion(m, fastElectionSince, "primary rank #"+strconv.Itoa(e.shardRank)+", ", ""), offset)
	m.emitEvent(event.ClusterDelay, "delay", strconv.FormatInt(delay, 10), "rank", strconv.Itoa(e.rank), "offset", strconv.FormatUint(offset, 10))
	m.pongSiblingReplicas()
}

// updateRank moves the election when our rank changes. In Redis it only moves to a later time.
func (m *Machine) updateRank() {
	e := &m.election
	if e.votesRequested || m.manualFailover.deadline != 0 || e.startAt == m.now && m.version.Behaves(fastElectionSince) {
		return
	}
	if rank := m.replicaRank(); rank > e.rank || rank < e.rank && m.version.Behaves(uniqueRanksSince) {
		added := int64(rank-e.rank) * 2 * m.delayUnit()
		e.startAt, e.rank = e.startAt+added, rank
		m.logRoutine("Replica rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
	if rank := m.shardRank(); rank != e.shardRank {
		added := int64(rank-e.shardRank) * m.delayUnit()
		e.startAt, e.shardRank = e.startAt+added, rank
		m.log(Notice, "Failed primary rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
	if m.isBestReplica() {
		e.startAt = m.now
		m.log(Notice, "Myself become the best ranked replica, initiate the election immediately.")
	}
}

// restartLostElection plans a new election at once if a master has reached the epoch of ours, which can then no longer be won.
func (m *Machine) restartLostElection(master *node) {
	e := &m.election
	if !m.version.Behaves(fastElectionSince) || e.startAt == 0 || !e.votesRequested || master.configEpoch < e.epoch {
		return
	}
	e.startAt, m.pending.stepFailover = 0, true
	m.log(Warning, "Failover election in progress for epoch %d, but received a claim from node %s with an equal or higher epoch %d. "+
		"Resetting the election since we cannot win an election in the past.", e.epoch, m.nodeLogName(master), master.configEpoch)
}
