package i18n

import (
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/why"
)

// CapabilityTexts completes "needs …" for each capability: "needs to freeze a node".
var CapabilityTexts = map[backend.Capability]say.Text{
	backend.CanFault:      text("to cut links", "切断链路"),
	backend.CanOneWay:     text("to cut one direction", "单向切断"),
	backend.CanDelay:      text("to delay and drop packets", "延迟和丢包"),
	backend.CanPause:      text("to freeze a node", "暂停节点"),
	backend.CanClock:      text("to stop the clock", "控制时钟"),
	backend.CanEvents:     text("nodes that report events", "节点报告事件"),
	backend.CanSim:        text("simulated time", "模拟时间"),
	backend.CanRealRedis:  text("real redis-server", "真实的 redis-server"),
	backend.CanCluster:    text("cluster mode", "集群模式"),
	backend.CanRecord:     text("to record the nodes' messages", "记录节点间的消息"),
	backend.CanAnswer:     text("nodes that can fake replies", "让节点给出错误的响应"),
	backend.CanShareFiles: text("nodes that share a folder", "节点共用文件夹"),
	backend.CanShell:      text("a shell", "shell"),
	backend.CanHosts:      text("loopback addresses besides 127.0.0.1, as on Linux", "127.0.0.1 以外的回环地址（Linux 上有）"),
	backend.CanChangeIP:   text("nodes that can change their IP", "节点更换 IP"),
	backend.CanResolve:    text("host names in the lab", "实验环境中的域名"),
	backend.CanDataSet:    text("nodes that stand for large data sets", "节点代表大数据集"),
	backend.CanPowerOff:   text("to cut a node's power", "让节点断电"),
}

// TrafficClassNames names each class of traffic.
var TrafficClassNames = map[view.Class]say.Text{
	view.ClientLink:      text("client", "客户端"),
	view.ReplicationLink: text("replication", "复制"),
	view.SentinelLink:    text("sentinel", "哨兵"),
	view.BusLink:         text("bus", "集群总线"),
}

// NodeStateNames names each state of a node.
var NodeStateNames = map[view.NodeState]say.Text{
	view.StateUp:      text("up", "正常"),
	view.StateKilled:  text("killed", "已杀死"),
	view.StateStopped: text("stopped", "已停止"),
	view.StatePaused:  text("paused", "已暂停"),
}

// WhyUnread says in a word why a running node hasn't told its state.
func WhyUnread(n view.NodeView) say.Text {
	switch n.Refusal {
	case "":
		return TopoNoAnswer
	case view.RefusedOtherwise:
		return DiagramUnreadable
	}
	return text(string(n.Refusal), string(n.Refusal))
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
