package cluster

import (
	"net/netip"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

func (ms *membership) cmdMeet(a *replyBuilder, args []string) {
	tcp := byVersion(ms.version, bothPortsSince, "", "TCP ")
	port, ok := parseStrictInt(args[1])
	if !ok {
		a.err("Invalid %sbase port specified: %s", tcp, args[1])
		return
	}
	if (port <= 0 || port > 65535) && ms.version.Behaves(valkey9RepliesSince) {
		a.err("Port number is out of range")
		return
	}
	busPort := port + busPortOffset
	if len(args) == 3 {
		if busPort, ok = parseStrictInt(args[2]); !ok {
			a.err("Invalid %sbus port specified: %s", tcp, args[2])
			return
		}
	}
	if (busPort <= 0 || busPort > 65535) && ms.version.Behaves(valkey9RepliesSince) {
		a.err("Cluster bus port number is out of range")
		return
	}
	ip, err := netip.ParseAddr(args[0])
	if err != nil || ip.Zone() != "" || port <= 0 || port > 65535 || busPort <= 0 || busPort > 65535 {
		a.err("Invalid node address specified: %s:%s", args[0], args[1])
		return
	}
	ms.startHandshake(ip.String(), int(port), int(busPort))
	ms.logValkey9(Notice, "Cluster meet %s:%d (user request from '%s').", args[0], port, a.client)
	a.OK()
}

func (m *Machine) cmdForget(a *replyBuilder, args []string) {
	if m.version.Behaves(gossipForgetSince) && m.byID[args[0]] == nil && m.members.isBanned(args[0]) {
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
		m.logValkey9(Notice, "Cluster forget %s (user request from '%s').", n.id, a.client)
		m.forgetNode(n, m.options.ForgetSeconds)
		a.OK()
	}
}

func (m *Machine) cmdReplicate(a *replyBuilder, args []string) {
	if len(args) > 1 {
		m.cmdReplicateNoOne(a, args)
		return
	}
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
			m.dropHistory()
			m.replicate(n)
			if !m.version.Behaves(valkey9BusSince) { // which has done so
				m.broadcastPong()
			}
		}
		a.OK()
	}
}

// cmdReplicateNoOne makes this replica an empty master in a shard of its own.
func (m *Machine) cmdReplicateNoOne(a *replyBuilder, args []string) {
	switch {
	case len(args) == 2 && strings.EqualFold(args[0], "no") && strings.EqualFold(args[1], "one"):
	case m.version.Behaves(valkey9RepliesSince):
		a.wrongSyntax()
		return
	default:
		a.wrongArity("replicate")
		return
	}
	if m.me.isReplica() {
		m.logValkey9(Notice, "Stop replication and turning myself into empty primary (request from '%s').", a.client)
		m.markAsMaster(m.me)
		m.emit(Flush{})
		m.slots.cancelMigrations()
		m.manualFailover.end()
		m.members.leaveShard()
		m.broadcastPong()
	}
	a.OK()
}

// parseFailover returns "", "force" or "takeover". If ok is false, it has replied. A master that shuts down names its successor with REPLICAID.
func (f *manualFailover) parseFailover(a *replyBuilder, args []string) (how string, ok bool) {
	if len(args) > 1 && !a.fromMaster && !f.version.Behaves(valkey9RepliesSince) {
		a.wrongSyntax()
		return "", false
	}
	successor := f.me.id
	for i := 0; i < len(args); i++ {
		switch word := strings.ToLower(args[i]); {
		case word == "takeover" || word == "force":
			how = max(how, word) // TAKEOVER wins
		case word == "replicaid" && a.fromMaster && i+1 < len(args):
			i++
			successor = args[i]
		default:
			a.err(errSyntax)
			return "", false
		}
	}
	if successor != f.me.id {
		a.OK()
	}
	return how, successor == f.me.id
}

// cmdFailover makes this replica the master: in agreement with the master, without it (FORCE), or without asking anybody (TAKEOVER).
func (m *Machine) cmdFailover(a *replyBuilder, args []string) {
	how, ok := m.manualFailover.parseFailover(a, args)
	if !ok {
		return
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
	m.manualFailover.begin(nil)
	by := "user request"
	if a.fromMaster {
		by = "primary request"
	}
	request := by + byVersion(m.version, valkeyLogsSince, " from '"+a.client+"'", "")
	from := byVersion(m.version, valkeyLogsSince, " ("+request+")", "")
	switch how {
	case "takeover":
		m.logRoutine("Taking over the %s (%s).", m.masterWord(), request)
		m.manualFailover.emitState("takeover", master)
		m.bumpEpoch()
		m.replaceMaster()
	case "force":
		m.logRoutine("Forced failover %s accepted%s.", by, from)
		m.manualFailover.emitState("forced", master)
		m.election.allowManual()
	default:
		m.logRoutine("Manual failover user request accepted%s.", from)
		m.manualFailover.emitState("accepted", master)
		m.links.send(master.link, m.newPacket(bus.MFStart))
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
	m.logValkey9(Notice, "Cluster reset (user request from '%s').", a.client)
	m.reset(hard)
	a.OK()
}

func (m *Machine) reset(hard bool) {
	if m.version.Offers(valkey9BusSince) {
		m.members.leaveShard() // Redis keeps the ID, so the node would be listed in its old shard if it joined again
	}
	if m.version.Behaves(gossipForgetSince) {
		clear(m.members.bannedUntil)
	}
	if m.me.master != nil && m.version.Behaves(resetChannelsSince) {
		m.slots.leaveMasterChannels()
	}
	if m.me.isReplica() {
		m.markAsMaster(m.me)
		m.emit(Flush{})
	}
	m.slots.cancelMigrations()
	m.manualFailover.end()
	for s := range slot.Count {
		m.slots.unassign(s)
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
	m.configChanged(true)
}
