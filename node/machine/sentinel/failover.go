package sentinel

import (
	"slices"
	"strings"
	"time"
)

// FailoverState is the state of a failover.
type FailoverState uint8

// The states, in order.
const (
	NoFailover FailoverState = iota
	WaitStart                // waits for votes
	SelectReplica
	SendReplicaOfNoOne
	WaitPromotion
	ReconfSlaves
	UpdateConfig
)

var failoverStateNames = [...]string{"none", "wait_start", "select_slave", "send_slaveof_noone", "wait_promotion",
	"reconf_slaves", "update_config"}

// String returns Redis's name of the state.
func (s FailoverState) String() string { return failoverStateNames[s] }

// failover is the failover of a master that we lead, or try to lead.
type failover struct {
	inProgress      bool
	force           bool // SENTINEL FAILOVER: no votes needed
	coordinated     bool // SENTINEL FAILOVER with COORDINATED: the master hands over
	state           FailoverState
	epoch           uint64 // epoch of this attempt
	startedAt       time.Time
	stateSince      time.Time
	promotedReplica *instance
	lastLoggedDelay time.Time
	lastAbort       Event // why the last attempt ended
	abortedAt       time.Time
}

// startFailoverIfNeeded begins a failover if enough sentinels consider the master down, no failover is in progress, and the last attempt is
// long enough ago. An attempt of another sentinel counts too if we voted for it.
func (m *Machine) startFailoverIfNeeded(g *masterGroup) bool {
	if !g.odown || g.inProgress {
		return false
	}
	if until := g.nextAttemptAt(); m.now.Before(until) {
		if !g.lastLoggedDelay.Equal(g.startedAt) {
			g.lastLoggedDelay = g.startedAt
			m.log(m.routineLogLevel(), "Next failover delay: I will not start a failover before %s", until.Format(time.ANSIC))
		}
		return false
	}
	m.startFailover(g)
	return true
}

// nextAttemptAt returns the time before which no failover is started.
func (g *masterGroup) nextAttemptAt() time.Time {
	if g.startedAt.IsZero() {
		return time.Time{}
	}
	return g.startedAt.Add(2 * g.FailoverTimeout)
}

func (m *Machine) startFailover(g *masterGroup) {
	m.setFailoverState(g, WaitStart)
	g.inProgress = true
	m.epoch++
	g.failover.epoch = m.epoch
	m.emitEventText(Warning, "+new-epoch", g.instance, "%d", m.epoch)
	m.emitEvent(Warning, "+try-failover", g.instance, "")
	g.startedAt = m.now.Add(m.randomDelay())
}

func (m *Machine) setFailoverState(g *masterGroup, s FailoverState) { g.state, g.stateSince = s, m.now }

// stepFailover takes the next step of a failover. It leaves UpdateConfig to the end of the tick.
func (m *Machine) stepFailover(g *masterGroup) {
	if !g.inProgress {
		return
	}
	switch g.state {
	case WaitStart:
		m.awaitElection(g)
	case SelectReplica:
		m.selectReplica(g)
	case SendReplicaOfNoOne:
		if g.coordinated {
			m.requestHandover(g)
		} else {
			m.sendReplicaOfNoOne(g)
		}
	case WaitPromotion:
		m.checkPromotionTimeout(g)
	case ReconfSlaves:
		m.reconfigureReplicas(g)
	}
}

// awaitElection waits until we are elected, or until it is clear that we won't be.
func (m *Machine) awaitElection(g *masterGroup) {
	leader := m.electedLeader(g, g.failover.epoch)
	if !strings.EqualFold(leader, m.myID) && !g.force {
		if m.now.Sub(g.startedAt) > m.timing.electionTimeoutFor(g) {
			m.abortFailover(g, "-failover-abort-not-elected")
		}
		return
	}
	m.emitEvent(Warning, "+elected-leader", g.instance, "")
	if m.simulatedFailures.afterElection {
		m.simulateCrash()
	}
	m.setFailoverState(g, SelectReplica)
	m.emitEvent(Warning, "+failover-state-select-slave", g.instance, "")
}

func (t *Timing) electionTimeoutFor(g *masterGroup) time.Duration {
	return min(t.ElectionTimeout, g.FailoverTimeout)
}

func (m *Machine) selectReplica(g *masterGroup) {
	best := m.bestReplica(g)
	if best == nil {
		m.abortFailover(g, "-failover-abort-no-good-slave")
		return
	}
	m.emitEvent(Warning, "+selected-slave", best, "")
	best.promoted = true
	g.promotedReplica = best
	m.setFailoverState(g, SendReplicaOfNoOne)
	m.emitEvent(Notice, "+failover-state-send-slaveof-noone", best, "")
}

// sendReplicaOfNoOne waits for a connection to the chosen replica, and then tells it to become a master.
func (m *Machine) sendReplicaOfNoOne(g *masterGroup) {
	if g.promotedReplica.link.disconnected {
		m.checkPromotionTimeout(g)
		return
	}
	if m.sendSlaveOf(g.promotedReplica, nil) {
		m.awaitPromotion(g)
	}
}

