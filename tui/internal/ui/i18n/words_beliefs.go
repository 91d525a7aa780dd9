package i18n

// What the nodes of a cluster believe about each other.
var (
	BeliefsTitle         = text("Who believes what", "各自的看法")
	BeliefsKeyLabel      = text("beliefs", "各自的看法")
	BeliefsHelp          = text("cluster: who believes what", "集群：各自的看法")
	BeliefsNeedCluster   = text("Only cluster nodes judge each other. This lesson has no cluster.", "只有集群节点才互相判断状态，这一课没有集群。")
	BeliefsNoNodeStarted = text("No node has started yet.", "还没有节点启动。")
	BeliefSeesHeading    = text("sees:", "看到：")
	BeliefUnknown        = text("unknown", "不认识")
	BeliefClusterHeading = text("cluster", "集群")
	BeliefDown           = text("down", "不可用")
	BeliefMajority       = text("most", "多数")
	BeliefReplicaOf      = text("replica of %s", "%s 的从节点")
	BeliefLegend         = text("Each row is one node's view. fail?: no reply. fail: most masters agree. ╳ cut link, ~ slow link, ≠ differs from most nodes.", "每行是一个节点的看法。fail?：收不到响应；fail：多数主节点已确认；╳ 链路已切断，~ 链路变慢，≠ 与多数节点不同")
	BeliefSlotsFmt       = text("slots: %d", "槽数 %d")
)
