package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// PracticeCure returns the advice for somebody who follows a tutorial, and its risk. A match's own advice is more
// specific than its kind.
func (f Finding) PracticeCure() (say.Text, runbook.Risk) {
	switch kind := f.Repair.Problem; {
	case f.advice == nil || kind == kinds.ReplicaAuth:
		return cmp.Or(practiceCures[kind], f.Fix), cmp.Or(practiceRisks[kind], f.Risk)
	case *f.advice == emptiedAdvice:
		return practiceCures[kinds.Emptied], runbook.NoRisk
	case *f.advice == linkRefusedAdvice:
		return linkRefusedCure, runbook.StartsMaster
	}
	return f.Fix, f.Risk
}

var linkRefusedCure = say.Text{
	En: "If another node has taken over, point this replica at it with `REPLICAOF`. Otherwise, start its master.",
	Zh: "如果已有其他节点接替，请用 `REPLICAOF` 让这个从节点复制它。否则请启动原来的主节点。",
}

// practiceRisks has the practiceCures that can erase keys.
var practiceRisks = map[kinds.Kind]runbook.Risk{
	kinds.MasterDown:      runbook.StartsMaster,
	kinds.ReplicaAuth:     runbook.SyncsReplica,
	kinds.NoMaster:        runbook.SyncsReplica,
	kinds.NodeDown:        runbook.SyncsReplica,
	kinds.FailedNode:      runbook.SyncsReplica,
	kinds.TwoMasters:      runbook.ResetsNode,
	kinds.ClientProtected: runbook.ResetsNode,
	kinds.Stranger:        runbook.ResetsNode,
	kinds.UnassignedSlots: runbook.ResetsNode,
	kinds.FewMasters:      runbook.MovesSlots,
}

