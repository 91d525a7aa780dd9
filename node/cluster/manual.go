package cluster

import (
	"redislab/node/cluster/bus"
	"redislab/node/event"
)

// manualTime is how long a manual failover may take, in milliseconds. The master's clients are paused for at most twice as long.
const manualTime = 5000

const unknownOffset = -1

// manualFailover is a failover that the user has requested with CLUSTER FAILOVER. Both the replica and the master use it.
type manualFailover struct {
	until   int64 // 0 when there is none
	ready   bool  // on the replica: the election can begin
	replica *node // on the master: the replica that takes over
	offset  int64 // on the replica: the master's offset after it paused its clients
}

// pauseFor pauses writes on this master until a replica has all data and takes over.
func (m *Machine) pauseFor(l *link, replica *node) {
	if replica.master != m.me {
		return
	}
	m.endManual()
	m.manual.until = m.now + manualTime
	m.manual.replica = replica
	m.emit(Pause{Ms: 2 * manualTime})
	m.remark("Manual failover requested by replica %s.", m.label(replica))
	m.tellManual("requested", replica)
	m.sendPing(l, bus.Ping) // with our offset
}

// endManual ends a manual failover, successful or not.
func (m *Machine) endManual() {
	if m.manual.replica != nil {
		m.emit(Resume{})
	}
	m.manual = manualFailover{offset: unknownOffset}
}

// checkManual gives up a manual failover that takes too long.
func (m *Machine) checkManual() {
	if m.manual.until != 0 && m.manual.until < m.now {
		m.log(Warning, "Manual failover timed out.")
		m.tell(event.ClusterManual, "state", "timeout")
		m.endManual()
	}
}

// AwaitsOffset reports whether a manual failover is waiting for this replica to get all of its master's data. Meanwhile the machine must be
// told with Progress whenever data has arrived.
func (m *Machine) AwaitsOffset() bool {
	return m.manual.until != 0 && !m.manual.ready && m.me.isReplica()
}

// awaitOffset lets the election begin once we have all data.
func (m *Machine) awaitOffset() {
	if m.AwaitsOffset() && m.manual.offset != unknownOffset && uint64(m.manual.offset) == m.data.Offset() {
		m.manual.ready = true
		m.remark("All %s replication stream processed, manual failover can start.", m.masterWord())
		m.tellManual("caught-up", m.me.master)
		m.todo.failover = true
	}
}

// tellManual emits an event with the state of a manual failover and the other node.
func (m *Machine) tellManual(state string, other *node) {
	m.tell(event.ClusterManual, "state", state, "node", other.id)
}
