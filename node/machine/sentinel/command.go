package sentinel

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/glob"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// primaryNamesSince is the release that added names with "primary" for those with "master". Replies and events keep the old word.
const primaryNamesSince = version.Valkey80

// subcommand is a row in the table of SENTINEL's sub-commands.
type subcommand struct {
	name  string
	arity int // including SENTINEL and its own name; negative means at least
	run   func(m *Machine, a *replyBuilder, args []string)
}

// subcommands lists all sub-commands of a version except HELP, which the node answers itself.
func subcommands(v version.Version) []subcommand {
	configArity := -3
	if v.Behaves(multiOptionConfigSince) {
		configArity = -4
	}
	failoverArity := 3
	if v.Offers(coordinatedSince) {
		failoverArity = -3
	}
	rows := []subcommand{
		{"ckquorum", 3, (*Machine).cmdCkQuorum},
		{"config", configArity, (*Machine).cmdConfig},
		{"debug", -2, (*Machine).cmdDebug},
		{"failover", failoverArity, (*Machine).cmdFailover},
		{"flushconfig", 2, (*Machine).cmdFlushConfig},
		{"get-master-addr-by-name", 3, (*Machine).cmdGetMasterAddr},
		{"info-cache", -3, (*Machine).cmdInfoCache},
		{"is-master-down-by-addr", 6, (*Machine).cmdIsMasterDown},
		{"master", 3, (*Machine).cmdMaster},
		{"masters", 2, (*Machine).cmdMasters},
		{"monitor", 6, (*Machine).cmdMonitor},
		{"myid", 2, (*Machine).cmdMyID},
		{"pending-scripts", 2, (*Machine).cmdPendingScripts},
		{"remove", 3, (*Machine).cmdRemove},
		{"replicas", 3, (*Machine).cmdReplicas},
		{"reset", 3, (*Machine).cmdReset},
		{"sentinels", 3, (*Machine).cmdSentinels},
		{"set", -5, (*Machine).cmdSet},
		{"simulate-failure", -3, (*Machine).cmdSimulateFailure},
		{"slaves", 3, (*Machine).cmdReplicas},
	}
	if v.Offers(primaryNamesSince) {
		rows = append(rows,
			subcommand{"get-primary-addr-by-name", 3, (*Machine).cmdGetMasterAddr},
			subcommand{"is-primary-down-by-addr", 6, (*Machine).cmdIsMasterDown},
			subcommand{"primaries", 2, (*Machine).cmdMasters},
			subcommand{"primary", 3, (*Machine).cmdMaster})
	}
	return rows
}

// replyBuilder builds the reply to a command.
type replyBuilder struct {
	resp.Writer
	saved bool
}

func (a *replyBuilder) err(format string, args ...any) { a.Error(fmt.Sprintf(format, args...)) }

// saveAndReplyOK saves the configuration and replies OK, for commands that have changed it.
func (m *Machine) saveAndReplyOK(a *replyBuilder) {
	m.requestSave()
	a.saved = true
	a.OK()
}

// handleCommand answers a SENTINEL command.
func (m *Machine) handleCommand(in Command) {
	a := &replyBuilder{Writer: resp.Writer{Proto: in.Proto}}
	m.dispatch(a, in.Args)
	m.emit(Answer{ID: in.ID, Reply: a.Buf, Saved: a.saved})
}

func (m *Machine) dispatch(a *replyBuilder, args []string) {
	if len(args) == 0 {
		a.err("ERR wrong number of arguments for 'sentinel' command")
		return
	}
	name := strings.ToLower(args[0])
	rows := m.subcommands
	i := slices.IndexFunc(rows, func(r subcommand) bool { return r.name == name })
	if i < 0 {
		a.err("ERR unknown subcommand '%.128s'. Try SENTINEL HELP.", args[0])
		return
	}
	if n := len(args) + 1; n != rows[i].arity && (rows[i].arity > 0 || n < -rows[i].arity) {
		a.err("ERR wrong number of arguments for 'sentinel|%s' command", name)
		return
	}
	rows[i].run(m, a, args[1:])
}

// lookupGroup returns the master with a name. If there is none, it replies with an error and returns nil.
func (m *Machine) lookupGroup(a *replyBuilder, name string) *masterGroup {
	g := m.groupByName(name)
	if g == nil {
		a.Error("ERR No such master with that name")
	}
	return g
}

// parseIntArg parses an argument that must be a whole number.
func parseIntArg(s string) (int64, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && s == strconv.FormatInt(n, 10)
}

const errNotInteger = "ERR value is not an integer or out of range"

// cmdIsMasterDown tells a sentinel whether we consider a master down, and votes if asked to. In tilt mode we don't trust what we see, so we
// report nothing as down.
func (m *Machine) cmdIsMasterDown(a *replyBuilder, args []string) {
	port, ok := parseIntArg(args[1])
	epoch, ok2 := parseIntArg(args[2])
	if !ok || !ok2 {
		a.Error(errNotInteger)
		return
	}
	g := m.groupAt(args[0], int(port))
	var leader string
	var leaderEpoch uint64
	if g != nil && args[3] != "*" && isValidName(args[3]) {
		leader, leaderEpoch = m.castVote(g, uint64(epoch), args[3])
	}
	a.Array(3)
	if g != nil && g.sdown && !m.tiltActive {
		a.Int(1)
	} else {
		a.Int(0)
	}
	a.BulkString(cmp.Or(leader, "*"))
	a.Int(int64(leaderEpoch))
}

