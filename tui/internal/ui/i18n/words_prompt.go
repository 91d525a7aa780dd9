package i18n

// A lesson's transcript.
var (
	YouSaid          = text("You said: %s", "你的预测：%s")
	PredictionRight  = text("Correct. %s", "预测正确。%s")
	PredictionMissed = text("Not quite. The answer: %s", "预测有误。正确答案：%s")
	NextLineLabel    = text("Next: ", "下一条：")
	TypeLabel        = text("Type: ", "请输入：")
	TryLabel         = text("Try: ", "可以试试：")
	ReplyFolded      = text("… %d of %d lines; ctrl+o shows all", "… 显示 %d 行，共 %d 行；按 ctrl+o 查看全部")
	ReplyShortened   = text("… shortened; ctrl+o shows all", "… 已缩短；按 ctrl+o 查看全部")
	LinesNotKept     = text("(too long; lines left out: %d)", "（内容过长，已省略 %d 行）")
	AllChecksPassed  = text("✓ All checks passed", "✓ 检查全部通过")
	ChecksHolding    = text("checks %d/%d", "检查 %d/%d")
	DemoDone         = text("Demo done. /T saves it as a Go test, and enter leads to the lessons.",
		"演示完成。用 /T 存为 Go 测试，按 enter 开始学习课程。")
	LessonDone          = text("Lesson complete.", "本课完成。")
	LessonDoneWithScore = text("Lesson complete. Right predictions: %d of %d.", "本课完成。预测正确：%d/%d。")
	MachineWasLate      = text(
		"This machine was up to %s late, which may be the reason. Stop other work, and restart the step.",
		"这台机器最多延迟了 %s，这可能就是原因。请停止其他任务，然后重新开始这一步。")
	SentElsewhere    = text("(%s has got a %s from another client)", "（%s 收到了另一个客户端发来的 %s）")
	GoalReached      = text("(your nodes have reached this step's goal)", "（你的节点已达到这一步的目标）")
	LineNotSent      = text("(not sent: %s)", "（未发送：%s）")
	LetterNeedsSlash = text("Letters go to the prompt. Did you mean /%s (%s)?", "字母会输入到提示符。你是想用 /%s（%s）吗？")
	ConsoleLeftCLI   = text("(redis-cli has ended)", "（redis-cli 已退出）")
	StartFailedHint  = text("Press enter to try again, or type q to go back.", "按 enter 重试，或输入 q 返回。")
	WelcomeBack      = text("Welcome back. You continue at step %d; /r starts over.",
		"欢迎回来，从第 %d 步继续。用 /r 可以从头开始。")
	FindCausePrompt   = text("Find the cause and fix it. /i gives a hint.", "查明原因并修复。用 /i 看提示。")
	GoalModePrompt    = text("Work out the commands yourself. /i gives a hint.", "请自己想出命令。用 /i 看提示。")
	CauseFaultsPrompt = text("Cause faults with /f. /i gives a hint.", "用 /f 制造故障，用 /i 看提示。")
	LastHintOffer     = text("Still stuck? One more /i shows what to type.", "还是不行？再用一次 /i，就会告诉你该输入什么。")
	WithHintCost      = text("%s It costs %d of 100 points.", "%s每条提示扣 %d 分（满分 100）。")
)

// Commands of several lines.
var (
	ConsoleContinues = text("(not sent yet: finish the command, or press esc to drop it)",
		"（尚未发送：请输完这条命令，或按 esc 放弃）")
	ConsoleLineBreakInQuotes = text(
		"Nothing was run. Quotes can span lines only in a Redis command, or after redis-cli with -h, -p or -c.",
		"没有执行。只有 Redis 命令，或只带 -h、-p、-c 的 redis-cli，引号里才能换行。")
)

// The hints at the prompt, and the status above it.
var (
	PredictPrompt      = text("predict first: press a number from 1 to %d", "先预测：按数字 1 到 %d")
	TypeItHint         = text("type the line; tab fills it in", "输入这条命令；按 tab 自动填入")
	TryHint            = text("optional, with tab: %s", "可选，按 tab 填入：%s")
	MoreToRead         = text("▼ press enter to read on", "▼ 按 enter 继续阅读")
	LineWaitsForAnswer = text("“%s” will run once you have answered.", "“%s”会在你回答之后执行。")
	WatchTimeout       = text("Watch the diagram: a node suspects %s only after its own timeout.",
		"留意上图：各节点要等到自己超时，才会怀疑 %s 已下线。")
	WatchElection = text("Watch the diagram: it shows each stage of the failover.",
		"留意上图：它会显示故障转移的每个阶段。")
	SlowMotionStatus = text("Watch the diagram: it shows what happens in slow motion.",
		"留意上图：正在慢速播放事情的经过。")
	WatchNodes    = text("Watch the diagram: the nodes need some time.", "留意上图：节点需要一点时间。")
	KeepsChecking = text("The lab keeps checking.", "实验环境会继续检查。")
	StepFailed    = text("✗ This step didn't finish. Reset it to try again.", "✗ 这一步没有完成。重置后可以再试。")
	SolveHint     = text("Use commands or the faults menu (/f). /s shows the lab's solution.",
		"可以输入命令，或使用故障菜单（/f）。用 /s 查看参考解法。")
	UnexpectedChange = text("✗ Undo this with /f, or reset the step with /r: %s",
		"✗ 这一步不需要以下操作，用 /f 撤销或用 /r 重置：%s")
	HowToLeave     = text("To leave, type quit or press ctrl+c.", "要离开，请输入 quit 或按 ctrl+c。")
	NowWatching    = text("Watch mode: enter sends each command.", "观看模式：按 enter 发送每条命令。")
	NowDoing       = text("Do mode: you type each command.", "动手模式：每条命令由你输入。")
	NowGoals       = text("Goal mode: you work out the commands.", "只给目标模式：命令由你自己想。")
	RepairUnderWay = text("Waiting for the repair to take effect …", "正在等待修复生效 …")
	Repaired       = text("✓ The step has what it needs again.", "✓ 这一步所需的条件已恢复。")
)

