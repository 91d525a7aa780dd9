package node

import (
	"fmt"
	"strings"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/data"
)

func (n *Node) clusterHandlers() map[string]command.Handler {
	all := map[string]command.Handler{"clusterscan": n.cmdClusterScan}
	for _, name := range command.ClusterSubcommands() {
		all[name] = n.cmdCluster
	}
	for _, name := range []string{"migrateslots", "getslotmigrations", "cancelslotmigrations", "syncslots"} {
		all["cluster|"+name] = n.cmdSlotSync
	}
	all["cluster|help"] = n.cmdClusterHelp
	all["cluster|flushslot"] = n.cmdClusterFlushSlot
	return all
}

// cmdCluster lets the machine reply to the command.
func (n *Node) cmdCluster(ctx *command.Ctx) {
	if n.cluster == nil {
		ctx.Error(command.ErrNoCluster)
		return
	}
	c := ctx.Client.(*client)
	in := cluster.Command{Proto: ctx.Proto, Plain: c.isPlaintext(), IPv6: c.isIPv6(), FromMaster: c.hasFlag(flagMaster), Args: argStrings(ctx, 1)}
	switch ctx.Spec.Name {
	case "failover", "meet", "forget", "replicate", "reset":
		in.Client = c.logLine()
	case "countkeysinslot", "getkeysinslot":
		n.cluster.selectedDB = ctx.DB
		defer func() { n.cluster.selectedDB = nil }()
	case "setslot":
		if text := n.cluster.sync.machine.SetSlotRefusal(); text != "" && !n.isReplica() {
			ctx.Error(text)
			return
		}
		if n.holdSetSlot(ctx, in) {
			return
		}
	}
	ctx.Raw(n.runClusterCommand(in))
}

// runClusterCommand returns the machine's reply, or nil if the node has ended.
func (n *Node) runClusterCommand(in cluster.Command) []byte {
	c := n.cluster
	c.lastCommandID++
	in.ID = c.lastCommandID
	n.clusterStep(in)
	answer := c.repliesByCommandID[in.ID]
	delete(c.repliesByCommandID, in.ID)
	return answer
}

// isIPv6 reports whether the client is connected by IPv6.
func (c *client) isIPv6() bool { return strings.HasPrefix(c.addr, "[") }

func (n *Node) cmdClusterHelp(ctx *command.Ctx) {
	if n.cluster == nil {
		ctx.Error(command.ErrNoCluster)
		return
	}
	command.ReplyHelp(ctx)
}

// debugDropPackets makes the node ignore one type of packet on the bus.
func (n *Node) debugDropPackets(ctx *command.Ctx) {
	kind, ok := intArg(ctx, 2)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if n.cluster != nil {
		n.cluster.dropPacketType = int(kind)
	}
	ctx.OK()
}

// debugClusterLink closes connections of the bus: DEBUG CLUSTERLINK KILL to|from|all node.
func (n *Node) debugClusterLink(ctx *command.Ctx) {
	direction := ctx.Argv[3]
	all := argEqualsFold(direction, "all")
	switch {
	case !argEqualsFold(ctx.Argv[2], "kill"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	case n.cluster == nil:
		ctx.Error(command.ErrDebugNoCluster)
	case !n.cluster.machine.KillLinks(ctx.Arg(4), all || argEqualsFold(direction, "to"), all || argEqualsFold(direction, "from")):
		ctx.Error(fmt.Sprintf(command.ErrUnknownNodeF, ctx.Arg(4)))
	case !all && !argEqualsFold(direction, "to") && !argEqualsFold(direction, "from"):
		ctx.Error(fmt.Sprintf(command.ErrUnknownDirectionF, direction))
	default:
		n.runClusterOutputs()
		ctx.OK()
	}
}

// busConnectionCount returns the number of bus connections for INFO: one to each other node, and one back from it.
func (c *clusterShell) busConnectionCount() int {
	if c == nil {
		return 0
	}
	return 2 * (c.machine.Known() - 1)
}

// queuedBusBytes returns how many bytes wait to be sent on the bus.
func (c *clusterShell) queuedBusBytes() int64 {
	if c == nil {
		return 0
	}
	return int64(c.links.TotalQueuedBytes())
}

func (n *Node) cmdClusterScan(ctx *command.Ctx) {
	if n.cluster == nil {
		ctx.Error(command.ErrNoCluster)
		return
	}
	data.ClusterScan(ctx, n.runID[:6], n.cluster.machine.RangeEnd)
}
