package i18n

// The texts about a check's calls.
var (
	AssertionsKeyLabel   = text("assertions", "断言")
	AssertionsTitle      = text("Assertions: what each check did in its last attempt", "断言：每项检查最后一次尝试做了什么")
	AssertionsNotYet     = text("No check has run in this step yet. Press /a again afterwards.", "这一步还没有运行检查。检查之后再按 /a。")
	ProgramCallsTitle    = text("The program's go-redis calls, oldest first", "程序的 go-redis 调用，从早到晚")
	ProgramCallsKeyLabel = text("calls", "调用")
	NoProgramCalls       = text("No program of the lab has made a call yet. Press /u to start one.",
		"实验环境的程序还没有发出调用。按 /u 启动一个程序。")
	FirstOfCalls   = text("first of %d alike", "%d 次同类调用中的第一次")
	MoreCalls      = text("… calls not shown: %d", "… 另有 %d 次调用")
	MoreReplyLines = text("… lines not shown: %d", "… 另有 %d 行")
	ReadsEvents    = text("Reads the lab's events, not through go-redis: l.Events()", "读取实验环境的事件，不经过 go-redis：l.Events()")
	ReadsView      = text("Reads the lab's view of the nodes, not through go-redis: l.View(ctx)",
		"读取实验环境的节点视图，不经过 go-redis：l.View(ctx)")
	ReadsFiles   = text("Reads a node's log or another of its files.", "读取节点的日志或其他文件。")
	ReadsWire    = text("Uses a raw connection, not go-redis.", "使用原始连接，不经过 go-redis。")
	ReadsRecords = text("Sends no go-redis command: uses the lab's data, earlier results or a connection of its own.",
		"不发送 go-redis 命令：使用实验环境的数据、先前的结果或自己的连接。")
)

// What a check rests on besides its own calls.
var (
	ReadsStoredValues = text("Uses what the lab has recorded earlier.", "使用实验环境先前记录的数据。")
	ReadsOutput       = text("Reads what one of Redis's programs has printed.", "读取 Redis 自带程序的输出。")
	SourceEvents      = text("the lab's events", "实验环境的事件")
	SourceView        = text("the lab's view", "实验环境的视图")
	SourceFiles       = text("the node's log or file", "节点的日志或文件")
	SourceWire        = text("a raw connection", "原始连接")
	SourceRecords     = text("the lab's records", "实验环境的记录")
	SourceOutput      = text("the command's output", "命令的输出")
	SourceBus         = text("recorded bus packets", "记录的总线数据包")
	ReadsBus          = text("Reads packets that the lab has recorded on the cluster bus.", "读取实验环境在集群总线上记录的数据包。")
	SourceProgram     = text("the program's calls", "程序的调用")
	ReadsProgram      = text("Counts what the lesson's program got for its go-redis calls.", "统计课程中的程序从 go-redis 调用得到的结果。")
	SeriesOfCallsFmt  = text("%s calls", "多次 %s 调用")
	ListOfItemsFmt    = plural("%d item", "%d items", "%d 个元素")
	SourceSeparator   = text(", ", "、")
	BeforeTheStep     = text("earlier", "之前")
	Unchanged         = text("same", "未变")
	WasBeforeFmt      = text("was %s", "之前为 %s")
)
