package faults

import (
	"context"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

func powerOff() Fault {
	return Fault{
		Name: "power-off", Args: "NODE [torn]", Help: text("cut the power; risks unsynced data", "断电，未落盘的数据可能丢失"),
		Undo:  "power-on NODE",
		parse: parsePowerOff, Method: "PowerOff()", Needs: backend.CanPowerOff, NeedsOn: powerOffNeeds,
		SkipsDead: true, EndsNode: true, Chancy: true,
		Example: fault.Example{Setup: "kill node-1", Args: "node-1", Changes: "power"},
		Menu: fault.Menu{
			Key: "p", Label: text("power off", "断电"),
			Note: text("what wasn't synced is lost; nobody is told", "未落盘的数据丢失，对端收不到通知"), More: true,
			States: runningStates(), AllNodes: true,
			Question: text("What happens to the append-only file?", "AOF 文件会怎样？"),
			Choices: []fault.Choice{
				{Words: "", Meaning: text("it loses its end", "丢失末尾")},
				{Words: "torn", Meaning: text("its end turns into zeros", "末尾变成零字节")},
			},
		},
		Search: fault.Search{Weight: 4, HitsSentinels: true, Exclusive: true},
	}
}

func parsePowerOff(args []string) (Run, error) {
	if last := len(args) - 1; last > 0 && args[last] == "torn" {
		return onNodes("power-off", args[:last], (*Part).powerOffTorn)
	}
	return onNodes("power-off", args, (*Part).PowerOff)
}

func powerOffNeeds(b backend.Backend, args []string) backend.Capability {
	if fleet.SilencesMachines(b) && !slices.Contains(args, "torn") {
		return backend.CanFault // the rest depends on the node
	}
	return backend.CanPowerOff
}

// PowerOff cuts the power of a node's machine.
func (p *Part) PowerOff(ctx context.Context, n *fleet.Node) error {
	return p.audit.Record(ctx, audit.ChangeOf(n, "power-off", "power-on"), audit.FailsThroughAll, n.PowerOff(false))
}

// powerOffTorn is PowerOff on a file system that has recorded the length of the append-only file, but not its data.
// What was not synced reads as zeros, so the node refuses to start until check-aof has fixed the file.
func (p *Part) powerOffTorn(ctx context.Context, n *fleet.Node) error {
	f := audit.ChangeOf(n, "power-off", "power-on")
	f.Line += " torn"
	return p.audit.Record(ctx, f, audit.FailsThroughAll, n.PowerOff(true))
}

func powerOn() Fault {
	return Fault{
		Name: "power-on", Args: "NODE", Help: text("boot the machine", "开机"),
		onNode: (*Part).PowerOn, Method: "PowerOn(ctx)", Meets: faultlog.Faults, Harmless: true,
		Example: fault.Example{
			Setup: "power-off node-1", Args: "node-1", Changes: "power", Miss: "power-off node-2; power-on node-3",
			MissOn: "one-to-many:2",
		},
		Menu: fault.Menu{
			Key: "o", Label: text("power on", "通电"), Needs: backend.CanPowerOff, More: true, FollowsOther: true,
			States: endedStates(), AllNodes: true,
		},
	}
}

// PowerOn boots a node's machine.
func (p *Part) PowerOn(ctx context.Context, n *fleet.Node) error {
	f := audit.NamedRepair("power-on "+n.ID(), n.PID() == 0)
	return p.audit.Record(ctx, f, audit.FailsIfUnknown, n.PowerOn(ctx))
}

func checkAOF() Fault {
	return Fault{
		Name: "check-aof", Args: "NODE [--fix]", Help: text("short for redis-check-aof", "redis-check-aof 的简写"),
		parse: parseCheckAOF, Needs: backend.CanPowerOff, Harmless: true,
		Example: fault.Example{
			Topology: "single appendonly=yes appendfsync=no",
			Setup:    "redis-cli -p node-1 set foo 1; power-off node-1 torn", Args: "node-1 --fix", Changes: "files",
		},
		Menu: fault.Menu{
			Key: "f", Label: text("fix the AOF", "修复 AOF"),
			Note: text("redis-check-aof --fix", "redis-check-aof --fix"), More: true, FollowsOther: true,
			States: endedStates(), OneNode: true, SkipsSentinels: true,
		},
	}
}

func parseCheckAOF(args []string) (Run, error) {
	names := slices.DeleteFunc(slices.Clone(args), func(word string) bool { return word == "--fix" })
	if len(names) != 1 {
		return nil, say.Errorf("want a node, and --fix to cut off what is damaged", "需要一个节点；要截掉损坏的部分，再加上 --fix")
	}
	return func(ctx context.Context, p *Part) (string, error) {
		n, err := p.fleet.FindNode(ctx, names[0])
		if err != nil {
			return "", err
		}
		return n.CheckAOF(len(args) > 1)
	}, nil
}
