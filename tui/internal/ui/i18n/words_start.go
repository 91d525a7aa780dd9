package i18n

// The start screen.
var (
	Tagline           = text("Break Redis and watch it recover.", "亲手制造故障，看 Redis 如何恢复。")
	TaglineSecondLine = text("Live nodes, all on this machine.", "所有节点都在本机真实运行。")
	MenuOpenLabel     = text("open", "打开")
	MenuSwitchLabel   = text("other menu", "切换菜单")
	StartScreen       = text("start screen", "首页")
	HelpStartHeading  = text("On the start screen", "在首页")
	MenuLearnTitle    = text("Learn, in this order", "按顺序学习")
	MenuResume        = text("Continue", "继续学习")
	AboutResume       = text("Continue with “%s”.", "继续学习“%s”。")
	MenuDemo          = text("Watch a failover", "看一次故障转移")
	MenuDemoDuration  = text("2 min", "2 分钟")
	AboutDemo         = text(
		"Watch a master die and a replica take over, in slow motion. Then watch acknowledged writes disappear.",
		"用慢动作看主节点宕机、从节点接替，再看已确认的写入如何丢失。")
	MenuTestYourService = text("Test your own service", "测试你自己的服务")
	AboutYourService    = text(
		"Kill the master under your own code, in a Go test. "+
			"For Python, Node.js, Java, Ruby or PHP: `redislab drill sentinel -- COMMAND`.",
		"在 Go 测试里杀死主节点，检验你自己的代码。Python、Node.js、Java、Ruby 或 PHP 请用 `redislab drill sentinel -- COMMAND`。")
	MenuLaunchTitle = text("Open a playground", "打开试验场")
	MenuSingleNode  = text("Single node", "单节点")
	AboutSingleNode = text(
		"One node, and a program that writes to it. Kill the node, restart it, and see which writes survive.",
		"一个节点，加一个不停写入的程序。杀死节点再重启，看看哪些写入还在。")
	MenuReplicas  = text("Replicas", "主从复制")
	AboutReplicas = text(
		"The replicas copy every write. If the master dies, nothing replaces it until you promote a replica.",
		"从节点复制每一次写入。主节点宕机后不会自动切换，要由你来提升从节点。")
	MenuSentinels = text("Sentinels", "哨兵")
	AboutSentinel = text(
		"Three sentinels watch the master and promote a replica when it dies. "+
			"Kill the master, or split the network.",
		"三个哨兵监控主节点，在它宕机后提升一个从节点。试试杀死主节点，或者制造网络分区。")
	MenuCluster = text("Cluster", "集群")
	MenuZones   = text("Three zones", "三个可用区")
	AboutZones  = text(
		"Each zone has a node and a sentinel. Kill or isolate a whole zone. "+
			"Here too, a master counts as down after 5 s.",
		"每个可用区有一个节点和一个哨兵。试试杀死或隔离整个可用区。主节点同样在 5 秒后被判定下线。")
	MenuChangingIPs  = text("Changing IPs", "会变的 IP")
	AboutChangingIPs = text(
		"A node restarts under a new IP, as a pod does. A replaced master rejoins only if you send it `REPLICAOF`. "+
			"Here too, a master counts as down after 5 s.",
		"节点像 Pod 一样，重启后换一个 IP。被取代的主节点要执行 `REPLICAOF` 才能重新加入。主节点同样在 5 秒后被判定下线。")
	AboutCluster = text(
		"Three masters share the keys, each with a replica, and a program writes to them. Kill a master, or reshard.",
		"三个主节点分担所有的键，各带一个从节点，还有一个不停写入的程序。试试杀死主节点，或者重新分片。")

	MenuTour     = text("The tour", "导览")
	MenuTourNote = text("hash tags, election, reshard", "哈希标签、选举、重新分片")
	AboutTour    = text(
		"On a live six-node cluster, use hash tags, kill a master, watch the election, and reshard under load.",
		"在运行中的六节点集群上使用哈希标签，杀死主节点，观看选举，再在线重新分片。")

	MenuChallenges     = text("Challenges", "挑战")
	MenuChallengesNote = text("find what is broken", "找出哪里坏了")
	AboutChallenges    = text(
		"The lab breaks something, and tells you only the symptom. Use what the documents taught to find and fix it.",
		"实验环境制造故障，只告诉你症状。用讲义里学到的知识找出原因并修复。")

	MenuLibrary     = text("Library", "课程库")
	MenuLibraryNote = plural("%d lesson", "%d lessons", "%d 课")
	AboutLibrary    = text("All other lessons, by topic. They are optional: take one to go deeper, or search them.",
		"其余课程都在这里，按主题排列，均为选学。想深入哪个主题就选哪一课，也可以搜索。")

	MenuMore     = text("More", "更多")
	MenuMoreNote = text("library, other playgrounds", "课程库、其他试验场")
	AboutMore    = text("Press enter for this menu, or press one of its keys now.",
		"按 enter 打开这个菜单，也可以直接按下面的键。")
	MenuJumpTitle     = text("Tour steps and playgrounds", "导览步骤与试验场")
	MenuTourHashTags  = text("Tour: hash tags", "导览：哈希标签")
	AboutTourHashTags = text("See keys land on the slot bar, and how a hash tag puts two of them in the same slot.",
		"看键如何落到槽上，以及哈希标签如何让两个键落在同一个槽。")
	MenuTourElection  = text("Tour: election", "导览：选举")
	AboutTourElection = text(
		"Kill a master and follow the election in slow motion, from the first suspicion to the promotion.",
		"杀死一个主节点，用慢动作看完整个选举：从怀疑下线，到投票，再到从节点接替。")
	MenuTourReshard  = text("Tour: reshard", "导览：重新分片")
	AboutTourReshard = text("Move slots and their keys to another master while a program keeps writing.",
		"在程序不停写入的同时，把一批槽和其中的键迁移到另一个主节点。")
)

