package i18n

import (
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/node/why"
)

// FaultWords are the texts for a kind of fault on links.
type FaultWords struct {
	Name string // "delay"
	Note string // in the faults menu
	Size string // asks for the fault's size; "" for a kind without one
}

// faultKinds returns the texts for each of netfault's kinds.
func faultKinds(l Lang) map[netfault.Kind]FaultWords {
	return choose(l, map[netfault.Kind][2]FaultWords{
		netfault.Cut: {
			{Name: "cut", Note: "a link; its connections stay open"},
			{Name: "切断", Note: "双向；连接不关闭"},
		},
		netfault.Delay: {
			{Name: "delay", Note: "every byte arrives later", Size: "How long is the delay?"},
			{Name: "延迟", Note: "每个字节都晚到", Size: "延迟多久？"},
		},
		netfault.Drop: {
			{Name: "drop", Note: "packets; TCP resends them", Size: "What share of packets is lost?"},
			{Name: "丢包", Note: "TCP 需要重传", Size: "丢包率是多少？"},
		},
	})
}

// needs returns how each capability appears in a sentence: "needs to freeze a node".
func needs(l Lang) map[lab.Capability]string {
	return choose(l, map[lab.Capability][2]string{
		lab.CanFault:      {"to cut links", "切断链路"},
		lab.CanOneWay:     {"to cut one direction", "单向切断"},
		lab.CanDelay:      {"to delay and drop packets", "延迟和丢包"},
		lab.CanPause:      {"to freeze a node", "暂停节点"},
		lab.CanClock:      {"to stop the clock", "控制时钟"},
		lab.CanEvents:     {"nodes that report events", "节点报告事件"},
		lab.CanSim:        {"simulated time", "模拟时间"},
		lab.CanRealRedis:  {"real redis-server", "真实的 redis-server"},
		lab.CanCluster:    {"cluster mode", "集群模式"},
		lab.CanRecord:     {"to record the nodes' messages", "记录节点间的消息"},
		lab.CanAnswer:     {"nodes that can fake replies", "让节点给出错误的响应"},
		lab.CanShareFiles: {"nodes that share a folder", "节点共用文件夹"},
		lab.CanShell:      {"a shell", "shell"},
		lab.CanHosts:      {"loopback addresses besides 127.0.0.1, as on Linux", "127.0.0.1 以外的回环地址（Linux 上有）"},
	})
}

func classes(l Lang) map[lab.Class]string {
	return choose(l, map[lab.Class][2]string{
		lab.ClientLink:      {"client", "客户端"},
		lab.ReplicationLink: {"replication", "复制"},
		lab.SentinelLink:    {"sentinel", "哨兵"},
		lab.BusLink:         {"bus", "集群总线"},
	})
}

func nodeStates(l Lang) map[lab.NodeState]string {
	return choose(l, map[lab.NodeState][2]string{
		lab.StateUp:      {"up", "正常"},
		lab.StateKilled:  {"killed", "已杀死"},
		lab.StateStopped: {"stopped", "已停止"},
		lab.StatePaused:  {"paused", "已暂停"},
	})
}

// rules returns the name of each rule that prevents a failover.
func rules(l Lang) map[string]string {
	return choose(l, map[string][2]string{
		why.RuleTilt:       {"TILT", "TILT 模式"},
		why.RuleInProgress: {"under way", "正在进行"},
		why.RuleElection:   {"election", "选举中"},
		why.RuleNotDown:    {"no suspicion", "尚未怀疑"},
		why.RuleNoQuorum:   {"quorum too high", "quorum 过高"},
		why.RuleNotAgreed:  {"too few agree", "同意的太少"},
		why.RuleCooldown:   {"cooldown", "冷却中"},
		why.RuleNoMajority: {"no majority", "不足多数"},
		why.RuleNoReplica:  {"no replica", "缺少从节点"},
		why.RuleOldData:    {"data too old", "数据太旧"},
	})
}

// choose selects one language from a table with both. English is the first.
func choose[K comparable, V any](l Lang, table map[K][2]V) map[K]V {
	out := make(map[K]V, len(table))
	for k, both := range table {
		out[k] = both[0]
		if l == kit.Zh {
			out[k] = both[1]
		}
	}
	return out
}

// reasons returns the texts that explain why there is no failover. The English ones come from the sentinels and the lab.
func reasons(l Lang) why.Words {
	if l == kit.Zh {
		return why.Chinese()
	}
	return why.English()
}
