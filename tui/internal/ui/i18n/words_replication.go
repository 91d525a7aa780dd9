package i18n

// The replication view.
var (
	ReplicationTitle       = text("Replication", "复制")
	ReplicationKeyLabel    = text("replication", "复制视图")
	ReplicationHelp        = text("replicas and the backlog", "从节点与积压缓冲区")
	ReplicationNoReplicas  = text("There are no replicas.", "没有从节点。")
	ReplicationNoBacklog   = text("has no backlog yet", "还没有积压缓冲区")
	ReplicationBacklogFmt  = text("backlog %s of %s, up to offset %d", "积压缓冲区 %s（上限 %s），到偏移量 %d")
	ReplicationRateFmt     = text("%s/s", "%s/秒")
	ReplicaInSync          = text("in sync", "已同步")
	ReplicaBehindFmt       = text("%s behind", "落后 %s")
	ReplicaInFullResync    = text("in full resync", "正在全量复制")
	ReplicaWaitsForMaster  = text("waiting for a master", "等待主节点")
	ReplicaCanResumeFmt    = text("%s behind, resumable", "落后 %s，可以续传")
	ReplicaNeedsFullResync = text("needs a full resync", "需要全量复制")
	ReplicationLegend      = text("● a replica's offset   ═ in the backlog   · dropped", "● 从节点偏移量   ═ 在积压缓冲区中   · 已丢弃")
)
