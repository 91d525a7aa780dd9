package i18n

// The texts about a check's calls.
var (
	AssertionsKeyLabel   = text("assertions", "断言")
	AssertionsTitle      = text("Assertions: what each check did in its last attempt", "断言：每项检查最后一次尝试做了什么")
	AssertionsNotYet     = text("No check has run in this step yet. Press a again afterwards.", "这一步还没有运行检查。检查之后再按 a。")
	ProgramCallsTitle    = text("The program's go-redis calls, oldest first", "程序的 go-redis 调用，从早到晚")
	ProgramCallsKeyLabel = text("calls", "调用")
	NoProgramCalls       = text("No program of the lab has made a call yet. Press u to start one.", "实验环境的程序还没有发出调用。按 u 启动一个程序。")
	FirstOfCalls         = text("first of %d alike", "%d 次同类调用中的第一次")
	MoreChecks           = text("… and %d more in the Checks pane", "… 另有 %d 项，见“检查”面板")
	MoreCalls            = text("… calls not shown: %d", "… 另有 %d 次调用")
	MoreReplyLines       = text("… lines not shown: %d", "… 另有 %d 行")
	ReadsEvents          = text("Reads the lab's events, not through go-redis: l.Events()", "读取实验环境的事件，不经过 go-redis：l.Events()")
	ReadsView            = text("Reads the lab's view of the nodes, not through go-redis: l.View(ctx)", "读取实验环境的节点视图，不经过 go-redis：l.View(ctx)")
	ReadsFiles           = text("Reads a node's log or another of its files.", "读取节点的日志或其他文件。")
	ReadsWire            = text("Uses a raw connection, not go-redis.", "使用原始连接，不经过 go-redis。")
	ReadsRecords         = text("Sends no go-redis command: uses the lab's data, earlier results or a connection of its own.",
		"不发送 go-redis 命令：使用实验环境的数据、先前的结果或自己的连接。")
)