func (m *Machine) awaitPromotion(g *masterGroup) {
	m.emitEvent(Notice, "+failover-state-wait-promotion", g.promotedReplica, "")
	m.setFailoverState(g, WaitPromotion)
}

// checkPromotionTimeout only checks the timeout. The replica's next INFO will show that it is a master.
func (m *Machine) checkPromotionTimeout(g *masterGroup) {
	if m.now.Sub(g.stateSince) > g.FailoverTimeout {
		m.abortFailover(g, "-failover-abort-slave-timeout")
	}
}

// handlePromotion continues the failover when the chosen replica has become a master. From here on the failover cannot be aborted: the new
// configuration has its own epoch, and everybody is told.
func (m *Machine) handlePromotion(g *masterGroup, inst *instance) {
	g.configEpoch = g.failover.epoch
	m.setFailoverState(g, ReconfSlaves)
	m.requestSave()
	m.emitEvent(Warning, "+promoted-slave", inst, "")
	if m.simulatedFailures.afterPromotion {
		m.simulateCrash()
	}
	if g.coordinated {
		m.conns.releaseClients(g.instance)
		m.conns.releaseClients(inst)
	}
	m.emitEvent(Warning, "+failover-state-reconf-slaves", g.instance, "")
	m.scheduleReconfigScript(g, "leader", g.addr, inst.addr)
	m.forceHello(g)
}

// reconfigureReplicas tells the other replicas to follow the new master, parallel-syncs of them at a time.
func (m *Machine) reconfigureReplicas(g *masterGroup) {
	busy := 0
	for _, r := range g.replicas {
		if r.reconfSent || r.reconfInProg {
			busy++
		}
	}
	for _, r := range g.replicas {
		if busy >= g.ParallelSyncs {
			break
		}
		if r.promoted || r.reconfDone {
			continue
		}
		if r.reconfSent && m.now.Sub(r.reconfSentAt) > m.timing.ReconfTimeout {
			m.emitEvent(Notice, "-slave-reconf-sent-timeout", r, "")
			r.reconfSent, r.reconfDone = false, true // if it follows the wrong master, fixReplicaConfig corrects that later
		}
		if r.reconfSent || r.reconfInProg || r.link.disconnected {
			continue
		}
		if g.promotedReplica != nil && m.sendSlaveOf(r, &g.promotedReplica.addr) {
			r.reconfSent, r.reconfSentAt = true, m.now
			m.emitEvent(Notice, "+slave-reconf-sent", r, "")
			busy++
		}
	}
	m.checkFailoverEnd(g)
}

// checkFailoverEnd ends the failover when all replicas that we can reach follow the new master, or after failover-timeout.
func (m *Machine) checkFailoverEnd(g *masterGroup) {
	if g.promotedReplica == nil || g.promotedReplica.sdown {
		return
	}
	waiting := slices.ContainsFunc(g.replicas, func(r *instance) bool { return !r.promoted && !r.reconfDone && !r.sdown })
	timeout := m.now.Sub(g.stateSince) > g.FailoverTimeout
	if timeout {
		m.emitEvent(Warning, "+failover-end-for-timeout", g.instance, "")
	}
	if waiting && !timeout {
		return
	}
	m.emitEvent(Warning, "+failover-end", g.instance, "")
	m.setFailoverState(g, UpdateConfig)
	if !timeout {
		return
	}
	for _, r := range g.replicas { // best effort
		if r.promoted || r.reconfDone || r.reconfSent || r.link.disconnected {
			continue
		}
		if m.sendSlaveOf(r, &g.promotedReplica.addr) {
			m.emitEvent(Notice, "+slave-reconf-sent-be", r, "")
			r.reconfSent = true
		}
	}
}

// switchToPromotedReplica makes the promoted replica the master that we monitor.
func (m *Machine) switchToPromotedReplica(g *masterGroup) {
	to := g.addr
	if g.promotedReplica != nil {
		to = g.promotedReplica.addr
	}
	m.emitSwitchMaster(g, m.options.announcedHost(to), to.Port)
	m.switchMaster(g, to.Host, to.Port)
}

// abortFailover gives up a failover. That is possible until the chosen replica has become a master.
func (m *Machine) abortFailover(g *masterGroup, event string) {
	m.emitEvent(Warning, event, g.instance, "")
	g.lastAbort, g.abortedAt = Event{Level: Warning, Name: event, Payload: m.options.describeInstance(g.instance), Master: g.name}, m.now
	g.inProgress, g.force, g.coordinated = false, false, false
	m.setFailoverState(g, NoFailover)
	if g.promotedReplica != nil {
		g.promotedReplica.promoted = false
		g.promotedReplica = nil
	}
}

// simulatedFailures holds the crashes requested with SENTINEL SIMULATE-FAILURE.
type simulatedFailures struct{ afterElection, afterPromotion bool }

func (s simulatedFailures) bits() int {
	n := 0
	if s.afterElection {
		n |= 1
	}
	if s.afterPromotion {
		n |= 2
	}
	return n
}

func (m *Machine) simulateCrash() {
	m.log(Warning, "Sentinel CRASH because of SENTINEL simulate-failure")
	m.emit(Crash{})
	m.crashed = true
}
