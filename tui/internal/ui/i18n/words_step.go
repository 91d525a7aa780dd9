package i18n

// The texts of redislab explain --step.
var (
	StepEventKeyLabel    = text("event", "事件")
	StepPageKeyLabel     = text("100 events", "100 个事件")
	StepEndsKeyLabel     = text("first/last", "开头/结尾")
	StepFailoverKeyLabel = text("failover", "故障转移")
	StepFindingsKeyLabel = text("findings", "问题")
	StepTimelineKeyLabel = text("timeline", "时间线")
	StepSlotsUnknown     = text("slots unknown: add nodes.conf or CLUSTER NODES", "槽的分布未知：请加上 nodes.conf 或 CLUSTER NODES")
	StepSlotsAsLastSeen  = text("slot ranges as last seen; an earlier reshard wouldn't show", "槽的范围取自最后已知的状态，看不到更早的槽迁移")
	StepLinkUnknown      = text("link ?", "连接 ?")
)
