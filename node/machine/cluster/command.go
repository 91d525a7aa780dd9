package cluster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// subcommand is a row in the table of CLUSTER's sub-commands.
type subcommand struct {
	name    string
	minArgs int // number of arguments after its name
	maxArgs int // -1 for any number
	run     func(a *replyBuilder, args []string)
}

// listSubcommands lists all sub-commands of the machine's version except HELP, which the node answers itself.
func (m *Machine) listSubcommands() []subcommand {
	maxArgs := 1
	if m.version.Offers(valkey9RepliesSince) {
		maxArgs = -1
	}
	rows := []subcommand{
		{"addslots", 1, -1, m.slots.cmdAddSlots},
		{"addslotsrange", 2, -1, m.slots.cmdAddSlotsRange},
		{"bumpepoch", 0, 0, m.cmdBumpEpoch},
		{"count-failure-reports", 1, 1, m.failures.cmdCountFailureReports},
		{"countkeysinslot", 1, 1, m.report.cmdCountKeysInSlot},
		{"delslots", 1, -1, m.slots.cmdDelSlots},
		{"delslotsrange", 2, -1, m.slots.cmdDelSlotsRange},
		{"failover", 0, maxArgs, m.cmdFailover},
		{"flushslots", 0, 0, m.slots.cmdFlushSlots},
		{"forget", 1, 1, m.cmdForget},
		{"getkeysinslot", 2, 2, m.report.cmdGetKeysInSlot},
		{"info", 0, 0, m.cmdInfo},
		{"keyslot", 1, 1, m.report.cmdKeySlot},
		{"links", 0, 0, m.links.cmdLinks},
		{"meet", 2, 3, m.members.cmdMeet},
		{"myid", 0, 0, m.report.cmdMyID},
		{"nodes", 0, 0, m.report.cmdNodes},
		{"replicas", 1, 1, m.report.cmdReplicas},
		{"replicate", 1, maxArgs, m.cmdReplicate},
		{"reset", 0, 1, m.cmdReset},
		{"saveconfig", 0, 0, m.cmdSaveConfig},
		{"set-config-epoch", 1, 1, m.cmdSetConfigEpoch},
		{"setslot", 2, -1, m.cmdSetSlot},
		{"shards", 0, 0, m.report.cmdShards},
		{"slaves", 1, 1, m.report.cmdReplicas},
		{"slots", 0, 0, m.report.cmdSlots},
	}
	if m.version.Offers(shardIDsSince) {
		rows = append(rows, subcommand{"myshardid", 0, 0, m.report.cmdMyShardID})
	}
	if m.version.Offers(slotStatsSince) {
		rows = append(rows, subcommand{"slot-stats", 2, -1, m.slots.cmdSlotStats})
	}
	return rows
}

// replyBuilder builds the reply to a command.
type replyBuilder struct {
	resp.Writer
	clientConnInfo
	name       string // of the sub-command, as the client wrote it
	fromMaster bool
	client     string
}

func (a *replyBuilder) err(format string, args ...any) {
	a.Error("ERR " + fmt.Sprintf(format, args...))
}

const (
	errNotInteger     = "value is not an integer or out of range"
	errSyntax         = "syntax error"
	unknownNodeFormat = "Unknown node %s"
)

// handleCommand answers a CLUSTER command.
func (m *Machine) handleCommand(in Command) {
	a := &replyBuilder{Writer: resp.Writer{Proto: in.Proto}, clientConnInfo: clientConnInfo{in.Plain, in.IPv6}, fromMaster: in.FromMaster, client: in.Client}
	m.dispatch(a, in.Args)
	m.emit(Answer{ID: in.ID, Reply: a.Buf})
}

func (m *Machine) dispatch(a *replyBuilder, args []string) {
	if len(args) == 0 {
		a.err("wrong number of arguments for 'cluster' command")
		return
	}
	name, rest := strings.ToLower(args[0]), args[1:]
	rows := m.subcommands
	a.name = args[0]
	i := slices.IndexFunc(rows, func(r subcommand) bool { return r.name == name })
	switch {
	case i < 0:
		a.err("unknown subcommand '%.128s'. Try CLUSTER HELP.", args[0])
	case len(rest) < rows[i].minArgs, len(rest) > rows[i].maxArgs && rows[i].minArgs == rows[i].maxArgs:
		a.wrongArity(name)
	case len(rest) > rows[i].maxArgs && rows[i].maxArgs >= 0:
		a.wrongSyntax()
	default:
		rows[i].run(a, rest)
	}
}

