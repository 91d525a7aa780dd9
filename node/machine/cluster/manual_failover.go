package cluster

import (
	"cmp"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

const unknownOffset = -1

// manualFailover is a failover that the user has requested with CLUSTER FAILOVER. Both the replica and the master use it.
type manualFailover struct {
	*core
	deadline         int64 // 0 when there is none
	canStartElection bool  // on the replica: the election can begin
	replica          *node // on the master: the replica that takes over
	masterOffset     int64 // on the replica: the master's offset after it paused its clients
}

// timeout returns how long a manual failover may take, in milliseconds. The master's clients are paused for at most twice as long.
func (f *manualFailover) timeout() int64 {
	return cmp.Or(f.options.ManualFailoverTimeout.Milliseconds(), 5000)
}

// begin replaces any earlier manual failover. replica is nil on the replica itself.
func (f *manualFailover) begin(replica *node) {
	f.end()
	f.deadline, f.replica = f.now+f.timeout(), replica
}

// pauseForFailover pauses writes on this master until a replica has all data and takes over.
func (m *Machine) pauseForFailover(l *link, replica *node) {
	if replica.master != m.me {
		return
	}
	m.manualFailover.begin(replica)
	m.emit(Pause{Ms: 2 * m.manualFailover.timeout()})
	m.logRoutine("Manual failover requested by replica %s.", m.nodeLogName(replica))
	m.manualFailover.emitState("requested", replica)
	m.sendPing(l, bus.Ping) // with our offset
}

// end ends a manual failover, successful or not.
func (f *manualFailover) end() {
	if f.replica != nil {
		f.emit(Resume{})
	}
	*f = manualFailover{core: f.core, masterOffset: unknownOffset}
}

// checkTimeout gives up a manual failover that takes too long.
func (f *manualFailover) checkTimeout() {
	if f.deadline != 0 && f.deadline < f.now {
		f.log(Warning, "Manual failover timed out.")
		f.emitEvent(event.ClusterManual, "state", "timeout")
		f.end()
	}
}

// AwaitsOffset reports whether a manual failover is waiting for this replica to get all of its master's data. Meanwhile the machine must be
// told with Progress whenever data has arrived.
func (m *Machine) AwaitsOffset() bool { return m.manualFailover.awaitsOffset() }

func (f *manualFailover) awaitsOffset() bool {
	return f.deadline != 0 && !f.canStartElection && f.me.isReplica()
}

// receiveOffset takes our master's offset from its first packet after it has paused its clients.
func (f *manualFailover) receiveOffset(sender *node, p *bus.Packet) {
	if p.MFlags&bus.Paused != 0 && f.awaitsOffset() && f.me.master == sender && f.masterOffset == unknownOffset {
		f.masterOffset = int64(p.Offset)
		f.pending.checkManualFailover = true
		f.logRoutine("Received replication offset for paused %s manual failover: %d", f.masterWord(), p.Offset)
	}
}

// checkManualFailoverOffset lets the election begin once we have all data.
func (e *election) checkManualFailoverOffset() {
	if e.manualFailover.awaitsOffset() && e.manualFailover.masterOffset != unknownOffset && uint64(e.manualFailover.masterOffset) == e.data.Offset() {
		e.allowManual()
		e.logRoutine("All %s replication stream processed, manual failover can start.", e.masterWord())
		e.manualFailover.emitState("caught-up", e.me.master)
		e.pending.stepFailover = true
	}
}

// allowManual lets the election of a manual failover begin. Before fastElectionSince, it must wait for an earlier election to expire.
func (e *election) allowManual() {
	e.manualFailover.canStartElection = true
	if !e.version.Behaves(fastElectionSince) {
		return
	}
	if e.startAt != 0 {
		e.log(Warning, "Failover election in progress for epoch %d, but received a new manual failover. Resetting the election.", e.epoch)
	}
	e.startAt, e.pending.stepFailover = 0, true
}

// emitState emits an event with the state of a manual failover and the other node.
func (f *manualFailover) emitState(state string, other *node) {
	f.emitEvent(event.ClusterManual, "state", state, "node", other.id)
}
