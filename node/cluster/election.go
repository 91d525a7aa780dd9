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
	electionRandom     = 500  // plus a random time up to this, so that two replicas don't ask at once
	rankDelay          = 1000 // for each replica that has more of the master's data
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
	obstacle       obstacle // why there is no failover, as last logged
	loggedAt       int64
}

// obstacle is a reason why a replica does not replace its failed master now.
type obstacle string

// The obstacles, in the words of Redis's log.
const (
	dataTooOld     obstacle = "Disconnected from master for longer than allowed. Please check the 'cluster-replica-validity-factor' configuration option."
	waitingDelay   obstacle = "Waiting the delay before I can start a new failover."
	attemptExpired obstacle = "Failover attempt expired."
	waitingVotes   obstacle = "Waiting for votes, but majority still not reached."
)

// electionTimeout returns how long we wait for votes. A new election may begin after twice that time.
func (m *Machine) electionTimeout() int64 { return max(2*m.timeout(), minElectionTimeout) }

// shouldReplaceMaster reports whether we should replace our master.
func (m *Machine) shouldReplaceMaster() bool {
	master := m.me.master
	return m.me.isReplica() && master != nil && master.slotCount > 0 &&
		(m.manual.ready || master.is(bus.Failed) && !m.options.ReplicaNoFailover)
}

// failover takes the next step towards replacing our master, if the master has failed or the user asked for it.
func (m *Machine) failover() {
	e := &m.election
	if !m.shouldReplaceMaster() {
		e.obstacle = ""
		return
	}
	if !m.manual.ready && m.dataAge() > m.maxDataAge() {
		m.logObstacle(dataTooOld)
		return
	}
	if m.now-e.startAt > 2*m.electionTimeout() {
		m.planElection()
		return
	}
	m.updateRank()
	switch {
	case m.now < e.startAt:
		m.logObstacle(waitingDelay)
	case m.now-e.startAt > m.electionTimeout():
		m.logObstacle(attemptExpired)
	case !e.votesRequested:
		m.askForVotes()
	case e.votes < m.majority():
		m.logObstacle(waitingVotes)
	default:
		m.winElection()
	}
}

// dataAge returns the age of our data: the time since we last heard from the master, without the time that passes until a master is
// considered failed.
func (m *Machine) dataAge() int64 {
	_, silent := m.data.MasterLink()
	age := silent.Milliseconds() / 1000 * 1000
	if age > m.timeout() {
		age -= m.timeout()
	}
	return age
}

// maxDataAge returns the highest dataAge with which we may replace our master (cluster-replica-validity-factor).
func (m *Machine) maxDataAge() int64 {
	if m.options.ReplicaValidityFactor == 0 {
		return 1<<63 - 1
	}
	return m.options.ReplPingPeriod.Milliseconds() + m.timeout()*int64(m.options.ReplicaValidityFactor)
}

// rank returns the number of replicas that have more of our master's data than we have.
func (m *Machine) rank() int {
	rank, offset := 0, m.data.Offset()
	for _, r := range m.me.master.replicas {
		if r != m.me && !r.is(bus.NoFailover) && r.offset > offset {
			rank++
		}
	}
	return rank
}

// planElection chooses when to ask for votes.
func (m *Machine) planElection() {
	e := &m.election
	e.rank = m.rank()
	e.startAt = m.now + electionDelay + m.rand.Int64N(electionRandom) + int64(e.rank)*rankDelay
	e.votes, e.votesRequested = 0, false
	if m.manual.deadline != 0 {
		e.startAt, e.rank = m.now, 0
		m.pending.failover = true
	}
	m.logRoutine("Start of election delayed for %d milliseconds (rank #%d, offset %d).", e.startAt-m.now, e.rank, m.data.Offset())
	m.emitEvent(event.ClusterDelay, "delay", strconv.FormatInt(e.startAt-m.now, 10), "rank", strconv.Itoa(e.rank), "offset", strconv.FormatUint(m.data.Offset(), 10))
	m.pongSiblings()
}

// updateRank delays the election further if another replica turns out to have more data.
func (m *Machine) updateRank() {
	e := &m.election
	if e.votesRequested || m.manual.deadline != 0 {
		return
	}
	if rank := m.rank(); rank > e.rank {
		added := int64(rank-e.rank) * rankDelay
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
	p := m.packet(bus.AuthRequest)
	if m.manual.deadline != 0 {
		p.MFlags |= bus.ForceAck
	}
	m.broadcast(p)
	m.save(true)
	m.pending.health = true
}

// receiveVote counts a vote for us.
func (m *Machine) receiveVote(sender *node, p *bus.Packet) {
	if sender.isMaster() && sender.slotCount > 0 && p.CurrentEpoch >= m.election.epoch {
		m.election.votes++
		m.pending.failover = true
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
	m.setMaster(m.me)
	moved := *old.slots
	for s := range slot.Count {
		if moved.Has(s) {
			m.unassign(s)
			m.assign(s, m.me)
		}
	}
	m.emitSlotsEvent(m.me, &moved)
	m.updateHealth()
	m.save(true)
	m.broadcastPong()
	m.endManual()
}

// vote votes for a replica that wants to replace its master, unless a rule forbids it.
func (m *Machine) vote(candidate *node, p *bus.Packet) {
	if m.me.isReplica() || m.me.slotCount == 0 {
		return
	}
	who := m.label(candidate)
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
	case !master.is(bus.Failed) && p.MFlags&bus.ForceAck == 0:
		deny(inEpoch, "its master is up")
	case m.now-master.votedTime < 2*m.timeout():
		who = candidate.id + byVersion(m, nodeNamesInLogSince, " "+candidate.name, "")
		deny(who, "can't vote about this master before %d milliseconds", 2*m.timeout()-(m.now-master.votedTime))
	default:
		if s := m.slotWithNewerOwner(p); s >= 0 {
			deny(who, "slot %d epoch (%d) > reqEpoch (%d)", s, m.slots[s].configEpoch, p.ConfigEpoch)
			return
		}
		m.lastVoteEpoch = m.currentEpoch
		master.votedTime = m.now
		m.save(true)
		if candidate.link != nil {
			m.send(candidate.link, m.packet(bus.AuthAck))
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
func (m *Machine) logObstacle(o obstacle) {
	e := &m.election
	again := byVersion(m, valkeyLogsSince, 1000, byVersion[int64](m, nodeNamesInLogSince, 10_000, 300_000))
	if o == e.obstacle && m.now-e.loggedAt < again {
		return
	}
	e.obstacle = o
	if master := m.me.master; master.is(bus.Failed) && m.now-master.failTime < m.timeout()+obstacleLogDelay && !m.version.Behaves(valkeyLogsSince) {
		return
	}
	e.loggedAt = m.now
	m.logRoutine("Currently unable to failover: %s", m.reasonForLog(string(o)))
	if (o == waitingVotes || o == attemptExpired) && m.version.Behaves(nodeNamesInLogSince) {
		m.log(Notice, "Needed quorum: %d. Number of votes received so far: %d", m.majority(), e.votes)
	}
	m.emitEvent(event.ClusterStuck, "reason", string(o))
}
