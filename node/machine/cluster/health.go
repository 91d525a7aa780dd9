package cluster

import (
	"cmp"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
	"redislab/node/redis/slot"
	"redislab/node/redis/why"
)

// Delays before a master serves again, in milliseconds. They are needed because the others may have given its slots away.
const (
	startupWritableDelay = 2000 // after the start
	minRejoinDelay       = 500  // after it was in a minority: the node timeout, but at least this long
	maxRejoinDelay       = 5000 // and at most this long
)

// clusterHealth says whether the cluster is up, as we see it.
type clusterHealth struct {
	*core
	down             bool
	settled          bool   // startupWritableDelay is over, or does not apply
	downReason       string // as last logged
	mastersWithSlots int    // masters with slots
	firstCheckAt     int64  // time of the first check
	lastInMinorityAt int64  // time when we last could not reach a majority of those masters
}

// update decides whether the cluster is up.
func (h *clusterHealth) update() {
	h.pending.updateHealth = false
	h.firstCheckAt = cmp.Or(h.firstCheckAt, h.now)
	if h.settled = !h.me.isMaster() || !h.down || h.now-h.firstCheckAt >= startupWritableDelay || h.cfg.AtOnce; !h.settled {
		return
	}
	down := h.options.RequireFullCoverage && !h.allSlotsCovered()
	var reachable int
	h.mastersWithSlots, reachable = h.countReachableMasters()
	if reachable < h.majority() {
		down = true
		if h.mastersWithSlots > 0 || !h.cfg.AtOnce { // without any master, nobody can have changed anything
			h.lastInMinorityAt = h.now
		}
	}
	if down == h.down {
		h.logDownReason(down, reachable)
		return
	}
	delay := min(max(h.nodeTimeoutMs(), minRejoinDelay), maxRejoinDelay)
	if !down && h.me.isMaster() && h.now-h.lastInMinorityAt < delay {
		return
	}
	h.down = down
	level := Warning
	if !down {
		level = byVersion(h.version, nodeNamesInLogSince, Notice, Warning)
	}
	h.log(level, "Cluster state changed: %s", h)
	h.logDownReason(down, reachable)
	h.emitEvent(event.ClusterState, "state", h.String())
}

// logDownReason logs why the cluster is down, whenever the reason changes.
func (h *clusterHealth) logDownReason(down bool, reachable int) {
	reason := ""
	switch {
	case h.majority() > reachable:
		reason = "I am part of a minority partition."
	case down:
		reason = "At least one hash slot is not served by any available node. Please check the 'cluster-require-full-coverage' configuration."
	}
	if reason != "" && reason != h.downReason {
		h.logValkey9(Warning, "Cluster is currently down: %s", reason)
	}
	h.downReason = reason
}

// countReachableMasters returns the number of masters with slots, and how many of them we can reach.
func (h *clusterHealth) countReachableMasters() (size, reachable int) {
	for _, n := range h.nodes {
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
func (h *clusterHealth) allSlotsCovered() bool {
	served := 0
	for _, n := range h.nodes {
		if !n.hasFlag(bus.Failed) {
			served += n.slotCount
		}
	}
	return served == slot.Count
}

// majority returns how many masters with slots must agree.
func (h *clusterHealth) majority() int { return why.Majority(h.mastersWithSlots) }