func (a *replyBuilder) wrongSyntax() {
	a.err("unknown subcommand or wrong number of arguments for '%.128s'. Try CLUSTER HELP.", a.name)
}

func (a *replyBuilder) wrongArity(name string) {
	a.err("wrong number of arguments for 'cluster|%s' command", name)
}

// parseInt parses an argument that must be a whole number. If it isn't one, number replies with an error.
func (a *replyBuilder) parseInt(s string) (int64, bool) {
	n, ok := parseStrictInt(s)
	if !ok {
		a.err(errNotInteger)
	}
	return n, ok
}

func parseStrictInt(s string) (int64, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && s == strconv.FormatInt(n, 10)
}

// parseSlot parses the number of a slot. If there is no such slot, it replies with an error.
func (a *replyBuilder) parseSlot(s string) (int, bool) {
	n, ok := parseStrictInt(s)
	if !ok || n < 0 || n >= slot.Count {
		a.err("Invalid or out of range slot")
		return 0, false
	}
	return int(n), true
}

// lookupNode returns the node with an ID. If there is none, it replies with an error and returns nil.
func (c *core) lookupNode(a *replyBuilder, id string) *node {
	n := c.byID[id]
	if n == nil {
		a.err(unknownNodeFormat, id)
	}
	return n
}

func (rep *reporter) cmdMyID(a *replyBuilder, _ []string) { a.BulkString(rep.me.id) }

func (rep *reporter) cmdKeySlot(a *replyBuilder, args []string) {
	a.Int(int64(slot.Of([]byte(args[0]))))
}

func (m *Machine) cmdSaveConfig(a *replyBuilder, _ []string) {
	m.scheduleSave(true)
	a.OK()
}

func (m *Machine) cmdBumpEpoch(a *replyBuilder, _ []string) {
	word := "STILL"
	if m.bumpEpoch() {
		word = "BUMPED"
	}
	a.Simple(word + " " + strconv.FormatUint(m.me.configEpoch, 10))
}

func (m *Machine) cmdSetConfigEpoch(a *replyBuilder, args []string) {
	epoch, ok := a.parseInt(args[0])
	switch {
	case !ok:
	case epoch < 0:
		a.err("Invalid config epoch specified: %d", epoch)
	case len(m.nodes) > 1:
		a.err("The user can assign a config epoch only when the node does not know any other node.")
	case m.me.configEpoch != 0:
		a.err("Node config epoch is already non-zero")
	default:
		m.setEpoch(uint64(epoch), "set")
		m.logRoutine("configEpoch set to %d via CLUSTER SET-CONFIG-EPOCH", epoch)
		m.currentEpoch = max(m.currentEpoch, uint64(epoch))
		m.pending.updateHealth = true
		a.OK()
	}
}

func (d *failureDetector) cmdCountFailureReports(a *replyBuilder, args []string) {
	if n := d.lookupNode(a, args[0]); n != nil {
		a.Int(int64(d.countFailureReports(n)))
	}
}

func (rep *reporter) cmdCountKeysInSlot(a *replyBuilder, args []string) {
	s, ok := a.parseInt(args[0])
	switch {
	case !ok:
	case s < 0 || s >= slot.Count:
		a.err("Invalid slot")
	default:
		a.Int(int64(rep.data.KeysInSlot(int(s))))
	}
}

func (rep *reporter) cmdGetKeysInSlot(a *replyBuilder, args []string) {
	s, ok := a.parseInt(args[0])
	if !ok {
		return
	}
	limit, ok := a.parseInt(args[1])
	if !ok {
		return
	}
	if s < 0 || s >= slot.Count || limit < 0 {
		a.err("Invalid slot or number of keys")
		return
	}
	keys := rep.data.Keys(int(s), int(min(limit, 1<<31-1)))
	a.StringArray(keys)
}

func (rep *reporter) cmdMyShardID(a *replyBuilder, _ []string) { a.BulkString(rep.me.shardID) }