// The footer and the menu of actions.
var (
	SendLines           = text("send these %d lines", "发送这 %d 条命令")
	ReadOn              = text("read on", "继续阅读")
	SeeOutcome          = text("see the outcome", "查看结果")
	NextBeat            = text("next stage", "下一阶段")
	BackToTranscript    = text("back to the text", "回到正文")
	BackToEnd           = text("back to the end", "回到末尾")
	ToPrompt            = text("prompt", "提示符")
	MenuKeyLabel        = text("menu", "菜单")
	ActionsTitle        = text("Actions", "操作")
	CheckNow            = text("check now", "立即检查")
	UnfoldReply         = text("unfold a long reply", "展开长回复")
	EarlierStep         = text("scroll a step back", "翻到上一步")
	LaterStep           = text("scroll a step on", "翻到下一步")
	StartOverLabel      = text("go back or start over", "回退或重新开始")
	ProgramFiguresLabel = text("figures", "程序数据")
	LeaveKeyLabel       = text("leave", "离开")
)

// The help for the prompt.
var (
	HelpPromptHeading = text("Whatever you type goes to the prompt", "输入的内容都会进入提示符")
	HelpEnter         = text("what the footer says, such as sending the grey command",
		"执行底栏所示的操作，例如发送灰色的命令")
	HelpDigits      = text("answer the question", "回答问题")
	HelpMenu        = text("the menu: /f causes faults, /r goes back, and more", "菜单：/f 制造故障，/r 回退，等等")
	HelpTab         = text("fill in the suggested line, or complete a word", "填入建议的命令，或补全单词")
	HelpScroll      = text("scroll; also the wheel, shift+↑↓ and /[", "滚动；也可以用滚轮、shift+↑↓ 或 /[")
	HelpReplay      = text("pause an election, and step through it", "暂停选举，逐步查看")
	HelpLabCommands = text("list the lab's own commands, such as kill", "列出实验环境自己的命令，例如 kill")
	HelpEscape      = text("cancel or close", "取消或关闭")
	HelpLeave       = text("leave the lesson", "离开本课")
)

// What the recap offers after the tour or a document.
var (
	RecapPlayground = text("try it in the playground", "去试验场试试")
	RecapStepsDone  = text("steps done: %d/%d", "已完成 %d/%d 步")
	RecapGoOn       = text("go on", "继续")
	RecapNext       = text("next: %s", "下一站：%s")
)

// What the list of lessons says about the modes.
var (
	WatchModeHint = text("Watch mode: enter sends each command. Press m to type them yourself.",
		"观看模式：按 enter 发送每条命令。按 m 改为自己动手。")
	GoalModeHint = text("Goal mode: you work out the commands yourself. Press m to have them offered.",
		"只给目标模式：命令由你自己想。按 m 改为直接给出命令。")
	DoModeHint = text("Do mode: you type the commands, and the lab checks. Press m for goals only.",
		"动手模式：你来输入命令，实验环境负责检查。按 m 改为只给目标。")
)

// The nodes' messages in a playground.
var (
	MessagesKeyLabel = text("messages between the nodes", "节点间的消息")
	MessagesShown    = text("From now on, the nodes' messages appear here. Most routine ones are only counted.",
		"从现在起，这里会显示节点间的消息。心跳和持续的写入大多只计数。")
	MessagesHidden = text("The nodes' messages are hidden again.", "已隐藏节点间的消息。")
	MessageCounts  = text("heartbeats %d · not listed %d", "心跳 %d · 未列出 %d")
)

// What to do after a line that has reached no node.
var (
	ConsoleNoNodeFmt       = text("@%s stands for no single node. Use one of %s", "@%s 不对应某一个节点。可以使用：%s")
	ConsoleSeveralNodesFmt = text("there is more than one %s: %s. Name one, as in @%s", "不止一个 %s：%s。请指定一个，例如 @%s")
	ConsoleTryOtherNode    = text("To try another node, press ctrl+t.", "要换一个节点，请按 ctrl+t。")
	ConsolePromptIsLiveFmt = text("%s is running, and the prompt is there. ctrl+t switches to the next node.",
		"%s 正在运行，提示符就在该节点。按 ctrl+t 可切换到下一个节点。")
	ConsoleNextIsLiveFmt  = text("%s is running. To switch to it, press ctrl+t.", "%s 正在运行。按 ctrl+t 可切换过去。")
	ConsoleLaterIsLiveFmt = text("%[1]s is running. To switch to it, type @%[1]s or press ctrl+t %[2]d times.",
		"%[1]s 正在运行。输入 @%[1]s 或按 %[2]d 次 ctrl+t 可切换过去。")
)

// The groups of a lab's menu.
var (
	ActGroup   = text("Act", "执行")
	LookGroup  = text("Look", "查看")
	SaveGroup  = text("Save", "保存")
	LeaveGroup = text("Leave", "离开")
)
