package cluster

import (
	"strconv"

	"redislab/node/redis/event"
)

// maxEpoch returns the highest epoch that we know of.
func (m *Machine) maxEpoch() uint64 {
	highest := m.currentEpoch
	for _, n := range m.nodes {
		highest = max(highest, n.configEpoch)
	}
	return highest
}

// bumpEpoch gives our configuration the highest epoch without asking the others, and reports whether that was necessary. It is for slots
// that were moved by hand, and for a takeover. If two nodes choose the same epoch at the same time, resolveEpochCollision resolves that later.
func (m *Machine) bumpEpoch() bool {
	if m.me.configEpoch != 0 && m.me.configEpoch == m.maxEpoch() {
		return false
	}
	m.currentEpoch++
	m.setEpoch(m.currentEpoch, "without asking")
	m.logRoutine("New configEpoch set to %d", m.me.configEpoch)
	if m.me.isMaster() {
		m.announceChange()
	}
	return true
}

func (m *Machine) setEpoch(epoch uint64, reason string) {
	m.me.configEpoch = epoch
	m.scheduleSave(true)
	m.emitEvent(event.ClusterEpoch, "epoch", strconv.FormatUint(epoch, 10), "reason", reason)
}

// resolveEpochCollision chooses a new epoch if another master has the same one. Only the master with the lower ID does so.
func (m *Machine) resolveEpochCollision(other *node) {
	if other.configEpoch != m.me.configEpoch || other.id <= m.me.id {
		return
	}
	m.currentEpoch++
	m.setEpoch(m.currentEpoch, "collision")
	m.log(byVersion(m.version, valkeyLogsSince, Notice, Verbose), "%sconfigEpoch collision with node %s. configEpoch set to %d", byVersion(m.version, valkeyLogsSince, "", "WARNING: "),
		m.nodeLogName(other), m.me.configEpoch)
	m.announceChange()
}
