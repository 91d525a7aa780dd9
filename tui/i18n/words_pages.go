package i18n

// The list of lessons.
var (
	LangName             = text("English", "中文")
	CurriculumTitle      = text("Curriculum", "课程")
	ModeKeyLabel         = text("mode", "模式")
	WatchModeName        = text("watch", "观看")
	DoModeName           = text("do", "动手")
	GoalModeName         = text("goal only", "只给目标")
	WatchModeHint        = text("Watch mode: you predict, and the lab types. Press m to type yourself.", "观看模式：你来预测，实验环境来操作。按 m 改为自己动手。")
	DoModeHint           = text("Do mode: you type the commands, and the lab checks. Press m for goals only.", "动手模式：你来输入命令，实验环境负责检查。按 m 改为只给目标。")
	ChallengeHint        = text("Challenge: the lab breaks something, and you find the cause and fix it.", "挑战：实验环境制造一个故障，你来找出原因并修复。")
	GoalModeHint         = text("Goal mode: you work out the commands yourself. Press m to let the lab type.", "只给目标模式：命令由你自己想。按 m 改为由实验环境操作。")
	LessonsDone          = text("%d/%d lessons done", "已完成 %d/%d 课")
	StepsCount           = text("steps: %d", "步骤：%d")
	NodesCount           = text("nodes: %d", "节点：%d")
	BuildsOn             = text("builds on", "建议先学")
	StartKeyLabel        = text("start", "开始")
	HelpKeyLabel         = text("help", "帮助")
	QuitKeyLabel         = text("quit", "退出")
	BackKeyLabel         = text("back", "返回")
	OtherLanguageName    = text("中文", "English")
	ResetProgressLabel   = text("reset progress", "重置进度")
	MoveKeyLabel         = text("move", "移动")
	SwitchChapterLabel   = text("switch chapter", "切换章节")
	SelectKeyLabel       = text("select", "选择")
	ResetProgressConfirm = text("Delete all progress?", "清除全部学习进度？")
	ResetProgressDone    = text("Your progress has been reset.", "进度已重置。")
	Yes                  = text("yes", "是")
	No                   = text("no", "否")
	DemoKeyLabel         = text("demo", "演示")
	DemoContinue         = text("That was a failover. Press enter to see how one can lose data.", "这就是故障转移。按 enter，看看它为什么会丢数据。")
	DemoWhatNext         = text("what next?", "接下来")
	DemoDone             = text("✓ Tour done. Next: T saves it as a Go test, and enter leads to the lessons.", "✓ 演示完成。接下来：按 T 存为 Go 测试，按 enter 开始学习课程。")
	StartScreenTitle     = text("Welcome", "欢迎")
	FirstPathDone        = text("You have finished the first path. Choose a topic, or press p for your summary.", "你已学完入门路线。可以另选一个主题，或按 p 查看学习总结。")
	SwitchLanguageHint   = text("To switch the language, press L.", "切换语言请按 L。")
	OpenClaimsHint       = text("To check claims about Redis, press c.", "核对讲义中的说法请按 c。")
	SearchKeyLabel       = text("search", "搜索")
	EndSearch            = text("all lessons", "全部课程")
	ClosestMatches       = text("No lesson matches every word. Closest matches:", "没有课程包含所有这些词，最接近的是：")
	NoLessonMatches      = text("No lesson matches these words.", "没有课程包含这些词。")
	WelcomeBack          = text("Welcome back. You continue at step %d; press r to start over.", "欢迎回来，从第 %d 步继续。按 r 可以从头开始。")
	LeaveLessonConfirm   = text("Leave? The lab stops, and you can continue at this step later.", "离开吗？实验环境会关闭，下次从这一步继续。")
	RestartMenuTitle     = text("What do you want to restart?", "要从哪里重新开始？")
	TerminalTooSmall     = text("This terminal is too small: %d×%d.", "终端窗口太小：%d×%d。")
	TerminalTooSmallHint = text("Redis Lab needs at least %d×%d. Make the window larger, or press ctrl+c to quit.", "Redis Lab 至少需要 %d×%d。请放大窗口，或按 ctrl+c 退出。")
	StepsHeading         = text("Steps", "步骤")
	UnavailableInClass   = text("not available in a class: it needs %s", "课堂上不支持：需要%s")
	UnavailableOnBackend = text("not available with --backend %s: it needs %s", "--backend %s 不支持：需要%s")
	ProgressNotSaved     = text("progress was not saved: %v", "进度没有保存：%v")
)

