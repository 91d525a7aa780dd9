package i18n

// The console.
var (
	SendKeyLabel                = text("send", "发送")
	CompleteWordLabel           = text("complete the word", "补全")
	NextNode                    = text("next node", "下一个节点")
	HistoryKeyLabel             = text("history", "历史")
	StopWaiting                 = text("stop waiting", "停止等待")
	ConsoleWaiting              = text("waiting for the reply … (esc to stop)", "正在等待回复 …（esc 放弃）")
	ConsoleStreaming            = text("Reading messages... (press esc to stop)", "正在接收消息 …（按 esc 停止）")
	ConsoleStopped              = text("(stopped)", "（已停止）")
	ConsoleRedirectsNotFollowed = text("The prompt doesn't follow redirections. To follow them, type redis-cli -c.",
		"重定向会原样显示；执行 redis-cli -c 之后会自动跟随。")
	ConsolePasteTooLong = text("Nothing was entered: a command can have at most 65536 characters and 1000 lines.",
		"未能输入：一条命令最多 65536 个字符、1000 行。")
	ConsoleLabCommandHint   = text("A command for the lab, not for a node. Type: ", "这是给实验环境的命令，不是给节点的。请输入：")
	ConsoleFollowed         = text("(-c follows %s to %s)", "（-c 按 %s 转向 %s）")
	ConsoleFollowsRedirects = text("The prompt follows MOVED and ASK now. To stop that, type exit.",
		"现在自动跟随 MOVED 和 ASK；输入 exit 即可停止。")
	FollowRedirectsHelp = text("follow MOVED, ASK", "跟随 MOVED、ASK")
	ConsolePlaceholder  = text("type a command; ctrl+t: next node", "输入命令；ctrl+t：下一个节点")
)

// The faults menu.
var (
	FaultAskNode           = text("%s: which node?", "%s：哪个节点？")
	FaultAskLink           = text("%s: which link?", "%s：哪条链路？")
	ClientsWord            = text("clients", "客户端")
	PartitionTitle         = text("Which nodes are on one side?", "哪些节点在同一边？")
	PartitionApply         = text("cut between the sides", "切断两边之间")
	PartitionNeedsTwoSides = text("select some nodes, not all", "先选择节点，但不要全选")
	FaultAskTraffic        = text("%s: which traffic?", "%s：哪类流量？")
	TrafficAll             = text("all, between nodes", "节点之间的全部")
	TrafficReplication     = text("replication only", "仅复制")
	TrafficSentinel        = text("sentinels only", "仅哨兵")
	TrafficBus             = text("cluster bus only", "仅集群总线")
	TrafficClient          = text("clients only", "仅客户端")
	EveryNode              = text("all nodes", "所有节点")
)

// The time menu.
var (
	ClockPause           = text("pause the lab's clock", "暂停实验时钟")
	ClockResume          = text("let the clock run", "让时钟继续")
	ClockStepFmt         = text("step %s", "前进 %s")
	ClockSpeedFmt        = text("speed %s", "速度 %s")
	ClockRealTime        = text("real time", "与真实时间一致")
	ClockNotControllable = text("This backend runs in real time: time cannot be paused or stepped.", "当前后端使用真实时间：不能暂停或步进。")
	ClockPausedMark      = text("clock paused", "时钟已暂停")
	ClockMenuHint        = text("The nodes' timeouts and pings follow this clock.", "节点的超时和心跳都跟随这个时钟。")
)

// The topology diagram.
var (
	TopoMaster           = text("master", "主节点")
	TopoReplica          = text("replica", "从节点")
	TopoOffset           = text("offset", "偏移量")
	TopoLag              = text("lag", "落后")
	TopoKeys             = text("keys", "键")
	TopoSyncing          = text("sync", "同步中")
	TopoLinkDown         = text("down", "断开")
	TopoNoAnswer         = text("no answer", "无响应")
	TopoFaults           = text("faults", "故障")
	TopoIsolated         = text("isolated", "已隔离")
	TopoReplicas         = text("replicas", "从节点数")
	TopoAllNodes         = text("all nodes", "所有节点")
	TopoSentinels        = text("sentinels", "哨兵")
	TopoSlots            = text("slots", "槽")
	TopoNodesAgreeFmt    = text("%d of %d nodes agree", "%d/%d 个节点看法一致")
	TopoSettlingFmt      = text("%d of %d nodes don't serve yet (CLUSTERDOWN)", "%d/%d 个节点尚未开始服务（CLUSTERDOWN）")
	TopoClusterDownFmt   = text("%d of %d nodes answer CLUSTERDOWN", "%d/%d 个节点回复 CLUSTERDOWN")
	TopoQuorumsDifferFmt = text("quorums differ: %d to %d of %d", "quorum 不一致：%d 到 %d（共 %d）")
	TopoQuorumTooHighFmt = text("quorum %d, sentinels %d known", "quorum %d（已知哨兵 %d 个）")
	TopoQuorumFmt        = text("quorum %d of %d", "quorum %d（共 %d）")
	TopoEpoch            = text("epoch", "纪元")
	TopoConfig           = text("config", "配置")
	TopoLeader           = text("leader", "领头哨兵")
	TopoCandidate        = text("candidate", "竞选")
	TopoVoted            = text("voted ✓", "已投票 ✓")
	TopoTilt             = text("TILT", "TILT")
	TopoSayDownFmt       = text("%d of %d say the master is down", "%d/%d 个认为主节点已下线")
	TopoCluster          = text("cluster", "集群")
	TopoCommandsSentFmt  = text("commands sent: %d", "已发送 %d 条命令")
	TopoSlotOutageFmt    = text("slots %s: no writes for %.1f s, attempt %d", "槽 %s：%.1f 秒无法写入，已试 %d 次")
	TopoWriteOutageFmt   = text("no writes for %.1f s, attempt %d", "%.1f 秒无法写入，已试 %d 次")
	TopoIslandFmt        = text("island %d", "孤岛 %d")
	TopoWritesTakenFmt   = text("took %d writes", "写入 %d 次")
	TopoNoMaster         = text("no master", "没有主节点")
)

// The reshard in the faults menu.
var (
	FaultReshard        = text("reshard", "迁移槽")
	FaultReshardNote    = text("move slots to another master", "把槽迁到另一个主节点")
	ReshardAskSource    = text("Move slots from which master?", "从哪个主节点迁出槽？")
	ReshardAskTargetFmt = text("Which master gets %d of the slots?", "把其中 %d 个槽迁到哪个主节点？")
	ReshardSlotCountFmt = text("slots: %d", "%d 个槽")
)