// practiceCures are shorter than the usual advice and its procedure. They go by kind.
var practiceCures = map[kinds.Kind]say.Text{
	kinds.ReplicaAuth: {
		En: "Put `masterauth` with the master's password in the replica's file, and restart it. " +
			"If the master has no password, remove that line.",
		Zh: "请在从节点的配置里写上 `masterauth` 和主节点的密码，然后重启。如果主节点没有密码，请删掉这一行。",
	},
	kinds.Emptied: {
		En: "Either REPLICAOF went to the master instead of the replica, or the master restarted without its data. " +
			"A replica drops its own keys.",
		Zh: "要么 REPLICAOF 发给了主节点而不是从节点，要么主节点重启后没有数据。从节点会丢弃自己原有的键。",
	},
	kinds.NoMaster: {
		En: "Send `REPLICAOF` with the real master's port, or `REPLICAOF NO ONE` to the node that should be the master. " +
			"Correct any `replicaof` line too.",
		Zh: "用 `REPLICAOF` 指向真正的主节点端口，或向应当做主节点的节点发送 `REPLICAOF NO ONE`。文件里如有 `replicaof` 行，也要改正。",
	},
	kinds.CantListen: {
		En: "Give each node its own `port`. Each address in `bind` must be this machine's.",
		Zh: "请给每个节点设置不同的 `port`。`bind` 里的地址必须属于本机。",
	},
	kinds.TwoMasters: {
		En: "Sentinels end this within about 20 s. Without them, choose the master to keep, " +
			"and send the other `REPLICAOF` with its address. That erases the other's own writes.",
		Zh: "哨兵会在约 20 秒内纠正。没有哨兵时，请选定要保留的主节点，向另一个发送 `REPLICAOF` 和它的地址。另一个节点独有的写入会被清除。",
	},
	kinds.MasterDown: {
		En: "Start it again, or let a replica that has its data take over.",
		Zh: "请重新启动它，或让有它数据的从节点接替。",
	},
	kinds.NodeDown: {En: "Start it again with the same file.", Zh: "请用原来的配置重新启动它。"},
	kinds.FailedNode: {
		En: "Start it again with the same files, or have every other node drop it with `CLUSTER FORGET`.",
		Zh: "请用原来的文件重新启动它，或在其他每个节点上用 `CLUSTER FORGET` 移除它。",
	},
	kinds.CopiedID: {
		En: "Stop the sentinels, delete the `sentinel myid` line from each copied file, and start them again.",
		Zh: "请停止哨兵，删掉每份复制来的配置里的 `sentinel myid` 行，再重新启动。",
	},
	kinds.NoQuorum: {
		En: "Start more sentinels for the same name and address, or lower the last number of `sentinel monitor`.",
		Zh: "请再启动几个监控同一名称和地址的哨兵，或调低 `sentinel monitor` 的最后一个数字。",
	},
	kinds.ClientProtected: {
		En: "It takes only clients from 127.0.0.1. Put `protected-mode no` in every node's file and restart them, " +
			"if your network is private.",
		Zh: "它只接受来自 127.0.0.1 的客户端。如果是私有网络，请在每个节点的配置里写上 `protected-mode no` 并重启。",
	},
	kinds.SentinelsDisagree: {
		En: "Give all sentinels the same address in `sentinel monitor`, and restart them. Another master needs another name.",
		Zh: "请在所有哨兵的 `sentinel monitor` 里写同一个地址，然后重启。另一个主节点要用另一个名称。",
	},
	kinds.Stranger: {
		En: "`CLUSTER FORGET` must go to every other node within a minute, and the forgotten node needs `CLUSTER RESET`. " +
			"To join again, use `CLUSTER MEET`.",
		Zh: "`CLUSTER FORGET` 必须在一分钟内发给其他每个节点，被移除的节点还要执行 `CLUSTER RESET`。重新加入请用 `CLUSTER MEET`。",
	},
	kinds.NoReplica: {
		En: "That master needs a replica that is in sync: under sentinels with `replicaof` and a `replica-priority` above " +
			"0, or in a cluster with `CLUSTER REPLICATE`.",
		Zh: "该主节点需要一个已同步的从节点：哨兵模式下用 `replicaof`，且 `replica-priority` 要大于 0；集群里用 `CLUSTER REPLICATE`。",
	},
	kinds.FewMasters: {
		En: "A cluster needs three masters with slots. Give slots to a third with `redis-cli --cluster reshard`.",
		Zh: "集群需要三个有槽的主节点。请用 `redis-cli --cluster reshard` 把一些槽分给第三个主节点。",
	},
	kinds.Handshake: {
		En: "Check the address that `CLUSTER MEET` got: a node must run there, with `cluster-enabled yes`.",
		Zh: "请检查 `CLUSTER MEET` 用的地址：那里必须有节点在运行，并配置了 `cluster-enabled yes`。",
	},
	kinds.UnassignedSlots: {
		En: "Give those slots to masters with `CLUSTER ADDSLOTS`. It assigns none of its slots if one of them is taken.",
		Zh: "请用 `CLUSTER ADDSLOTS` 把这些槽分配给主节点。只要其中有一个槽已被占用，整条命令就不会生效。",
	},
	kinds.UnprotectedMaster: {
		En: "Join another node, and send it `CLUSTER REPLICATE` with that master's ID. " +
			"A new cluster takes `--cluster-replicas 1`.",
		Zh: "请再加入一个节点，向它发送 `CLUSTER REPLICATE` 和该主节点的 ID。新建集群时可以加上 `--cluster-replicas 1`。",
	},
}

// AdviceOn returns the usual advice on a kind of finding for somebody who follows a tutorial, with its warning.
func AdviceOn(kind kinds.Kind) say.Text {
	i := slices.IndexFunc(rules, func(r rule) bool { return r.kind == kind })
	if i < 0 {
		return say.Text{}
	}
	usual := Finding{Fix: rules[i].advice.text, Risk: rules[i].advice.risk, Repair: Repair{Problem: kind}}
	cure, risk := usual.PracticeCure()
	return sentence.Join(cure, risk.Warning())
}
