package commands

import (
	"context"
	"strings"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/faults"
	"redislab/lab/say"
)

// Spec is an entry in the table of commands. Those of faults come from their records in lab/internal/part/faults.
type Spec struct {
	fault.Spec
	parse commandParser
}

// All returns the table of commands, in the order of the help.
func All() (all []Spec) {
	for _, g := range helpSections() {
		all = append(all, g.commands...)
	}
	return all
}

// Lookup returns the entry for a line's first word, and the other words. The entry is zero if there is no such command.
func Lookup(line string) (spec Spec, args []string) {
	words := strings.Fields(strings.TrimSuffix(line, backgroundMark))
	if len(words) == 0 {
		return Spec{}, nil
	}
	spec = byName()[words[0]]
	if spec.Name == "" {
		return Spec{}, nil
	}
	if args = words[1:]; spec.IsRule && len(args) >= 2 { // its undo names the second end too
		spec.Undo = "heal NODE " + args[1]
	}
	return spec, args
}

// table is an index of All. It never changes once it is made.
var table struct {
	once   sync.Once
	byName map[string]Spec
}

func byName() map[string]Spec {
	table.once.Do(func() {
		table.byName = map[string]Spec{}
		for _, spec := range All() {
			table.byName[spec.Name] = spec
		}
	})
	return table.byName
}

// helpSection is a group of commands under a heading.
type helpSection struct {
	title    say.Text
	commands []Spec
}

func text(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }

func helpSections() []helpSection {
	network := text("Network: CLASS is client, replication, bus or sentinel",
		"网络：CLASS 是 client、replication、bus 或 sentinel")
	return []helpSection{
		{text("Processes and machines", "进程与机器"), lists.Map(faults.Processes(), specOf)},
		{text("Memory and disk", "内存与磁盘"), lists.Map(faults.Storage(), specOf)},
		{network, lists.Map(faults.Network(), specOf)},
		{text("More or fewer nodes", "增减节点"), resizeCommands()},
		{text("Load", "负载"), loadCommands()},
		{text("Cluster: what redis-cli --cluster does", "集群：相当于 redis-cli --cluster"), clusterCommands()},
		{text("Time and the lab", "时间与实验环境"), timeCommands()},
	}
}

// specOf returns the entry for a fault's record.
func specOf(f faults.Fault) Spec {
	return Spec{f.Spec, func(args []string) (commandFunc, error) {
		run, err := f.Parse(args)
		return func(ctx context.Context, p *Part) (string, error) { return run(ctx, p.faults) }, err
	}}
}

func resizeCommands() []Spec {
	return []Spec{
		{
			Name: "new-node", Args: "[NAME] [replica-of|sentinel-of MASTER]",
			Help:  text("start one more; a cluster's may be empty", "启动一个新节点；集群中可以是空节点"),
			parse: parseNewNode, Harmless: true,
			Example: fault.Example{Args: "replica-of node-1", Changes: "state"},
		},
		{
			Name: "remove-node", Args: "NODE", Help: text("remove it, unless data could be lost", "移除节点；可能丢失数据时会拒绝"),
			parse:   parseRemoveNode,
			Example: fault.Example{Topology: "one-to-many:1", Args: "node-2", Changes: "state"},
		},
	}
}

func loadCommands() []Spec {
	return []Spec{
		{
			Name: "load", Args: "KIND PER-SECOND [SIZE]",
			Help:  text("send writes, reads or messages", "持续发送 writes、reads 或 messages"),
			parse: parseLoad, Harmless: true,
			Example: fault.Example{Args: "messages 5", Changes: "loads"},
		},
		{
			Name: "write", Args: "NODE BYTES", Help: text("grow a master's replication stream", "向主节点的复制流写入数据"),
			parse: parseWrite, Harmless: true,
			Example: fault.Example{Args: "node-1 100", Changes: "keys"},
		},
		specOf(faults.DataSet()),
	}
}

// The lines before some of the examples below. The key foo is in slot 12182.
const (
	openFoo   = "redis-cli -c -p node-3 set foo 1; open-slot 12182 node-1"
	forgetAll = "redis-cli -p node-1 cluster reset hard; redis-cli -p node-2 cluster reset hard; " +
		"redis-cli -p node-3 cluster reset hard"
)