// The summary at the end of a course.
var (
	RecapTitle               = text("Your summary", "学习总结")
	RecapKeyLabel            = text("summary", "总结")
	HelpRecapHeading         = text("In the summary", "在学习总结")
	RecapScore               = plural("%d/%d prediction right", "%d/%d predictions right", "预测正确 %d/%d")
	RecapWhatYouSawTab       = text("What you saw", "学习回顾")
	RecapWrongPredictionsTab = text("Wrong predictions", "错题")
	RecapIncidentTab         = text("In an incident", "排障命令")
	RecapNextLessonsTab      = text("Go deeper", "深入学习")
	RecapNothingSeen         = text("Nothing yet. This page fills up as you take the lessons.", "还没有内容。学过的课程会记录在这里。")
	RecapNoWrongPredictions  = text("You have no wrong predictions.", "你没有错题。")
	RecapNoLessonsLeft       = text("No related lessons are left. The library has more.", "相关课程都已学完，课程库里还有更多。")
	RecapPartlyDone          = text("%s (%d of %d steps)", "%s（已完成 %d/%d 步）")
	RecapYouPredicted        = text("You predicted “%s”", "你的预测是“%s”")
	RecapAnswer              = text("The answer is “%s”", "正确答案是“%s”")
	RecapVariableValueNote   = text(" (X stands for a value that differs from run to run.)", "（X 代表每次运行都可能不同的值。）")
	RecapCorrected           = text("%s (now answered correctly)", "%s（重做已答对）")
	RecapStillOnPath         = text("Not finished yet", "还没学完")
	RecapBuildsOn            = text("Builds on “%s”", "承接“%s”")
	RecapBackgroundFor       = text("Gives the background to “%s”", "补充“%s”的基础知识")
	RecapSameTopic           = text("On the same topic as “%s”", "与“%s”属于同一主题")
	RecapWherePredictedWrong = text("%s, where you predicted wrongly", "%s，你在那一课有错题")
	RecapReadOn              = text("read on", "往下看")
	RecapOpen                = text("open a lesson", "打开课程")
	RecapSwitchTab           = text("switch tab", "切换栏目")
	RecapSave                = text("save as Markdown", "存为 Markdown")
	RecapRetryQuestions      = text("retry questions", "重做错题")
	RecapSaved               = text("Saved as %s", "已保存为 %s")
	RecapSavedOnServer       = text("Saved as %s on the class's server. Ask your teacher for the file.", "已在课堂服务器上保存为 %s，请向老师索取。")
	RecapNotSaved            = text("Not saved: %s. Your results are unchanged; press w to try again.", "保存失败：%s。学习记录不受影响，按 w 重试。")
	RecapDocumentN           = text("document %d, %s", "讲义 %d《%s》")
	QuizQuestionNOfM         = text("Question %d of %d", "第 %d 题，共 %d 题")
	QuizRight                = text("Correct.", "答对了。")
	QuizWrong                = text("Not quite.", "不对。")
	QuizResult               = text("You got %d of %d right this time.", "这次答对 %d 题，共 %d 题。")
)
