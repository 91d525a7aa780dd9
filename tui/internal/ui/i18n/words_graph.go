package i18n

// The graph of writes over time.
var (
	GraphTitle        = text("Writes per second", "每秒写入次数")
	GraphAcknowledged = text("acknowledged", "已确认")
	GraphFailed       = text("failed", "失败")
	GraphLost         = text("acknowledged, then lost", "已确认却丢失")
	GraphNow          = text("now", "现在")
	GraphAgoFmt       = text("-%d s", "-%d 秒")
	GraphStarted      = text("started", "已启动")
	GraphHealed       = text("healed", "链路已恢复")
	GraphPartition    = text("partition", "网络分区")
	GraphMoveStopped  = text("reshard stopped", "迁移中断")
	GraphSlotsMoved   = text("slots moved", "槽已迁移")
)
