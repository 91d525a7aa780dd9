package cluster

import (
	"cmp"

	"redislab/node/cluster/bus"
	"redislab/node/event"
)

// manualFailoverTimeout returns how long a manual failover may take, in milliseconds. The master's clients are paused for at most twice as long.
func (m *Machine) manualFailoverTimeout() int64 {
	return cmp.Or(m.options.ManualFailoverTimeout.Milliseconds(), 5000)
}

const unknownOffset = -1

// manualFailover is a failover that the user has requested with CLUSTER FAILOVER. Both the replica and the master use it.
type manualFailover struct {
	deadline         int64 // 0 when there is none
	canStartElection bool  // on the replica: the election can begin
	replica          *node // on the master: the replica that takes over
	masterOffset     int64 // on the replica: the master's offset after it paused its clients
}

// pauseForFailover pauses writes on this master until a replica has all data and takes over.
func (m *Machine) pauseForFailover(l *link, replica *node) {
	if replica.master != m.me {
		return
	}
	m.endManualFailover()
	m.manualFailover.deadline = m.now + m.manualFailoverTimeout()
	m.manualFailover.replica = replica
	m.emit(Pause{Ms: 2 * m.manualFailoverTimeout()})
	m.logRoutine("Manual failover requested by replica %s.", m.nodeLogName(replica))
	m.emitManualFailoverEvent("requested", replica)
	m.sendPing(l, bus.Ping) // with our offset
}

// endManualFailover ends a manual failover, successful or not.
func (m *Machine) endManualFailover() {
	if m.manualFailover.replica != nil {
		m.emit(Resume{})
	}
	m.manualFailover = manualFailover{masterOffset: unknownOffset}
}

// checkManualFailoverTimeout gives up a manual failover that takes too long.
func (m *Machine) checkManualFailoverTimeout() {
	if m.manualFailover.deadline != 0 && m.manualFailover.deadline < m.now {
		m.log(Warning, "Manual failover timed out.")
		m.emitEvent(event.ClusterManual, "state", "timeout")
		m.endManualFailover()
	}
}

// AwaitsOffset reports whether a manual failover is waiting for this replica to get all of its master's data. Meanwhile the machine must be
// told with Progress whenever data has arrived.
func (m *Machine) AwaitsOffset() bool {
	return m.manualFailover.deadline != 0 && !m.manualFailover.canStartElection && m.me.isReplica()
}

// checkManualFailoverOffset lets the election begin once we have all data.
func (m *Machine) checkManualFailoverOffset() {
	if m.AwaitsOffset() && m.manualFailover.masterOffset != unknownOffset && uint64(m.manualFailover.masterOffset) == m.data.Offset() {
		m.allowManualElection()
		m.logRoutine("All %s replication stream processed, manual failover can start.", m.masterWord())
		m.emitManualFailoverEvent("caught-up", m.me.master)
		m.pending.stepFailover = true
	}
}

// allowManualElection lets the election of a manual failover begin. Before fastElectionSince, it must wait for an earlier election to expire.
func (m *Machine) allowManualElection() {
	m.manualFailover.canStartElection = true
	if !m.version.Behaves(fastElectionSince) {
		return
	}
	if m.election.startAt != 0 {
		m.log(Warning, "Failover election in progress for epoch %d, but received a new manual failover. Resetting the election.", m.election.epoch)
	}
	m.election.startAt, m.pending.stepFailover = 0, true
}

// emitManualFailoverEvent emits an event with the state of a manual failover and the other node.
func (m *Machine) emitManualFailoverEvent(state string, other *node) {
	m.emitEvent(event.ClusterManual, "state", state, "node", other.id)
}
