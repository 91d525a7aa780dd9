package i18n

import (
	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/node/why"
)

// FaultTexts are the texts for a kind of network fault.
type FaultTexts struct {
	Name       say.Text
	Note       say.Text // shown in the faults menu
	SizePrompt say.Text // asks for the fault's size; empty for a kind that has none
}

// FaultKindTexts holds the texts for each of netfault's kinds, from the table of commands.
var FaultKindTexts = func() map[netfault.Kind]FaultTexts {
	texts := map[netfault.Kind]FaultTexts{}
	for _, kind := range netfault.Kinds() {
		c, _ := lab.LookupCommand(string(kind))
		texts[kind] = FaultTexts{c.Menu.Label, c.Menu.Note, c.Menu.Question}
	}
	return texts
}()

// CapabilityTexts completes "needs …" for each capability: "needs to freeze a node".
var CapabilityTexts = map[lab.Capability]say.Text{
	lab.CanFault:      text("to cut links", "切断链路"),
	lab.CanOneWay:     text("to cut one direction", "单向切断"),
	lab.CanDelay:      text("to delay and drop packets", "延迟和丢包"),
	lab.CanPause:      text("to freeze a node", "暂停节点"),
	lab.CanClock:      text("to stop the clock", "控制时钟"),
	lab.CanEvents:     text("nodes that report events", "节点报告事件"),
	lab.CanSim:        text("simulated time", "模拟时间"),
	lab.CanRealRedis:  text("real redis-server", "真实的 redis-server"),
	lab.CanCluster:    text("cluster mode", "集群模式"),
	lab.CanRecord:     text("to record the nodes' messages", "记录节点间的消息"),
	lab.CanAnswer:     text("nodes that can fake replies", "让节点给出错误的响应"),
	lab.CanShareFiles: text("nodes that share a folder", "节点共用文件夹"),
	lab.CanShell:      text("a shell", "shell"),
	lab.CanHosts:      text("loopback addresses besides 127.0.0.1, as on Linux", "127.0.0.1 以外的回环地址（Linux 上有）"),
	lab.CanChangeIP:   text("nodes that can change their IP", "节点更换 IP"),
	lab.CanResolve:    text("host names in the lab", "实验环境中的域名"),
	lab.CanDataSet:    text("nodes that stand for large data sets", "节点代表大数据集"),
	lab.CanPowerOff:   text("to cut a node's power", "让节点断电"),
}

// TrafficClassNames names each class of traffic.
var TrafficClassNames = map[lab.Class]say.Text{
	lab.ClientLink:      text("client", "客户端"),
	lab.ReplicationLink: text("replication", "复制"),
	lab.SentinelLink:    text("sentinel", "哨兵"),
	lab.BusLink:         text("bus", "集群总线"),
}

// NodeStateNames names each state of a node.
var NodeStateNames = map[lab.NodeState]say.Text{
	lab.StateUp:      text("up", "正常"),
	lab.StateKilled:  text("killed", "已杀死"),
	lab.StateStopped: text("stopped", "已停止"),
	lab.StatePaused:  text("paused", "已暂停"),
}

// FailoverRuleNames names each rule that prevents a failover.
var FailoverRuleNames = map[string]say.Text{
	why.RuleTilt:       text("TILT", "TILT 模式"),
	why.RuleInProgress: text("under way", "正在进行"),
	why.RuleElection:   text("election", "选举中"),
	why.RuleNotDown:    text("no suspicion", "尚未怀疑"),
	why.RuleNoQuorum:   text("quorum too high", "quorum 过高"),
	why.RuleNotAgreed:  text("too few agree", "同意的太少"),
	why.RuleCooldown:   text("cooldown", "冷却中"),
	why.RuleNoMajority: text("no majority", "不足多数"),
	why.RuleNoReplica:  text("no replica", "缺少从节点"),
	why.RuleOldData:    text("data too old", "数据太旧"),
}
