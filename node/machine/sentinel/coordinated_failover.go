package sentinel

import (
	"strconv"
	"time"

	"redislab/node/redis/version"
)

// coordinatedSince is the release that added SENTINEL FAILOVER name COORDINATED. The sentinel needs votes for it, as for an automatic
// failover. It then asks the master to hand over to the replica with the command FAILOVER, so no acknowledged write is lost.
const coordinatedSince = version.Valkey90

// minHandoverTime is how much of failover-timeout must be left for the master to be asked.
const minHandoverTime = time.Second

// handoverState is what a server's INFO says about the command FAILOVER.
type handoverState uint8

const (
	handoverUnsupported handoverState = iota // also before the first INFO
	handoverIdle
	handoverRunning // the server pauses writes, and refuses REPLICAOF
)

// recordHandoverState records the value of master_failover_state.
func (m *Machine) recordHandoverState(inst *instance, value string) {
	state := handoverRunning
	if value == "no-failover" {
		state = handoverIdle
	}
	if state != inst.handover {
		inst.handover, inst.handoverSince = state, m.now
	}
}

// pausesWrites reports whether a hello to an instance would block its connection, and our PINGs behind it.
func (inst *instance) pausesWrites() bool {
	return inst.handover == handoverRunning || inst.role == Master && inst.group.coordinated && inst.group.state <= WaitPromotion
}

// requestHandover waits for a connection to the master, and then tells it to hand over to the chosen replica. CLIENT PAUSE keeps its clients
// waiting after it has become a replica, until releaseClients disconnects them.
func (m *Machine) requestHandover(g *masterGroup) {
	left := g.FailoverTimeout - m.now.Sub(g.stateSince)
	if left < minHandoverTime {
		m.abortFailover(g, "-failover-abort-master-timeout")
		return
	}
	if g.link.disconnected {
		return
	}
	to, ms := g.promotedReplica.addr, strconv.FormatInt(left.Milliseconds(), 10)
	m.conns.sendTransaction(g.instance, []string{"CLIENT", "PAUSE", ms, "WRITE"},
		[]string{"FAILOVER", "TO", m.options.announcedHost(to), strconv.Itoa(to.Port), "TIMEOUT", ms})
	m.awaitPromotion(g)
}

// releaseClients ends a handover on one of the two servers: it saves its new role, disconnects its clients, and ends the pause.
func (t *connTable) releaseClients(inst *instance) {
	t.sendTransaction(inst, append(roleChangedCommands(), []string{"CLIENT", "UNPAUSE"})...)
}

// abortStuckHandover makes a former master follow our master if its handover has not ended within failover-timeout.
func (m *Machine) abortStuckHandover(inst *instance) {
	if inst.handover == handoverRunning {
		m.fixConfigAfterTimeout(inst, inst.handoverSince)
	}
}
