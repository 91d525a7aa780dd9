package slotsync

import "slices"

func (m *Machine) beginImport(j *job) {
	m.begin(j, waitingForAck)
	m.emit(Accept{j.name})
	m.emit(Hide{})
	m.emit(Propagate{j.establishCommand(j.source)})
}

// track begins an import that this node knows from its master or its files. It replaces older imports of the same slots.
func (m *Machine) track(j *job) {
	for _, old := range slices.Clone(m.active) {
		if _, overlap := firstSlotIn(j.ranges, &old.slots); overlap && !old.isExport {
			m.finish(old, failed, "Replaced by a later import")
		}
	}
	m.begin(j, onPrimary)
	m.emit(Hide{})
}

// onMessage handles CLUSTER SYNCSLOTS with a word that only the two masters send to each other.
func (m *Machine) onMessage(j *job, word string) {
	switch {
	case word == "CAPA":
	case word == "ACK":
		if j.ackedAt = m.now; j.state == waitingForAck {
			m.enter(j, receivingSnapshot)
		}
	case word == "SNAPSHOT-EOF" && j.state == receivingSnapshot:
		j.deadline = m.now + m.node.Options().MaxPause.Milliseconds()/2
		m.send(j, "REQUEST-PAUSE")
		m.enter(j, waitingForPaused)
	case word == "REQUEST-PAUSE" && j.state == replicating:
		m.enter(j, waitingToPause)
	case word == "PAUSED" && j.state == waitingForPaused:
		j.deadline = max(j.deadline, m.now+grantMs)
		m.send(j, "REQUEST-FAILOVER")
		m.enter(j, failoverRequested)
	case word == "REQUEST-FAILOVER" && j.state == failoverPaused:
		m.grantFailover(j)
	case word == "FAILOVER-GRANTED" && j.state == failoverRequested:
		m.enter(j, failoverGranted)
	case isPeerWord(word):
		m.fail(j, "Unexpected state machine transition")
	default:
		m.fail(j, "Unknown SYNCSLOTS subcommand used")
	}
}

func isPeerWord(word string) bool {
	return slices.Contains([]string{"ACK", "SNAPSHOT-EOF", "REQUEST-PAUSE", "PAUSED", "REQUEST-FAILOVER", "FAILOVER-GRANTED"}, word)
}

func (m *Machine) onRejected(j *job, outOfMemory bool) {
	if outOfMemory {
		m.fail(j, "Ran out of memory (OOM) during slot import")
		return
	}
	m.fail(j, "Failed to process command during slot migration. Check logs for more information")
}

// advanceImport takes the steps that depend on the cluster, the node and the time.
func (m *Machine) advanceImport(j *job) {
	if m.cluster.IsReplica() {
		m.leaveToMaster(j)
		return
	}
	switch owner := m.ownerOf(j); {
	case j.state == cleaningUp:
	case j.state == onPrimary && m.node.Busy(): // the end of the import may still be in the files
	case j.state == onPrimary && j.seenAsReplica:
		m.fail(j, "A failover occurred during slot import")
	case j.state == onPrimary:
		m.fail(j, "Process restarted")
	case owner == j.target:
		m.fail(j, "Slots were unexpectedly assigned to myself during import")
	case owner != j.source:
		m.fail(j, "Slots are no longer owned by source node")
	case j.state == failoverGranted && m.now > j.deadline: // the source may be taking writes again
		m.fail(j, "The failover was granted too late")
	case j.state == failoverGranted && !m.node.Options().PreventFailover:
		m.emit(TakeOver{&j.slots, j.source})
		m.finishImport(j, success, "")
	}
	if j.state == cleaningUp && !m.node.Busy() {
		m.emit(Delete{slices.DeleteFunc(slices.Collect(slotsIn(j.ranges...)), func(s int) bool { return m.cluster.Owner(s) == m.cluster.MyID() })})
		m.finishImport(j, failed, j.message)
	}
}

// leaveToMaster makes a replica wait for its master to end an import. If the replica deleted the keys itself, it would leave the
// replication stream.
func (m *Machine) leaveToMaster(j *job) {
	if j.seenAsReplica = true; j.state != onPrimary {
		j.source, j.target = "", ""
		m.emit(Close{j.name})
		m.enter(j, onPrimary)
	}
}

// finishImport ends an import here, on the replicas and in the append-only file.
func (m *Machine) finishImport(j *job, end state, message string) {
	m.finish(j, end, message)
	words := syncSlots("FINISH", "STATE", string(end), "NAME", j.name)
	if message != "" {
		words = append(words, "MESSAGE", message)
	}
	m.emit(Propagate{words})
}
