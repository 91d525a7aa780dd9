package cluster

import (
	"fmt"
	"strconv"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
)

// Times of an election, in milliseconds.
const (
	minElectionTimeout = 2000 // shortest time to wait for votes; otherwise it is twice the node timeout
	obstacleLogDelay   = 5000 // after the node timeout: only later is it logged that a failover does not begin
)

// election is our own attempt to replace our master.
type election struct {
	*core
	health         *clusterHealth
	manualFailover *manualFailover

	startAt        int64 // when we will ask for votes, or did ask
	votesRequested bool
	votes          int
	rank           int
	shardRank      int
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

// timeout returns how long we wait for votes. A new election may begin after twice that time.
func (e *election) timeout() int64 { return max(2*e.nodeTimeoutMs(), minElectionTimeout) }

// shouldReplaceMaster reports whether we should replace our master.
func (e *election) shouldReplaceMaster() bool {
	master := e.me.master
	return e.me.isReplica() && master != nil && (master.slotCount > 0 || e.version.Behaves(emptyShardsSince)) &&
		(e.manualFailover.canStartElection || master.hasFlag(bus.Failed) && !e.options.ReplicaNoFailover)
}

// stepFailover takes the next step towards replacing our master, if the master has failed or the user asked for it.
func (m *Machine) stepFailover() {
	e := &m.election
	if !m.election.shouldReplaceMaster() {
		e.lastObstacle = ""
		return
	}
	if !m.manualFailover.canStartElection && m.election.whyDataTooOld().Code != "" {
		m.election.logObstacle(obstacleDataTooOld)
		return
	}
	if m.now-e.startAt > 2*m.election.timeout() {
		m.election.schedule()
		m.pongSiblingReplicas()
		return
	}
	m.election.updateRank()
	switch {
	case m.now < e.startAt:
		m.election.logObstacle(obstacleWaitingForDelay)
	case m.now-e.startAt > m.election.timeout():
		m.election.logObstacle(obstacleAttemptExpired)
	case !e.votesRequested:
		m.askForVotes()
	case e.votes < m.health.majority():
		m.election.logObstacle(obstacleWaitingForVotes)
	default:
		m.winElection()
	}
}

// whyDataTooOld returns the zero Phrase if our data is recent enough for us to replace our master. Like Redis, it counts whole seconds.
func (e *election) whyDataTooOld() why.Phrase {
	_, silent := e.data.MasterLink()
	return why.ClusterReplica{
		LinkDown: silent.Truncate(time.Second), NodeTimeout: time.Duration(e.nodeTimeoutMs()) * time.Millisecond,
		PingPeriod: max(e.options.ReplPingPeriod, 1), ValidityFactor: e.options.ReplicaValidityFactor, // a period of 0 would mean unknown
	}.WhyNot()
}

// askForVotes asks all masters for their vote.
func (m *Machine) askForVotes() {
	e := &m.election
	m.currentEpoch++
	e.epoch, e.votesRequested = m.currentEpoch, true
	m.logRoutine("Starting a failover election for epoch %d%s", m.currentEpoch,
		byVersion(m.version, valkey9LogsSince, fmt.Sprintf(", node config epoch is %d", m.me.master.configEpoch), "."))
	m.emitEvent(event.ClusterElection, "epoch", strconv.FormatUint(e.epoch, 10))
	p := m.newPacket(bus.AuthRequest)
	if m.manualFailover.deadline != 0 || m.election.isBestReplica() { // the FAIL message may not have reached all masters yet
		p.MFlags |= bus.ForceAck
	}
	m.links.broadcast(p)
	m.configChanged(true)
}

// receiveVote counts a vote for us.
func (e *election) receiveVote(sender *node, p *bus.Packet) {
	if sender.canVote() && p.CurrentEpoch >= e.epoch {
		e.votes++
		e.pending.stepFailover = true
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
	m.logValkey9(Notice, "Setting myself to primary in shard %s after failover; my old primary is %s", m.me.shardID, m.nodeLogName(old))
	m.markAsMaster(m.me)
	m.slots.transfer(old, m.me)
	m.health.update()
	m.scheduleSave(true)
	m.broadcastPong()
	m.manualFailover.end()
	if m.version.Behaves(fastElectionSince) {
		m.election.startAt = 0
		m.DataLoaded(time.UnixMilli(m.now)) // deletes the keys of slots that our old master lost last
	}
}

// maybeGrantVote votes for a replica that wants to replace its master, unless a rule forbids it.
func (m *Machine) maybeGrantVote(candidate *node, p *bus.Packet) {
	if m.me.isReplica() || m.me.slotCount == 0 {
		return
	}
	who := m.nodeLogName(candidate)
	inEpoch := who + byVersion(m.version, valkeyLogsSince, fmt.Sprintf(" for epoch %d", p.CurrentEpoch), "")
	deny := func(who, format string, args ...any) {
		reason := fmt.Sprintf(format, args...)
		m.log(Warning, "Failover auth denied to %s: %s", who, m.reasonForLog(reason))
		m.emitEvent(event.ClusterRefused, "node", candidate.id, "reason", reason)
	}
	master := candidate.master
	switch {
	case !m.health.settled && m.version.Behaves(fastElectionSince):
		deny(who, "it is not safe to vote in this moment)")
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
		who = candidate.id + byVersion(m.version, nodeNamesInLogSince, " "+candidate.name, "")
		deny(who, "can't vote about this master before %d milliseconds", 2*m.nodeTimeoutMs()-(m.now-master.votedAt))
	default:
		if s := m.slots.slotWithNewerOwner(p); s >= 0 {
			deny(who, "slot %d epoch (%d) > req%sEpoch (%d)", s, m.slots.owners.of(s).configEpoch, byVersion(m.version, valkey9LogsSince, "Config", ""), p.ConfigEpoch)
			m.sendUpdate(byVersion(m.version, fastElectionSince, candidate.link, nil), m.slots.owners.of(s))
			return
		}
		m.lastVoteEpoch = m.currentEpoch
		master.votedAt = byVersion(m.version, fastElectionSince, 0, m.now)
		m.scheduleSave(true)
		if candidate.link != nil {
			m.links.send(candidate.link, m.newPacket(bus.AuthAck))
		}
		m.logRoutine("Failover auth granted to %s for epoch %d", who, m.currentEpoch)
		m.emitEvent(event.ClusterVote, "node", candidate.id, "epoch", strconv.FormatUint(m.currentEpoch, 10))
	}
}

// logObstacle logs why there is no failover. It doesn't repeat the same reason too often, and logs nothing while the failover may still
// begin as usual.
func (e *election) logObstacle(o failoverObstacle) {
	again := byVersion(e.version, valkeyLogsSince, 1000, byVersion[int64](e.version, nodeNamesInLogSince, 10_000, 300_000))
	if o == obstacleDataTooOld && e.version.Behaves(valkey9LogsSince) {
		again *= 10
	}
	if o == e.lastObstacle && e.now-e.loggedAt < again {
		return
	}
	e.lastObstacle = o
	if master := e.me.master; master.hasFlag(bus.Failed) && e.now-master.failedAt < e.nodeTimeoutMs()+obstacleLogDelay && !e.version.Behaves(valkeyLogsSince) {
		return
	}
	e.loggedAt = e.now
	e.logRoutine("Currently unable to failover: %s", e.reasonForLog(string(o)))
	if (o == obstacleWaitingForVotes || o == obstacleAttemptExpired) && e.version.Behaves(nodeNamesInLogSince) {
		e.log(Notice, "Needed quorum: %d. Number of votes received so far: %d", e.health.majority(), e.votes)
	}
	e.emitEvent(event.ClusterStuck, "reason", string(o))
}
