package sentinel

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"redislab/node/resp"
)

// maxPendingCommands is how many commands may be unanswered on a link. With more, no periodic commands are sent.
const maxPendingCommands = 100

// sendPeriodic sends what is due: INFO to masters and replicas, and PING and hellos to all.
func (m *Machine) sendPeriodic(inst *instance) {
	l := inst.link
	if l.disconnected || l.pendingCount() >= maxPendingCommands*l.refCount {
		return
	}
	if inst.role != Peer && (inst.lastInfoAt.IsZero() || m.now.Sub(inst.lastInfoAt) > m.timing.infoPeriodFor(inst)) {
		m.conns.send(inst, Info, "INFO")
	}
	period := m.timing.pingPeriodFor(inst)
	if m.now.Sub(l.lastPongAt) > period && m.now.Sub(l.lastPingAt) > period/2 {
		m.sendPing(inst)
	}
	if m.now.Sub(inst.lastHelloSentAt) > m.timing.PublishPeriod && !inst.pausesWrites() {
		m.sendHello(inst)
	}
}

// infoPeriodFor returns the time between two INFO commands. It is short for replicas while their master is down or being replaced, because any
// of them may become a master. It is also short while a replica has lost its master, to find out for how long.
func (t *Timing) infoPeriodFor(inst *instance) time.Duration {
	if inst.role == Replica && (inst.group.odown || inst.group.inProgress || inst.masterLinkDownFor != 0) {
		return fastInfoPeriod
	}
	return t.InfoPeriod
}

func (t *Timing) pingPeriodFor(inst *instance) time.Duration {
	return min(inst.downAfter, t.PingPeriod)
}

func (m *Machine) sendPing(inst *instance) {
	if !m.conns.send(inst, Ping, "PING") {
		return
	}
	l := inst.link
	l.lastPingAt = m.now
	if l.pingPendingSince.IsZero() { // otherwise an older one is still unanswered
		l.pingPendingSince = m.now
	}
}

// handlePong processes the reply to PING. A server that is loading its data, or a replica that has lost its master, counts as alive.
func (m *Machine) handlePong(l *link, inst *instance, v resp.Value) {
	heard := m.now.Add(-l.initialAge)
	l.lastPongAt, l.initialAge = heard, 0
	if v.Kind != resp.SimpleString && v.Kind != resp.SimpleError {
		return
	}
	switch {
	case strings.HasPrefix(v.Text, "PONG"):
		inst.rebooted = false
		l.lastValidReplyAt, l.pingPendingSince = heard, time.Time{}
	case strings.HasPrefix(v.Text, "LOADING"), strings.HasPrefix(v.Text, "MASTERDOWN"):
		l.lastValidReplyAt, l.pingPendingSince = heard, time.Time{}
	case strings.HasPrefix(v.Text, "BUSY") && inst.sdown && !inst.scriptKillSent && !inst.removed:
		inst.scriptKillSent = m.conns.send(inst, KillScripts, "SCRIPT", "KILL")
	}
}

// helloChannel is the channel on which sentinels find each other.
const helloChannel = "__sentinel__:hello"

// sendHello tells an instance who we are and what we believe about the master.
func (m *Machine) sendHello(inst *instance) {
	l := inst.link
	if l.disconnected || l.commandConn == nil {
		return
	}
	ip, port := cmp.Or(m.options.AnnounceIP, l.commandConn.localAddr), cmp.Or(m.options.AnnouncePort, m.cfg.Port)
	if ip == "" {
		return // the connection is not up yet
	}
	g := inst.group
	master := g.currentMasterAddr()
	m.conns.send(inst, Publish, "PUBLISH", helloChannel, fmt.Sprintf("%s,%d,%s,%d,%s,%s,%d,%d",
		ip, port, m.myID, m.epoch, g.name, m.options.announcedHost(master), master.Port, g.configEpoch))
}

// forceHello makes the next tick send hellos to a master, its replicas and the other sentinels, because there is news.
func (m *Machine) forceHello(g *masterGroup) {
	g.eachInstance(func(inst *instance) {
		inst.lastHelloSentAt = inst.lastHelloSentAt.Add(-m.timing.PublishPeriod - time.Millisecond)
	})
}
