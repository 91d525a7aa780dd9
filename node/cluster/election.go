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
	electionDelay  = 500  // for the FAIL message to spread
	electionRandom = 500  // plus a random time up to this, so that two replicas don't ask at once
	rankDelay      = 1000 // for each replica that has more of the master's data
	minElection    = 2000 // shortest time to wait for votes; otherwise it is twice the node timeout
	quietTime      = 5000 // after the node timeout: only later is it logged that a failover does not begin
)

// election is our own attempt to replace our master.
type election struct {
	at       int64 // when we will ask for votes, or did ask
	asked    bool
	votes    int
	rank     int
	epoch    uint64
	obstacle obstacle // why there is no failover, as last logged
	logged   int64
}

// obstacle is a reason why a replica does not replace its failed master now.
type obstacle string

// The obstacles, in the words of Redis's log.
const (
	dataTooOld   obstacle = "Disconnected from master for longer than allowed. Please check the 'cluster-replica-validity-factor' configuration option."
	delayed      obstacle = "Waiting the delay before I can start a new failover."
	expired      obstacle = "Failover attempt expired."
	waitingVotes obstacle = "Waiting for votes, but majority still not reached."
)

// electionTime returns how long we wait for votes. A new election may begin after twice that time.
func (m *Machine) electionTime() int64 { return max(2*m.timeout(), minElection) }

// mayReplace reports whether we should replace our master.
func (m *Machine) mayReplace() bool {
	master := m.me.master
	return m.me.isReplica() && master != nil && master.slotCount > 0 &&
		(m.manual.ready || master.is(bus.Failed) && !m.options.ReplicaNoFailover)
}

// failover takes the next step towards replacing our master, if the master has failed or the user asked for it.
func (m *Machine) failover() {
	e := &m.election
	if !m.mayReplace() {
		e.obstacle = ""
		return
	}
	if !m.manual.ready && m.dataAge() > m.maxDataAge() {
		m.logObstacle(dataTooOld)
		return
	}
	if m.now-e.at > 2*m.electionTime() {
		m.planElection()
		return
	}
	m.updateRank()
	switch {
	case m.now < e.at:
		m.logObstacle(delayed)
	case m.now-e.at > m.electionTime():
		m.logObstacle(expired)
	case !e.asked:
		m.askForVotes()
	case e.votes < m.majority():
		m.logObstacle(waitingVotes)
	default:
		m.win()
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
	e.at = m.now + electionDelay + m.rand.Int64N(electionRandom) + int64(e.rank)*rankDelay
	e.votes, e.asked = 0, false
	if m.manual.until != 0 {
		e.at, e.rank = m.now, 0
		m.todo.failover = true
	}
	m.remark("Start of election delayed for %d milliseconds (rank #%d, offset %d).", e.at-m.now, e.rank, m.data.Offset())
	m.tell(event.ClusterDelay, "delay", strconv.FormatInt(e.at-m.now, 10), "rank", strconv.Itoa(e.rank), "offset", strconv.FormatUint(m.data.Offset(), 10))
	m.pongSiblings()
}

// updateRank delays the election further if another replica turns out to have more data.
func (m *Machine) updateRank() {
	e := &m.election
	if e.asked || m.manual.until != 0 {
		return
	}
	if rank := m.rank(); rank > e.rank {
		added := int64(rank-e.rank) * rankDelay
		e.at += added
		e.rank = rank
		m.remark("Replica rank updated to #%d, added %d milliseconds of delay.", rank, added)
	}
}

// askForVotes asks all masters for their vote.
func (m *Machine) askForVotes() {
	e := &m.election
	m.currentEpoch++
	e.epoch, e.asked = m.currentEpoch, true
	m.remark("Starting a failover election for epoch %d.", m.currentEpoch)
	m.tell(event.ClusterElection, "epoch", strconv.FormatUint(e.epoch, 10))
	p := m.packet(bus.AuthRequest)
	if m.manual.until != 0 {
		p.MFlags |= bus.ForceAck
	}
	m.broadcast(p)
	m.save(true)
	m.todo.health = true
}

// receiveVote counts a vote for us.
func (m *Machine) receiveVote(sender *node, p *bus.Packet) {
	if sender.isMaster() && sender.slotCount > 0 && p.CurrentEpoch >= m.election.epoch {
		m.election.votes++
		m.todo.failover = true
	}
}

func (m *Machine) win() {
	e := &m.election
	m.remark("Failover election won: I'm the new %s.", m.masterWord())
	m.tell(event.ClusterWon)
	if m.me.configEpoch < e.epoch {
		m.setEpoch(e.epoch, "elected")
		m.remark("configEpoch set to %d after successful failover", e.epoch)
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
	m.tellSlots(m.me, &moved)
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
	inEpoch := who + since(m, valkeyLogs, fmt.Sprintf(" for epoch %d", p.CurrentEpoch), "")
	deny := func(who, format string, args ...any) {
		reason := fmt.Sprintf(format, args...)
		m.log(Warning, "Failover auth denied to %s: %s", who, m.reworded(reason))
		m.tell(event.ClusterRefused, "node", candidate.id, "reason", reason)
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
		who = candidate.id + since(m, namedLogs, " "+candidate.name, "")
		deny(who, "can't vote about this master before %d milliseconds", 2*m.timeout()-(m.now-master.votedTime))
	default:
		if s := m.newerOwner(p); s >= 0 {
			deny(who, "slot %d epoch (%d) > reqEpoch (%d)", s, m.slots[s].configEpoch, p.ConfigEpoch)
			return
		}
		m.lastVoteEpoch = m.currentEpoch
		master.votedTime = m.now
		m.save(true)
		if candidate.link != nil {
			m.send(candidate.link, m.packet(bus.AuthAck))
		}
		m.remark("Failover auth granted to %s for epoch %d", who, m.currentEpoch)
		m.tell(event.ClusterVote, "node", candidate.id, "epoch", strconv.FormatUint(m.currentEpoch, 10))
	}
}

// newerOwner returns a slot that the candidate's master has lost to a node with a newer epoch, or -1.
func (m *Machine) newerOwner(p *bus.Packet) int {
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
	again := since(m, valkeyLogs, 1000, since[int64](m, namedLogs, 10_000, 300_000))
	if o == e.obstacle && m.now-e.logged < again {
		return
	}
	e.obstacle = o
	if master := m.me.master; master.is(bus.Failed) && m.now-master.failTime < m.timeout()+quietTime && !m.speaks.Behaves(valkeyLogs) {
		return
	}
	e.logged = m.now
	m.remark("Currently unable to failover: %s", m.reworded(string(o)))
	if (o == waitingVotes || o == expired) && m.speaks.Behaves(namedLogs) {
		m.log(Notice, "Needed quorum: %d. Number of votes received so far: %d", m.majority(), e.votes)
	}
	m.tell(event.ClusterStuck, "reason", string(o))
}
