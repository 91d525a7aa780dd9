package sentinel

import (
	"strconv"
	"time"

	"redislab/node/resp"
)

// checkSubjectivelyDown decides whether an instance is down in our own view.
func (m *Machine) checkSubjectivelyDown(inst *instance) {
	down := m.isSubjectivelyDown(inst) // before closeStaleLinks closes a connection for another reason
	m.closeStaleLinks(inst)
	switch {
	case down && !inst.sdown:
		m.emitEvent(Warning, "+sdown", inst, "")
		inst.sdown, inst.sdownSince = true, m.now
	case !down && inst.sdown:
		m.emitEvent(Warning, "-sdown", inst, "")
		inst.sdown, inst.scriptKillSent = false, false
	}
}

// isSubjectivelyDown applies three rules. An instance is down if it has not answered for too long. A master is also down if it has said for too long
// that it is a replica, or if it is still loading its data too long after a restart.
func (m *Machine) isSubjectivelyDown(inst *instance) bool {
	if m.silentFor(inst) > inst.downAfter {
		return true
	}
	if inst.role != Master {
		return false
	}
	if inst.reportedRole == Replica && m.now.Sub(inst.roleSince) > inst.downAfter+2*m.timing.InfoPeriod {
		return true
	}
	return inst.rebooted && m.now.Sub(inst.rebootSince) > inst.group.RebootDownAfter
}

// silentFor returns how long we have been waiting for an answer from an instance.
func (m *Machine) silentFor(inst *instance) time.Duration {
	switch l := inst.link; {
	case !l.pingPendingSince.IsZero():
		return m.now.Sub(l.pingPendingSince)
	case l.disconnected:
		return m.now.Sub(l.lastValidReplyAt)
	}
	return 0
}

// closeStaleLinks closes connections that are up but seem to lead nowhere, so that new ones are tried. The signs are a PING without an answer for
// half of the time after which the instance is down, or no message for three hello periods, although at least our own should come back.
func (m *Machine) closeStaleLinks(inst *instance) {
	l := inst.link
	half := inst.downAfter / 2
	if l.commandConn != nil && m.now.Sub(l.commandConn.openedAt) > m.timing.MinLinkReconnect &&
		!l.pingPendingSince.IsZero() && m.now.Sub(l.pingPendingSince) > half && m.now.Sub(l.lastPongAt) > half {
		m.conns.close(l.commandConn)
	}
	if l.pubsubConn != nil && m.now.Sub(l.pubsubConn.openedAt) > m.timing.MinLinkReconnect &&
		m.now.Sub(l.lastPubsubActivityAt) > 3*m.timing.PublishPeriod {
		m.conns.close(l.pubsubConn)
	}
}

// countDownVotes returns the number of sentinels that consider the master down, including us.
func (g *masterGroup) countDownVotes() int {
	if !g.sdown {
		return 0
	}
	n := 1
	for _, p := range g.peers {
		if p.reportsMasterDown {
			n++
		}
	}
	return n
}

// checkObjectivelyDown decides whether enough sentinels agree that the master is down. The agreement is weak: they have said so within the
// last seconds, not at the same moment.
func (m *Machine) checkObjectivelyDown(g *masterGroup) {
	agree := g.countDownVotes()
	switch down := g.sdown && agree >= g.Quorum; {
	case down && !g.odown:
		m.emitEvent(Warning, "+odown", g.instance, " #quorum %d/%d", agree, g.Quorum)
		g.odown, g.odownSince = true, m.now
	case !down && g.odown:
		m.emitEvent(Warning, "-odown", g.instance, "")
		g.odown = false
	}
}

// answerValidityPeriods is the number of ask periods for which an answer about the master is valid.
const answerValidityPeriods = 5

// askPeersIfMasterDown asks the other sentinels about a master that we consider down. During a failover attempt, it also asks for their vote. With
// force it asks at once, however recent the last answer is.
func (m *Machine) askPeersIfMasterDown(g *masterGroup, force bool) {
	if !g.sdown && (g.coordinated || m.cfg.Speaks.Behaves(coordinatedSince)) {
		return // old answers stay valid
	}
	for _, p := range g.peers {
		age := m.now.Sub(p.lastDownReplyAt)
		if age > answerValidityPeriods*m.timing.AskPeriod {
			p.reportsMasterDown, p.votedFor = false, ""
		}
		if !g.sdown || p.link.disconnected || !force && age < m.timing.AskPeriod {
			continue
		}
		candidate := "*"
		if g.state != NoFailover {
			candidate = m.myID
		}
		m.conns.send(p, AskDown, "SENTINEL", "is-master-down-by-addr", m.options.announcedHost(g.addr), strconv.Itoa(g.addr.Port),
			strconv.FormatUint(m.epoch, 10), candidate)
	}
}

// handleDownReply processes the answer: whether the master is down, whom the sentinel voted for, and in which epoch.
func (m *Machine) handleDownReply(p *instance, v resp.Value) {
	if len(v.Items) != 3 || !v.Items[0].Is(resp.Integer) || !v.Items[1].Is(resp.BulkString) || !v.Items[2].Is(resp.Integer) {
		return // an error: the last answer expires
	}
	p.lastDownReplyAt = m.now
	p.reportsMasterDown = v.Items[0].Int == 1
	if leader := v.Items[1].Text; leader != "*" {
		epoch := uint64(v.Items[2].Int)
		if p.voteEpoch != epoch {
			m.log(m.routineLogLevel(), "%s voted for %s %d", p.name, leader, epoch)
		}
		p.votedFor, p.voteEpoch = leader, epoch
	}
}