func clusterCommands() []Spec {
	return []Spec{
		{
			Name: "plan", Args: "REPLICAS [HOST ...]", Help: text("show how nodes would form a cluster", "显示组建集群的方案"),
			parse: parsePlan, ReadOnly: true,
			Example: fault.Example{Topology: "cluster:3,0", Args: "0"},
		},
		{
			Name: "create", Args: "[REPLICAS]", Help: text("form a cluster from empty nodes", "用空节点组建集群"),
			parse:   parseCreate,
			Example: fault.Example{Topology: "cluster:3,0", Setup: forgetAll, Args: "0", Changes: "cluster"},
		},
		{
			Name: "add-node", Args: "NODE", Help: text("join an empty node to the cluster", "把空节点加入集群"),
			parse: parseAddNode,
			Example: fault.Example{
				Topology: "cluster:3,1", Setup: "del-node node-6; wait 61s", Args: "node-6", Changes: "cluster",
			},
		},
		{
			Name: "del-node", Args: "NODE", Help: text("remove a node that has no slots", "移除没有槽的节点"),
			parse:   parseDelNode,
			Example: fault.Example{Topology: "cluster:3,1", Args: "node-6", Changes: "cluster"},
		},
		{
			Name: "reshard", Args: "SLOTS FROM TO [atomic] [over DURATION]",
			Help:    text("move slots, slowly if you like", "迁移槽，可以放慢速度"),
			parse:   parseReshard,
			Example: fault.Example{Topology: "cluster:3,0", Args: "2 node-1 node-2", Changes: "cluster"},
			Search:  fault.Search{Weight: 3, OneOff: true},
		},
		{
			Name: "open-slot", Args: "SLOT NODE", Help: text("start moving one slot", "开始迁移一个槽"),
			parse:   withSlot(beginSlotMove),
			Example: fault.Example{Topology: "cluster:3,0", Args: "12182 node-1", Changes: "cluster"},
		},
		{
			Name: "move-keys", Args: "SLOT COUNT", Help: text("move some keys of an open slot", "迁移该槽的部分键"),
			parse:   withSlot(moveKeys),
			Example: fault.Example{Topology: "cluster:3,0", Setup: openFoo, Args: "12182 1", Changes: "keys"},
		},
		{
			Name: "close-slot", Args: "SLOT NODE", Help: text("finish or undo the move", "完成或撤销迁移"),
			parse:   withSlot(closeSlot),
			Example: fault.Example{Topology: "cluster:3,0", Setup: openFoo, Args: "12182 node-1", Changes: "cluster"},
		},
		{
			Name: "fix-slots", Help: text("finish interrupted moves", "完成被中断的迁移"),
			parse: withoutArgs(fixSlots), Harmless: true,
			Example: fault.Example{Topology: "cluster:3,0", Setup: openFoo, Changes: "cluster"},
		},
	}
}

func timeCommands() []Spec {
	return []Spec{
		{
			Name: "speed", Args: "[FACTOR]", Help: text("show or set the clock's speed", "查看或设置时钟速度"),
			parse: parseSpeed, NeedsOn: speedNeeds, ReadOnly: true,
			Example: fault.Example{Args: "1"},
		},
		specOf(faults.Advance()),
		{
			Name: "wait", Args: "DURATION", Help: text("let time pass", "等待一段时间"),
			parse: parseWait, ReadOnly: true,
			Example: fault.Example{Args: "1s"},
		},
		{
			Name: "wait-failover", Args: "[TIMEOUT]", Help: text("wait for a new master", "等待新的主节点"),
			parse: withTimeout(waitFailover), ReadOnly: true,
			Example: fault.Example{
				Topology: "sentinel:1,1 down-after-milliseconds=2000", Setup: "kill node-1", Changes: "role",
			},
		},
		{
			Name: "wait-recovered", Args: "[TIMEOUT]", Help: text("wait until Redis serves again", "等待 Redis 恢复服务"),
			parse: withTimeout(waitRecovered), ReadOnly: true,
		},
		{
			Name: "wait-ready", Args: "[TIMEOUT]", Help: text("wait until all nodes are in sync", "等待所有节点就绪"),
			parse: withTimeout(waitReady), ReadOnly: true,
		},
		{
			Name: "settle", Args: "[TIMEOUT]", Help: text("repair everything, then wait", "修复所有故障并等待就绪"),
			parse: withTimeout(settle), Harmless: true,
			Example: fault.Example{Setup: "kill node-1", Changes: "state"},
		},
		{
			Name: "find", Args: "NODE | master-of KEY",
			Help:  text("name the master, or a key's master", "查找主节点，或某个键的主节点"),
			parse: parseFind, ReadOnly: true,
			Example: fault.Example{Args: "master"},
		},
		{
			Name: "reset", Help: text("start over, without data or faults", "清除数据和故障，重新开始"),
			parse: withoutArgs(reset), Harmless: true,
			Example: fault.Example{Setup: "redis-cli -p node-1 set foo 1", Changes: "keys"},
		},
		{
			Name: "help", Help: text("show this list", "显示本列表"),
			parse: withoutArgs(help), ReadOnly: true,
		},
	}
}
