package i18n

// The replication view.
var (
	Flow                = text("Replication", "复制")
	FlowView            = text("replication", "复制视图")
	FlowHelp            = text("replicas and the backlog", "从节点与积压缓冲区")
	FlowNone            = text("There are no replicas.", "没有从节点。")
	FlowNoBacklog       = text("has no backlog yet", "还没有积压缓冲区")
	FlowBacklogFmt      = text("backlog %s of %s, up to offset %d", "积压缓冲区 %s（上限 %s），到偏移量 %d")
	FlowRateFmt         = text("%s/s", "%s/秒")
	FlowInSync          = text("in sync", "已同步")
	FlowBehindFmt       = text("%s behind", "落后 %s")
	FlowFullResync      = text("in full resync", "正在全量同步")
	FlowNoMaster        = text("waiting for a master", "等待主节点")
	FlowResumesFmt      = text("%s behind, resumable", "落后 %s，可以续传")
	FlowNeedsFullResync = text("needs a full resync", "需要全量同步")
	FlowLegend          = text("● a replica's offset   ═ in the backlog   · dropped", "● 从节点偏移量   ═ 在积压缓冲区中   · 已丢弃")
)