func (m *Machine) groupAt(host string, port int) *masterGroup {
	addr, err := m.resolveAddr(host, port, true)
	if err != nil {
		return nil
	}
	for _, g := range m.groups {
		if g.addr.same(addr) {
			return g
		}
	}
	return nil
}

func (m *Machine) cmdFailover(a *replyBuilder, args []string) {
	if len(args) > 2 {
		a.err("ERR wrong number of arguments for 'sentinel|failover' command")
		return
	}
	g, coordinated := m.lookupGroup(a, args[0]), len(args) == 2
	switch {
	case g == nil:
	case coordinated && !strings.EqualFold(args[1], "coordinated"):
		a.Error("ERR Unknown failover option specified")
	case coordinated && g.handover == handoverUnsupported:
		a.Error("NOGOODPRIMARY Primary does not support FAILOVER command")
	case g.inProgress:
		a.Error("INPROG Failover already in progress")
	case m.bestReplica(g) == nil:
		a.Error("NOGOODSLAVE No suitable replica to promote")
	default:
		m.log(m.routineLogLevel(), "Executing user requested FAILOVER of '%s'", g.name)
		if coordinated || m.cfg.Speaks.Behaves(coordinatedSince) {
			g.sdown, g.sdownSince = true, m.now // until the next tick: only a master that is down is asked about
		}
		m.startFailover(g)
		g.force, g.coordinated = !coordinated, coordinated
		if coordinated {
			m.askPeersIfMasterDown(g, true)
		}
		a.OK()
	}
}

func (m *Machine) cmdMonitor(a *replyBuilder, args []string) {
	quorum, ok := parseIntArg(args[3])
	if !ok {
		a.Error("ERR Invalid quorum")
		return
	}
	port, ok := parseIntArg(args[2])
	if !ok {
		a.Error("ERR Invalid port")
		return
	}
	if !isValidName(args[0]) {
		a.Error("ERR Invalid master name")
		return
	}
	if quorum <= 0 || int32(quorum) <= 0 { // see countSetter
		a.Error("ERR Quorum must be 1 or greater.")
		return
	}
	if _, err := m.cfg.resolve(m.options.ResolveHostnames, args[1]); err != nil {
		a.Error("ERR Invalid IP address or hostname specified")
		return
	}
	if int32(port) < 0 || int32(port) > 65535 {
		a.Error("ERR " + errInvalidPort.Error())
		return
	}
	g, why := m.addGroup(args[0], args[1], int(int32(port)), defaultSettings(&m.timing, int(int32(quorum))))
	if why != "" {
		a.Error("ERR " + why)
		return
	}
	m.saveAndReplyOK(a)
	m.emitEvent(Warning, "+monitor", g.instance, " quorum %d", g.Quorum)
}

func (m *Machine) cmdRemove(a *replyBuilder, args []string) {
	g := m.lookupGroup(a, args[0])
	if g == nil {
		return
	}
	m.emitEvent(Warning, "-monitor", g.instance, "")
	g.eachInstance(m.conns.releaseInstance)
	m.groups = slices.DeleteFunc(m.groups, func(o *masterGroup) bool { return o == g })
	m.saveAndReplyOK(a)
}

func (m *Machine) cmdReset(a *replyBuilder, args []string) {
	n := 0
	for _, g := range m.groups {
		if glob.Match(args[0], g.name, false) {
			m.resetMaster(g, true)
			m.emitEvent(Warning, "+reset-master", g.instance, "")
			n++
		}
	}
	a.Int(int64(n))
}

func (m *Machine) cmdFlushConfig(a *replyBuilder, _ []string) { m.saveAndReplyOK(a) }

func (m *Machine) cmdSimulateFailure(a *replyBuilder, args []string) {
	m.simulatedFailures = simulatedFailures{}
	for _, arg := range args {
		switch strings.ToLower(arg) {
		case "crash-after-election":
			m.simulatedFailures.afterElection = true
			m.log(Warning, "Failure simulation: this Sentinel will crash after being successfully elected as failover leader")
		case "crash-after-promotion":
			m.simulatedFailures.afterPromotion = true
			m.log(Warning, "Failure simulation: this Sentinel will crash after promoting the selected replica to master")
		case "help":
			a.StringArray([]string{"crash-after-election", "crash-after-promotion"})
			return
		default:
			a.Error("ERR Unknown failure simulation specified")
			return
		}
	}
	a.OK()
}

// cmdDebug shows or changes the intervals.
func (m *Machine) cmdDebug(a *replyBuilder, args []string) {
	rows := timingRows()
	if len(args) == 0 {
		a.Map(len(rows))
		for _, r := range rows {
			a.BulkString(r.name)
			a.BulkInt(r.field(&m.timing).Milliseconds())
		}
		return
	}
	for i := 0; i < len(args); i += 2 {
		row := slices.IndexFunc(rows, func(r timingRow) bool { return strings.EqualFold(r.name, args[i]) })
		if row < 0 || i+1 == len(args) {
			a.err("ERR Unknown option or number of arguments for SENTINEL DEBUG '%s'", args[i])
			return
		}
		d, ok := parseMillis(args[i+1], 1)
		if !ok {
			a.err("ERR Invalid argument '%s' for SENTINEL DEBUG '%s'", args[i+1], args[i])
			return
		}
		*rows[row].field(&m.timing) = d
	}
	a.OK()
}
