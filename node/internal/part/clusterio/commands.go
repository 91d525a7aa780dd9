package clusterio

import (
	"fmt"

	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/machine/cluster"
)

func (sh *Shell) Handlers() map[string]command.Handler {
	all := map[string]command.Handler{"clusterscan": sh.cmdClusterScan}
	for _, name := range command.ClusterSubcommands() {
		all[name] = sh.cmdCluster
	}
	for _, name := range []string{"migrateslots", "getslotmigrations", "cancelslotmigrations", "syncslots"} {
		all["cluster|"+name] = sh.cmdSlotSync
	}
	all["cluster|help"] = command.ReplyHelp
	all["cluster|flushslot"] = sh.cmdClusterFlushSlot
	for name, handler := range all {
		all[name] = func(ctx *command.Ctx) {
			if !sh.ClusterOpen {
				ctx.Error(command.ErrNoCluster)
				return
			}
			handler(ctx)
		}
	}
	return all
}

// cmdCluster lets the machine reply to the command.
func (sh *Shell) cmdCluster(ctx *command.Ctx) {
	c := ctx.Client.(*clients.Client)
	in := cluster.Command{Proto: ctx.Proto, Plain: c.IsPlaintext(), IPv6: c.IsIPv6(), FromMaster: c.HasFlag(clients.FlagMaster), Args: core.ArgStrings(ctx, 1)}
	switch ctx.Spec.Name {
	case "failover", "meet", "forget", "replicate", "reset":
		in.Client = c.LogLine()
	case "countkeysinslot", "getkeysinslot":
		sh.selectedDB = ctx.DB
		defer func() { sh.selectedDB = nil }()
	case "setslot":
		if text := sh.sync.machine.SetSlotRefusal(); text != "" && !sh.Replication.IsReplica() {
			ctx.Error(text)
			return
		}
		if sh.holdSetSlot(ctx, in) {
			return
		}
	}
	ctx.Raw(sh.runClusterCommand(in))
}

// runClusterCommand returns the machine's reply, or nil if the node has ended.
func (sh *Shell) runClusterCommand(in cluster.Command) []byte {
	sh.lastCommandID++
	in.ID = sh.lastCommandID
	sh.clusterStep(in)
	answer := sh.repliesByCommandID[in.ID]
	delete(sh.repliesByCommandID, in.ID)
	return answer
}

// DebugDropPackets makes the node ignore one type of packet on the bus.
func (sh *Shell) DebugDropPackets(ctx *command.Ctx) {
	kind, ok := core.IntArg(ctx, 2)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if sh.ClusterOpen {
		sh.dropPacketType = int(kind)
	}
	ctx.OK()
}

// DebugClusterLink closes connections of the bus: DEBUG CLUSTERLINK KILL to|from|all node.
func (sh *Shell) DebugClusterLink(ctx *command.Ctx) {
	direction := ctx.Argv[3]
	all := core.ArgEqualsFold(direction, "all")
	switch {
	case !core.ArgEqualsFold(ctx.Argv[2], "kill"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	case !sh.ClusterOpen:
		ctx.Error(command.ErrDebugNoCluster)
	case !sh.machine.KillLinks(ctx.Arg(4), all || core.ArgEqualsFold(direction, "to"), all || core.ArgEqualsFold(direction, "from")):
		ctx.Error(fmt.Sprintf(command.ErrUnknownNodeF, ctx.Arg(4)))
	case !all && !core.ArgEqualsFold(direction, "to") && !core.ArgEqualsFold(direction, "from"):
		ctx.Error(fmt.Sprintf(command.ErrUnknownDirectionF, direction))
	default:
		sh.runClusterOutputs()
		ctx.OK()
	}
}

// BusConnectionCount returns the number of bus connections for INFO: one to each other node, and one back from it.
func (sh *Shell) BusConnectionCount() int {
	if sh.machine == nil {
		return 0
	}
	return 2 * (sh.machine.Known() - 1)
}

// QueuedBusBytes returns how many bytes wait to be sent on the bus.
func (sh *Shell) QueuedBusBytes() int64 {
	if sh.machine == nil {
		return 0
	}
	return int64(sh.links.TotalQueuedBytes())
}

func (sh *Shell) cmdClusterScan(ctx *command.Ctx) {
	data.ClusterScan(ctx, sh.RunID[:6], sh.machine.RangeEnd)
}
