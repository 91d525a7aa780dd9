package cluster

import (
	"fmt"
	"strconv"

	"redislab/node/cluster/bus"
	"redislab/node/event"
	"redislab/node/slot"
)

// Delays of an election, in milliseconds.
const (
	electionDelay      = 500  // for the FAIL message to spread
	electionJitter     = 500  // plus a random time up to this, so that two replicas don't ask at once
	delayPerRank       = 1000 // for each replica that has more of the master's data
	minElectionTimeout = 2000 // shortest time to wait for votes; otherwise it is twice the node timeout
	obstacleLogDelay   = 5000 // after the node timeout: only later is it logged that a failover does not begin
)

// election is our own attempt to replace our master.
type election struct {
	startAt        int64 // when we will ask for votes, or did ask
	votesRequested bool
	votes          int
	rank           int
	epoch          uint64
	lastObstacle   failoverObstacle // why there is no failover, as last logged
	loggedAt       int64
}

// failoverObstacle is a reason why a replica does not replace its failed master now.
type failoverObstacle string

// The obstacles, in the words of Redis's log.
const (
	obstacleDataTooOld      failoverObstacle = "Disconnected from master for longer than allowed. Please check the 'cluster-replica-validity-factor' configuration option."
	obstacleWaitingForDelay failoverObstacle = "Waiting the delay before I can start a new failover."
	obstacleAttemptExpired  failoverObstacle = "Failover attempt expired."
	obstacleWaitingForVotes failoverObstacle = "Waiting for votes, but majority still not reached."
)

// electionTimeout returns how long we wait for votes. A new election may begin after twice that time.
func (m *Machine) electionTimeout() int64 { return max(2*m.nodeTimeoutMs(), minElectionTimeout) }

// shouldReplaceMaster reports whether we should replace our master.
func (m *Machine) shouldReplaceMaster() bool {
	master := m.me.master
	return m.me.isReplica() && master != nil && master.slotCount > 0 &&
		(m.manualFailover.canStartElection || master.hasFlag(bus.Failed) && !m.options.ReplicaNoFailover)
}

// stepFailover takes the next step towards replacing our master, if the master has failed or the user asked for it.
func (m *Machine) stepFailover() {
	e := &m.election
	if !m.shouldReplaceMaster() {
		e.lastObstacle = ""
		return
	}
	if !m.manualFailover.canStartElection && m.replicaDataAge() > m.maxDataAge() {
		m.logObstacle(obstacleDataTooOld)
		return
	}
	if m.now-e.startAt > 2*m.electionTimeout() {
		m.scheduleElection()
		return
	}
	m.updateRank()
	switch {
	case m.now < e.startAt:
		m.logObstacle(obstacleWaitingForDelay)
	case m.now-e.startAt > m.electionTimeout():
		m.logObstacle(obstacleAttemptExpired)
	case !e.votesRequested:
		m.askForVotes()
	case e.votes < m.majority():
		m.logObstacle(obstacleWaitingForVotes)
	default:
		m.winElection()
	}
}

// replicaDataAge returns the age of our data: the time since we last heard from the master, without the time that passes until a master is
// considered failed.
func (m *Machine) replicaDataAge() int64 {
	_, silent := m.data.MasterLink()
	age := silent.Milliseconds() / 1000 * 1000
	if age > m.nodeTimeoutMs() {
		age -= m.nodeTimeoutMs()
	}
	return age
}

// maxDataAge returns the highest replicaDataAge with which we may replace our master (cluster-replica-validity-factor).
func (m *Machine) maxDataAge() int64 {
	if m.options.ReplicaValidityFactor == 0 {
		return 1<<63 - 1
	}
	return m.options.ReplPingPeriod.Milliseconds() + m.nodeTimeoutMs()*int64(m.options.ReplicaValidityFactor)
}

// replicaRank returns the number of replicas that have more of our master's data than we have.
func (m *Machine) replicaRank() int {
	rank, offset := 0, m.data.Offset()
	for _, r := range m.me.master.replicas {
		if r != m.me && !r.hasFlag(bus.NoFailover) && r.replOffset > offset {
			rank++
		}
	}
	return rank
}

// scheduleElection chooses when to ask for votes.
func (m *Machine) scheduleElection() {
	e := &m.election
	e.rank = m.replicaRank()
	e.startAt = m.now + electionDelay + m.rand.Int64N(electionJitter) + int64(e.rank)*delayPerRank
	e.votes, e.votesRequested = 0, false
	if m.manualFailover.deadline != 0 {
		e.startAt, e.rank = m.now, 0
		m.pending.stepFailover = true
	}
	m.logRoutine("Start of election delayed for %d milliseconds (rank #%d, offset %d).", e.startAt-m.now, e.rank, m.data.Offset())
	m.emitEvent(event.ClusterDelay, "delay", strconv.FormatInt(e.startAt-m.now, 10), "rank", strconv.Itoa(e.rank), "offset", strconv.FormatUint(m.data.Offset(), 10))
	m.pongSiblingReplicas()
}

