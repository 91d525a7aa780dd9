package i18n

// The causes of trouble in a lab.
var (
	CausesTitle    = text("What is wrong, and why", "问题与原因")
	CausesKeyLabel = text("why", "原因")
	CausesHelp     = text("what is wrong, and why", "问题与原因")
	NoCauses       = text("The nodes' logs and replies show no problem.", "节点的日志和回复中没有发现问题。")
	CausesPending  = text("Reading the nodes' logs and replies …", "正在读取节点的日志和回复 …")
	CausesWithheld = text("The lab doesn't give causes away while a question, task or challenge is open.",
		"提问、任务或挑战尚未完成时，实验环境不会透露原因。")
	CauseLogOfFmt  = text("%s's log: %s", "%s 的日志：%s")
	CauseRepairFmt = text("Repair: %s", "修复：%s")
	CauseLookFmt   = text("Look: %s", "查看：%s")
	CauseThenFmt   = text("Then: %s", "然后：%s")

	CauseCostFmt       = text("That %s.", "这样做%s。")
	CauseLineCostFmt   = text("`%s` %s", "`%s` %s")
	CauseRepairCostFmt = text("The repair %s; see /y", "修复%s，详见 /y")
)
