package i18n

// A playground's latest events, in words.
var (
	LatestEventsTitle    = text("Latest events", "最近的事件")
	EventStartedFmt      = text("%s started", "%s 已启动")
	EventSuspectsFmt     = text("%s suspects %s", "%s 怀疑 %s 已下线")
	EventAgreedDownFmt   = text("%s declared down", "%s 被判定下线")
	EventLeadsFmt        = text("%s leads the failover", "%s 主持故障转移")
	EventAbortsFmt       = text("%s aborts the failover", "%s 放弃故障转移")
	EventAsksForVotesFmt = text("%s asks for votes", "%s 开始拉票")
	EventPromotedFmt     = text("%s promoted", "%s 已提升为主节点")
	EventReplicatesFmt   = text("%s replicates %s", "%s 改为复制 %s")
	EventSyncedFmt       = text("%s synced with its master", "%s 已与主节点同步")
	EventWritesFail      = text("writes fail", "写入失败")
	EventWritesWork      = text("writes resume", "写入恢复")
	EventOfShardFmt      = text("%s's shard: %s", "%s 的分片：%s")
)