// updateRank delays the election further if another replica turns out to have more data.
func (m *Machine) updateRank() {
	e := &m.election
	if e.votesRequested || m.manualFailover.deadline != 0 {
		return
	}
	if rank := m.replicaRank(); rank > e.rank {
		added := int64(rank-e.rank) * delayPerRank
		e.startAt += added
		e.rank = rank
		m.logRoutine("Replica rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
}

// askForVotes asks all masters for their vote.
func (m *Machine) askForVotes() {
	e := &m.election
	m.currentEpoch++
	e.epoch, e.votesRequested = m.currentEpoch, true
	m.logRoutine("Starting a failover election for epoch %d.", m.currentEpoch)
	m.emitEvent(event.ClusterElection, "epoch", strconv.FormatUint(e.epoch, 10))
	p := m.newPacket(bus.AuthRequest)
	if m.manualFailover.deadline != 0 {
		p.MFlags |= bus.ForceAck
	}
	m.broadcast(p)
	m.scheduleSave(true)
	m.pending.updateHealth = true
}

// receiveVote counts a vote for us.
func (m *Machine) receiveVote(sender *node, p *bus.Packet) {
	if sender.isMaster() && sender.slotCount > 0 && p.CurrentEpoch >= m.election.epoch {
		m.election.votes++
		m.pending.stepFailover = true
	}
}

func (m *Machine) winElection() {
	e := &m.election
	m.logRoutine("Failover election won: I'm the new %s.", m.masterWord())
	m.emitEvent(event.ClusterWon)
	if m.me.configEpoch < e.epoch {
		m.setEpoch(e.epoch, "elected")
		m.logRoutine("configEpoch set to %d after successful failover", e.epoch)
	}
	m.replaceMaster()
}

// replaceMaster makes us the master of our master's slots, and tells all nodes.
func (m *Machine) replaceMaster() {
	old := m.me.master
	if m.me.isMaster() || old == nil {
		return
	}
	m.markAsMaster(m.me)
	moved := *old.slots
	for s := range slot.Count {
		if moved.Has(s) {
			m.unassignSlot(s)
			m.assignSlot(s, m.me)
		}
	}
	m.emitSlotsEvent(m.me, &moved)
	m.updateHealth()
	m.scheduleSave(true)
	m.broadcastPong()
	m.endManualFailover()
}

// maybeGrantVote votes for a replica that wants to replace its master, unless a rule forbids it.
func (m *Machine) maybeGrantVote(candidate *node, p *bus.Packet) {
	if m.me.isReplica() || m.me.slotCount == 0 {
		return
	}
	who := m.nodeLogName(candidate)
	inEpoch := who + byVersion(m, valkeyLogsSince, fmt.Sprintf(" for epoch %d", p.CurrentEpoch), "")
	deny := func(who, format string, args ...any) {
		reason := fmt.Sprintf(format, args...)
		m.log(Warning, "Failover auth denied to %s: %s", who, m.reasonForLog(reason))
		m.emitEvent(event.ClusterRefused, "node", candidate.id, "reason", reason)
	}
	master := candidate.master
	switch {
	case p.CurrentEpoch < m.currentEpoch:
		deny(who, "reqEpoch (%d) < curEpoch(%d)", p.CurrentEpoch, m.currentEpoch)
	case m.lastVoteEpoch == m.currentEpoch:
		deny(who, "already voted for epoch %d", m.currentEpoch)
	case candidate.isMaster():
		deny(inEpoch, "it is a master node")
	case master == nil:
		deny(inEpoch, "I don't know its master")
	case !master.hasFlag(bus.Failed) && p.MFlags&bus.ForceAck == 0:
		deny(inEpoch, "its master is up")
	case m.now-master.votedAt < 2*m.nodeTimeoutMs():
		who = candidate.id + byVersion(m, nodeNamesInLogSince, " "+candidate.name, "")
		deny(who, "can't vote about this master before %d milliseconds", 2*m.nodeTimeoutMs()-(m.now-master.votedAt))
	default:
		if s := m.slotWithNewerOwner(p); s >= 0 {
			deny(who, "slot %d epoch (%d) > reqEpoch (%d)", s, m.slots[s].configEpoch, p.ConfigEpoch)
			return
		}
		m.lastVoteEpoch = m.currentEpoch
		master.votedAt = m.now
		m.scheduleSave(true)
		if candidate.link != nil {
			m.send(candidate.link, m.newPacket(bus.AuthAck))
		}
		m.logRoutine("Failover auth granted to %s for epoch %d", who, m.currentEpoch)
		m.emitEvent(event.ClusterVote, "node", candidate.id, "epoch", strconv.FormatUint(m.currentEpoch, 10))
	}
}

// slotWithNewerOwner returns a slot that the candidate's master has lost to a node with a newer epoch, or -1.
func (m *Machine) slotWithNewerOwner(p *bus.Packet) int {
	for s, owner := range m.slots {
		if owner != nil && owner.configEpoch > p.ConfigEpoch && p.Slots.Has(s) {
			return s
		}
	}
	return -1
}

// logObstacle logs why there is no failover. It doesn't repeat the same reason too often, and logs nothing while the failover may still
// begin as usual.
func (m *Machine) logObstacle(o failoverObstacle) {
	e := &m.election
	again := byVersion(m, valkeyLogsSince, 1000, byVersion[int64](m, nodeNamesInLogSince, 10_000, 300_000))
	if o == e.lastObstacle && m.now-e.loggedAt < again {
		return
	}
	e.lastObstacle = o
	if master := m.me.master; master.hasFlag(bus.Failed) && m.now-master.failedAt < m.nodeTimeoutMs()+obstacleLogDelay && !m.version.Behaves(valkeyLogsSince) {
		return
	}
	e.loggedAt = m.now
	m.logRoutine("Currently unable to failover: %s", m.reasonForLog(string(o)))
	if (o == obstacleWaitingForVotes || o == obstacleAttemptExpired) && m.version.Behaves(nodeNamesInLogSince) {
		m.log(Notice, "Needed quorum: %d. Number of votes received so far: %d", m.majority(), e.votes)
	}
	m.emitEvent(event.ClusterStuck, "reason", string(o))
}
