package slotsync

import (
	"fmt"
	"strings"

	"redislab/node/resp"
)

func (m *Machine) beginExport(j *job) {
	m.begin(j, connecting)
	ip, port, _ := m.cluster.ClientAddr(j.target, m.node.Options().TLS)
	m.emit(Dial{j.name, ip, port})
}

func (m *Machine) onConnected(j *job) {
	switch o := m.node.Options(); {
	case o.Password == "":
		m.establish(j)
		return
	case o.User == "":
		m.emit(Send{j.name, []string{"AUTH", o.Password}})
	default:
		m.emit(Send{j.name, []string{"AUTH", o.User, o.Password}})
	}
	m.enter(j, readingAuth)
}

func (m *Machine) establish(j *job) {
	m.emit(Send{j.name, j.establishCommand(j.source)})
	m.enter(j, readingEstablish)
}

func (m *Machine) onReceived(j *job, v resp.Value) {
	refused := v.Err() != nil
	switch {
	case j.state == readingAuth && refused:
		m.fail(j, "Failed to AUTH to target node: -"+v.Text)
	case j.state == readingAuth:
		m.establish(j)
	case j.state == readingEstablish && refused:
		m.fail(j, "Received error during handshake to target: -"+v.Text+"\r\n")
	case j.state == readingEstablish:
		m.send(j, "ACK")
		m.enter(j, snapshotting)
		m.emit(Export{j.name, &j.slots})
	case j.hasGranted(): // only the bus or the end of the pause can end the job now
	case len(v.Items) >= 3 && strings.EqualFold(v.Items[1].Text, "syncslots"):
		m.onMessage(j, strings.ToUpper(v.Items[2].Text))
	default:
		m.onRejected(j, false)
	}
}

func (m *Machine) onSnapshotSent(j *job) {
	m.send(j, "SNAPSHOT-EOF")
	m.enter(j, replicating)
}

// grantFailover lets the target take the slots, if writes are still paused.
func (m *Machine) grantFailover(j *job) {
	if m.now > j.deadline {
		m.fail(j, "Unpaused before failover completed")
		return
	}
	j.deadline = max(j.deadline, m.now+grantMs)
	m.emit(Yield{&j.slots, j.target})
	m.send(j, "FAILOVER-GRANTED")
	m.enter(j, failoverGranted)
}

// advanceExport takes the steps that depend on the cluster, the node and the time.
func (m *Machine) advanceExport(j *job) {
	switch owner := m.ownerOf(j); {
	case owner == j.target:
		m.finish(j, success, "")
	case owner != j.source:
		m.fail(j, "Slots are no longer owned by myself")
	case j.state == waitingToPause:
		m.pauseIfCaughtUp(j)
	case j.state == failoverPaused && m.now > j.deadline:
		m.fail(j, "Timed out before streaming completed")
	case j.state == failoverGranted && m.now > j.deadline:
		m.emit(Log{Warning: true, Text: fmt.Sprintf("Write loss risk! Writes resume, although the target of slot migration %s may have taken the slots.", j)})
		m.fail(j, "Unpaused before migration completed (migration may have succeeded with lost writes)")
	}
}

func (m *Machine) pauseIfCaughtUp(j *job) {
	o := m.node.Options()
	if o.PreventPause || m.node.Busy() || o.MaxQueuedPause >= 0 && m.node.Queued(j.name) > o.MaxQueuedPause {
		return
	}
	j.deadline = m.now + o.MaxPause.Milliseconds()
	m.send(j, "PAUSED")
	m.enter(j, failoverPaused)
}
