package cluster

import (
	"net/netip"
	"strings"

	"redislab/node/cluster/bus"
	"redislab/node/version"
)

func (m *Machine) cmdMeet(a *replyBuilder, args []string) {
	tcp := byVersion(m, bothPortsSince, "", "TCP ")
	port, ok := parseStrictInt(args[1])
	if !ok {
		a.err("Invalid %sbase port specified: %s", tcp, args[1])
		return
	}
	busPort := port + busPortOffset
	if len(args) == 3 {
		if busPort, ok = parseStrictInt(args[2]); !ok {
			a.err("Invalid %sbus port specified: %s", tcp, args[2])
			return
		}
	}
	ip, err := netip.ParseAddr(args[0])
	if err != nil || ip.Zone() != "" || port <= 0 || port > 65535 || busPort <= 0 || busPort > 65535 {
		a.err("Invalid node address specified: %s:%s", args[0], args[1])
		return
	}
	m.startHandshake(ip.String(), int(port), int(busPort))
	a.OK()
}

// startHandshake adds a node with an ID that we make up. The node tells us its real ID when it answers. Nothing happens if a handshake with
// this address is already under way.
func (m *Machine) startHandshake(ip string, port, busPort int) {
	for _, n := range m.nodes {
		if n.hasFlag(bus.InHandshake) && strings.EqualFold(n.ip, ip) && n.port == port && n.busPort == busPort {
			return
		}
	}
	n := newNode(m.newID(), bus.InHandshake|bus.SendMeet)
	n.createdAt, n.ip, n.port, n.busPort = m.now, ip, port, busPort
	m.add(n)
}

func (m *Machine) cmdForget(a *replyBuilder, args []string) {
	if m.version.Behaves(gossipForgetSince) && m.byID[args[0]] == nil && m.isBanned(args[0]) {
		a.OK() // another node may have told us already
		return
	}
	n := m.lookupNode(a, args[0])
	switch {
	case n == nil:
	case n == m.me:
		a.err("I tried hard but I can't forget myself...")
	case m.me.isReplica() && m.me.master == n:
		a.err("Can't forget my master!")
	default:
		m.forgetNode(n, m.options.ForgetSeconds)
		a.OK()
	}
}

func (m *Machine) cmdReplicate(a *replyBuilder, args []string) {
	n := m.lookupNode(a, args[0])
	switch {
	case n == nil:
	case n == m.me:
		a.err("Can't replicate myself")
	case n.isReplica():
		a.err("I can only replicate a master, not a replica.")
	case m.me.isMaster() && (m.me.slotCount > 0 || !m.data.Empty()):
		a.err("To set a master the node must be empty and without assigned slots.")
	case !m.version.Behaves(replicatedMovesSince):
		m.replicate(n)
		a.OK()
	default:
		if n != m.me.master {
			m.cancelMigrations()
			m.replicate(n)
			m.broadcastPong()
		}
		a.OK()
	}
}

// cmdFailover makes this replica the master: in agreement with the master, without it (FORCE), or without asking anybody (TAKEOVER).
func (m *Machine) cmdFailover(a *replyBuilder, args []string) {
	how := ""
	if len(args) == 1 {
		if how = strings.ToLower(args[0]); how != "force" && how != "takeover" {
			a.err(errSyntax)
			return
		}
	}
	master := m.me.master
	switch {
	case m.me.isMaster():
		a.err("You should send CLUSTER FAILOVER to a replica")
		return
	case master == nil:
		a.err("I'm a replica but my master is unknown to me")
		return
	case how == "" && (master.hasFlag(bus.Failed) || master.link == nil):
		a.err("Master is down or failed, please use CLUSTER FAILOVER FORCE")
		return
	}
	m.endManualFailover()
	m.manualFailover.deadline = m.now + manualFailoverTimeout
	request := "user request" + byVersion(m, valkeyLogsSince, " from '"+a.client+"'", "")
	from := byVersion(m, valkeyLogsSince, " ("+request+")", "")
	switch how {
	case "takeover":
		m.logRoutine("Taking over the %s (%s).", m.masterWord(), request)
		m.emitManualFailoverEvent("takeover", master)
		m.bumpEpoch()
		m.replaceMaster()
	case "force":
		m.logRoutine("Forced failover user request accepted%s.", from)
		m.emitManualFailoverEvent("forced", master)
		m.manualFailover.canStartElection = true
	default:
		m.logRoutine("Manual failover user request accepted%s.", from)
		m.emitManualFailoverEvent("accepted", master)
		m.send(master.link, m.newPacket(bus.MFStart))
	}
	a.OK()
}

// cmdReset makes the node leave the cluster. With HARD, the node also gets a new ID, and its epochs start at 0 again.
func (m *Machine) cmdReset(a *replyBuilder, args []string) {
	hard := false
	if len(args) == 1 {
		if hard = strings.EqualFold(args[0], "hard"); !hard && !strings.EqualFold(args[0], "soft") {
			a.err(errSyntax)
			return
		}
	}
	if m.me.isMaster() && !m.data.Empty() {
		a.err("CLUSTER RESET can't be called with master nodes containing keys")
		return
	}
	m.reset(hard)
	a.OK()
}

func (m *Machine) reset(hard bool) {
	if m.version == version.All {
		m.leaveShard() // Redis keeps the ID, so the node would be listed in its old shard if it joined again
	}
	if m.version.Behaves(gossipForgetSince) {
		clear(m.bannedUntil)
	}
	if m.me.isReplica() {
		m.markAsMaster(m.me)
		m.emit(Flush{})
	}
	m.cancelMigrations()
	m.endManualFailover()
	for s := range m.slots {
		m.unassignSlot(s)
	}
	for _, n := range append([]*node(nil), m.nodes...) {
		if n != m.me {
			m.removeNode(n)
		}
	}
	if hard {
		m.currentEpoch, m.lastVoteEpoch = 0, 0
		m.setEpoch(0, "reset")
		m.logRoutine("configEpoch set to 0 via CLUSTER RESET HARD")
		m.rename(m.me, m.newID())
		m.log(Notice, "Node hard reset, now I'm %s", m.me.id)
	}
	m.scheduleSave(true)
	m.pending.updateHealth = true
}
