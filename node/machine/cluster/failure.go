package cluster

import (
	"slices"

	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

// A master's failure report is valid for twice the node timeout. If a failed master answers again and nobody has replaced it, it is
// accepted again after twice the node timeout.
const (
	reportValidityFactor  = 2
	failUndoTimeoutFactor = 2
)

// failureDetector decides which nodes may be failing (PFAIL) and which have failed (FAIL).
type failureDetector struct {
	*core
	health     *clusterHealth
	tellAll    func(failed *node) // sends the FAIL message
	pfailNodes int                // nodes that we considered failing at the last tick
}

// recordFailureReport records whether another master considers a node to be failing.
func (d *failureDetector) recordFailureReport(by, n *node, down bool) {
	level := byVersion(d.version, valkey9LogsSince, Verbose, byVersion(d.version, valkeyLogsSince, Notice, Verbose))
	if !down {
		if n.withdrawFailureReport(by) {
			d.log(level, "Node %s reported node %s is back online.", d.nodeLogName(by), d.nodeLogName(n))
		}
		return
	}
	i := slices.IndexFunc(n.failureReports, func(r failureReport) bool { return r.reporter == by })
	at := byVersion(d.version, fastElectionSince, (d.now/1000+1)*1000, d.now)
	switch {
	case !d.countsAsReporter(by) || n.hasFlag(bus.Failed) && d.version.Behaves(fastElectionSince):
	case i >= 0:
		n.failureReports[i].at = at
	default:
		n.failureReports = append(n.failureReports, failureReport{by, at})
		d.log(level, "Node %s reported node %s as not reachable.", d.nodeLogName(by), d.nodeLogName(n))
		d.emitEvent(event.ClusterPFail, "node", n.id, "by", by.id)
	}
	d.markFailedIfMajorityAgrees(n)
}

// countsAsReporter reports whether n's opinion counts when a node is marked as failed.
func (d *failureDetector) countsAsReporter(n *node) bool {
	return byVersion(d.version, votersOnlySince, n.canVote(), n.isMaster())
}

// countAgreeing returns the number of masters that consider n failing, which we do too.
func (d *failureDetector) countAgreeing(n *node) int {
	if d.countsAsReporter(d.me) {
		return d.countFailureReports(n) + 1
	}
	return d.countFailureReports(n)
}

// withdrawFailureReport removes a master's failure report about n, and reports whether there was one.
func (n *node) withdrawFailureReport(by *node) bool {
	i := slices.IndexFunc(n.failureReports, func(r failureReport) bool { return r.reporter == by })
	if i < 0 {
		return false
	}
	n.failureReports = slices.Delete(n.failureReports, i, i+1)
	return true
}

// countFailureReports returns the number of masters that have recently reported a node as failing.
func (d *failureDetector) countFailureReports(n *node) int {
	if len(n.failureReports) == 0 {
		return 0
	}
	n.failureReports = slices.DeleteFunc(n.failureReports, func(r failureReport) bool { return d.now-r.at > reportValidityFactor*d.nodeTimeoutMs() })
	return len(n.failureReports)
}

// markPFail marks a node as failing in our own view (PFAIL).
func (d *failureDetector) markPFail(n *node) {
	atOnce := d.countsAsReporter(d.me) && (d.version.Behaves(soleMasterFailSince) && d.health.mastersWithSlots == 1 || d.version.Behaves(fastElectionSince))
	switch {
	case atOnce:
	case d.version.Behaves(valkeyLogsSince):
		d.log(Notice, "NODE %s possibly failing.", d.nodeLogName(n))
	default:
		d.log(Debug, "*** NODE %s possibly failing", n.id)
	}
	n.flags |= bus.PFail
	d.pending.updateHealth = true
	d.emitEvent(event.ClusterPFail, "node", n.id)
	if atOnce {
		d.markFailedIfMajorityAgrees(n)
	}
}

// markFailedIfMajorityAgrees marks a node as failed (FAIL) if we and a majority of the masters with slots cannot reach it. It then tells all other nodes.
func (d *failureDetector) markFailedIfMajorityAgrees(n *node) {
	if !n.hasFlag(bus.PFail) || n.hasFlag(bus.Failed) || d.countAgreeing(n) < d.health.majority() {
		return
	}
	d.log(Notice, "Marking node %s as failing (quorum reached).", d.nodeLogName(n))
	d.declareFailed(n)
}

// declareFailed marks a node as failed, and tells all other nodes.
func (d *failureDetector) declareFailed(n *node) {
	d.emitEvent(event.ClusterFail, "node", n.id)
	d.markFailed(n)
	d.tellAll(n)
}

// markFailed marks a node as failed.
func (d *failureDetector) markFailed(n *node) {
	n.flags = n.flags&^bus.PFail | bus.Failed
	n.failedAt = d.now
	if n == d.me.master && d.version.Behaves(fastElectionSince) {
		d.pending.stepFailover = true
	}
	d.configChanged(false)
}

// clearFailure clears a node's failure, because the node has answered a PING. A failed master that still has slots must wait for a while,
// because a replica may be taking its place.
func (d *failureDetector) clearFailure(n *node) {
	reason := ""
	switch {
	case n.hasFlag(bus.PFail):
	case !n.hasFlag(bus.Failed):
		return
	case n.isReplica():
		reason = "replica is reachable again."
	case n.slotCount == 0:
		reason = "master without slots is reachable again."
	case d.now-n.failedAt > failUndoTimeoutFactor*d.nodeTimeoutMs():
		reason = "is reachable again and nobody is serving its slots after some time."
	default:
		return
	}
	if reason != "" {
		d.logRecovery(n, reason)
	}
	n.flags &^= bus.PFail | bus.Failed
	d.configChanged(false)
	d.emitEvent(event.ClusterBack, "node", n.id, "reason", reason)
}

// logRecovery logs why a node no longer counts as failed.
func (d *failureDetector) logRecovery(n *node, reason string) {
	space := " "
	if d.version.Behaves(nodeNamesInLogSince) && !d.version.Behaves(valkeyLogsSince) && (n.isReplica() || n.slotCount == 0) {
		space = "" // as in Redis 7.2 and 7.4
	}
	d.log(Notice, "Clear FAIL state for node %s:%s%s", d.nodeLogName(n), space, d.reasonForLog(reason))
}

func (d *failureDetector) receiveFail(sender *node, p *bus.Packet) {
	if sender == nil {
		d.log(Notice, "Ignoring FAIL message from unknown node %s about %s", p.Sender, p.Subject)
		return
	}
	if n := d.byID[p.Subject]; n != nil && !n.hasFlag(bus.Failed|bus.Myself) {
		d.log(Notice, "FAIL message received from %s about %s", d.nodeLogName(sender), d.nodeLogName(n))
		d.emitEvent(event.ClusterFail, "node", n.id, "by", sender.id)
		d.markFailed(n)
	}
}