// The help page.
var (
	PrimaryActionHelp     = text("first action in the footer", "执行底栏的第一项")
	ModeHelp              = text("mode: watch, do, goal", "模式：观看/动手/目标")
	HelpTitle             = text("Help", "帮助")
	HelpClose             = text("any key: close", "按任意键关闭")
	HelpShowSymbolsHint   = text("?: what the signs mean · any other key: close", "?：图中符号的含义 · 按其他任意键关闭")
	HelpSymbols           = text(symbolsEn, symbolsZh)
	HelpCurriculumHeading = text("In the curriculum", "在课程列表")
	HelpLessonHeading     = text("In a lesson", "在课程中")
	HelpConsoleHeading    = text("In the console", "在控制台")
	HelpAtNodeSyntax      = text("@NODE CMD runs one command there. @NODE switches to it. See @lab help.", "“@节点 命令”在该节点执行一次，“@节点”切换节点，另见 @lab help。")
)

// The symbols in the diagrams, one per line: the symbol, at least two spaces, and its meaning. The smallest screen has room for 20 lines of
// 76 cells.
const (
	symbolsEn = `╔═╗ ★          a master: it accepts writes. Red with ⚠: one of two masters
╭─╮ ○          a replica, which copies its master; or a sentinel
✗ ■ ‖ ? ⊘      killed; stopped; paused; no answer; cut off from all others
offset         how many bytes of the replication stream a node has
lag            how many bytes a replica is behind (INFO gives seconds)
─◆─▶           a command, a change or a vote on its way
╳              a cut link: both nodes run, but can't reach each other
mymaster       the sentinels' name for whichever node is the master
quorum 2 of 3  how many sentinels must agree that the master is down
s_down         this sentinel has had no reply from the master for too long
o_down         enough sentinels agree that the master is down
epoch, config  number of the latest election; of the one the master won
votes 1/2      a candidate has one vote and needs two
+3.15→2        a vote for sentinel-2, 3.15 seconds after the fault
the bar        a cluster's 16384 slots, in the colours of their shards
fail?, fail    one node suspects this node; most masters agree
╰ zone-a ╯     the node's zone or host; red if all nodes there are down
↪ old IP       a node has moved; this one still dials its old address`
	symbolsZh = `╔═╗ ★        主节点，接受写入。红色并带 ⚠：同时有两个主节点
╭─╮ ○        从节点（复制主节点的数据），或者哨兵
✗ ■ ‖ ? ⊘    被杀死；已停止；已暂停；没有响应；与其他所有节点断开
偏移量       节点已有多少字节的复制流
落后         从节点比主节点少多少字节（INFO 里的 lag 是秒数）
─◆─▶         传输中的命令、变更或投票
╳            被切断的链路：两边都在运行，但互相连不上
mymaster     哨兵对主节点的称呼；等号后面是现在的主节点
quorum 2     判定主节点下线需要几个哨兵同意
s_down       这个哨兵太久没有收到主节点的响应
o_down       认为主节点已下线的哨兵足够多
纪元、配置   最近一次选举的编号；选出当前主节点的那次的编号
得票 1/2     候选者已得一票，需要两票
+3.15→2      故障后 3.15 秒投票给 sentinel-2
槽位条       集群的 16384 个槽，颜色与所属的分片相同
fail?、fail  某个节点怀疑它已下线；多数主节点已确认
╰ zone-a ╯   节点所在的可用区或主机；那里的节点全部宕机时显示为红色
↪ 旧 IP      有节点更换了地址；这个节点仍在连接它的旧地址`
)
