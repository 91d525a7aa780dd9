package cluster

import (
	"slices"

	"redislab/node/cluster/bus"
	"redislab/node/event"
)

// A master's failure report is valid for twice the node timeout. If a failed master answers again and nobody has replaced it, it is
// accepted again after twice the node timeout.
const (
	reportValidityFactor = 2
	undoTimeouts         = 2
)

// recordFailureReport records whether another master considers a node to be failing.
func (m *Machine) recordFailureReport(by, n *node, down bool) {
	if !down {
		if m.withdrawReport(n, by) {
			m.log(byVersion(m, valkeyLogsSince, Notice, Verbose), "Node %s reported node %s is back online.", m.label(by), m.label(n))
		}
		return
	}
	i := slices.IndexFunc(n.reports, func(r failureReport) bool { return r.by == by })
	if i >= 0 {
		n.reports[i].at = m.now
	} else {
		n.reports = append(n.reports, failureReport{by, m.now})
		m.log(byVersion(m, valkeyLogsSince, Notice, Verbose), "Node %s reported node %s as not reachable.", m.label(by), m.label(n))
		m.emitEvent(event.ClusterPFail, "node", n.id, "by", by.id)
	}
	m.failIfAgreed(n)
}

// withdrawReport removes a master's failure report about n, and reports whether there was one.
func (m *Machine) withdrawReport(n, by *node) bool {
	i := slices.IndexFunc(n.reports, func(r failureReport) bool { return r.by == by })
	if i < 0 {
		return false
	}
	n.reports = slices.Delete(n.reports, i, i+1)
	return true
}

// countReports returns the number of masters that have recently reported a node as failing.
func (m *Machine) countReports(n *node) int {
	if len(n.reports) == 0 {
		return 0
	}
	n.reports = slices.DeleteFunc(n.reports, func(r failureReport) bool { return m.now-r.at > reportValidityFactor*m.timeout() })
	return len(n.reports)
}

// markPFail marks a node as failing in our own view (PFAIL).
func (m *Machine) markPFail(n *node) {
	alone := m.version.Behaves(soleMasterFailSince) && m.me.isMaster() && m.health.size == 1 && (m.me.slotCount > 0 || !m.version.Behaves(valkeyLogsSince))
	switch {
	case alone:
	case m.version.Behaves(valkeyLogsSince):
		m.log(Notice, "NODE %s possibly failing.", m.label(n))
	default:
		m.log(Debug, "*** NODE %s possibly failing", n.id)
	}
	n.flags |= bus.PFail
	m.pending.health = true
	m.emitEvent(event.ClusterPFail, "node", n.id)
	if alone {
		m.failIfAgreed(n)
	}
}

// failIfAgreed marks a node as failed (FAIL) if we and a majority of the masters with slots cannot reach it. It then tells all other nodes.
func (m *Machine) failIfAgreed(n *node) {
	if !n.is(bus.PFail) || n.is(bus.Failed) {
		return
	}
	agree := m.countReports(n)
	if m.me.isMaster() {
		agree++
	}
	if agree < m.majority() {
		return
	}
	m.log(Notice, "Marking node %s as failing (quorum reached).", m.label(n))
	m.emitEvent(event.ClusterFail, "node", n.id)
	m.markFailed(n)
	m.sendFail(n)
}

// markFailed marks a node as failed.
func (m *Machine) markFailed(n *node) {
	n.flags = n.flags&^bus.PFail | bus.Failed
	n.failTime = m.now
	m.save(false)
	m.pending.health = true
}

// clearFailure clears a node's failure, because the node has answered a PING. A failed master that still has slots must wait for a while,
// because a replica may be taking its place.
func (m *Machine) clearFailure(n *node) {
	reason := ""
	switch {
	case n.is(bus.PFail):
	case !n.is(bus.Failed):
		return
	case n.isReplica():
		reason = "replica is reachable again."
	case n.slotCount == 0:
		reason = "master without slots is reachable again."
	case m.now-n.failTime > undoTimeouts*m.timeout():
		reason = "is reachable again and nobody is serving its slots after some time."
	default:
		return
	}
	if reason != "" {
		m.logRecovery(n, reason)
	}
	n.flags &^= bus.PFail | bus.Failed
	m.save(false)
	m.pending.health = true
	m.emitEvent(event.ClusterBack, "node", n.id, "reason", reason)
}

// logRecovery logs why a node no longer counts as failed.
func (m *Machine) logRecovery(n *node, reason string) {
	space := " "
	if m.version.Behaves(nodeNamesInLogSince) && !m.version.Behaves(valkeyLogsSince) && (n.isReplica() || n.slotCount == 0) {
		space = "" // as in Redis 7.2 and 7.4
	}
	m.log(Notice, "Clear FAIL state for node %s:%s%s", m.label(n), space, m.reasonForLog(reason))
}

// majority returns how many masters with slots must agree.
func (m *Machine) majority() int { return m.health.size/2 + 1 }
