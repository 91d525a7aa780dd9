package cluster

import (
	"redislab/node/cluster/bus"
	"redislab/node/event"
	"redislab/node/slot"
)

// Delays before a master serves again, in milliseconds. They are needed because the others may have given its slots away.
const (
	startupWritableDelay = 2000 // after the start
	minRejoinDelay       = 500  // after it was in a minority: the node timeout, but at least this long
	maxRejoinDelay       = 5000 // and at most this long
)

// clusterHealth says whether the cluster is up, as we see it.
type clusterHealth struct {
	down             bool
	settled          bool   // startupWritableDelay is over, or does not apply
	downReason       string // as last logged
	mastersWithSlots int    // masters with slots
	firstCheckAt     int64  // time of the first check
	lastInMinorityAt int64  // time when we last could not reach a majority of those masters
}

// updateHealth decides whether the cluster is up.
func (m *Machine) updateHealth() {
	m.pending.updateHealth = false
	h := &m.health
	if h.firstCheckAt == 0 {
		h.firstCheckAt = m.now
	}
	if h.settled = !m.me.isMaster() || !h.down || m.now-h.firstCheckAt >= startupWritableDelay || m.cfg.AtOnce; !h.settled {
		return
	}
	down := m.options.RequireFullCoverage && !m.allSlotsCovered()
	var reachable int
	h.mastersWithSlots, reachable = m.countReachableMasters()
	if reachable < m.majority() {
		down = true
		if h.mastersWithSlots > 0 || !m.cfg.AtOnce { // without any master, nobody can have changed anything
			h.lastInMinorityAt = m.now
		}
	}
	if down == h.down {
		m.logDownReason(down, reachable)
		return
	}
	delay := min(max(m.nodeTimeoutMs(), minRejoinDelay), maxRejoinDelay)
	if !down && m.me.isMaster() && m.now-h.lastInMinorityAt < delay {
		return
	}
	h.down = down
	level := Warning
	if !down {
		level = byVersion(m, nodeNamesInLogSince, Notice, Warning)
	}
	m.log(level, "Cluster state changed: %s", h)
	m.logDownReason(down, reachable)
	m.emitEvent(event.ClusterState, "state", h.String())
}

// logDownReason logs why the cluster is down, whenever the reason changes.
func (m *Machine) logDownReason(down bool, reachable int) {
	reason := ""
	switch {
	case m.majority() > reachable:
		reason = "I am part of a minority partition."
	case down:
		reason = "At least one hash slot is not served by any available node. Please check the 'cluster-require-full-coverage' configuration."
	}
	if reason != "" && reason != m.health.downReason {
		m.logValkey9(Warning, "Cluster is currently down: %s", reason)
	}
	m.health.downReason = reason
}

// countReachableMasters returns the number of masters with slots, and how many of them we can reach.
func (m *Machine) countReachableMasters() (size, reachable int) {
	for _, n := range m.nodes {
		if n.isMaster() && n.slotCount > 0 {
			size++
			if !n.hasFlag(bus.Failed | bus.PFail) {
				reachable++
			}
		}
	}
	return size, reachable
}

// String returns "ok" or "fail".
func (h *clusterHealth) String() string {
	if h.down {
		return "fail"
	}
	return "ok"
}

// allSlotsCovered reports whether each slot has an owner that has not failed.
func (m *Machine) allSlotsCovered() bool {
	served := 0
	for _, n := range m.nodes {
		if !n.hasFlag(bus.Failed) {
			served += n.slotCount
		}
	}
	return served == slot.Count
}
