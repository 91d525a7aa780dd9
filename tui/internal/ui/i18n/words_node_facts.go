package i18n

// What the diagram says about nodes and clients in special cases.
var (
	DiagramReplaced        = text("replaced", "已被取代")
	DiagramUnstarted       = text("not started", "尚未启动")
	DiagramOneSlot         = text("1 slot", "1 个槽")
	DiagramOneWriteTaken   = text("took 1 write", "写入 1 次")
	DiagramNotConnected    = text("not connected", "未连接")
	DiagramConnectedFmt    = text("%d of %d connected now", "当前已连接 %d/%d")
	DiagramAllSlotsFailFmt = text("slots %s: no writes for %.1f s (now all slots fail)", "槽 %s：写入已中断 %.1f 秒（现在所有槽都不可用）")
)
