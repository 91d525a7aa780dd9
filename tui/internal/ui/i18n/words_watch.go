package i18n

// The page that follows the user's own nodes.
var (
	MenuFollowTutorial = text("Follow a tutorial", "跟着教程做")
	MenuOwnShellNote   = text("own shell", "自己动手")
	AboutFollowing     = text("Follow any tutorial in another terminal. This page draws the nodes that you start, says what is wrong, and checks each milestone.",
		"在另一个终端里跟着任何教程做。本页会画出你启动的节点，指出哪里有问题，并验证每个里程碑。")

	WatchTitle       = text("Watch", "观察")
	WatchOnlyReads   = text("read-only", "只读")
	HelpWatchHeading = text("While you watch your own nodes", "观察你自己的节点时")

	WatchNoNodesYet = text("None of your Redis or Valkey processes is running yet. Start one in another terminal, and it appears here.",
		"你还没有运行 Redis 或 Valkey 进程。在另一个终端里启动一个，它就会出现在这里。")
	WatchNoRedis = text("No Redis installed? `redislab programs ~/redis` gives you redis-server, redis-cli and redis-sentinel.",
		"没有安装 Redis？`redislab programs ~/redis` 会提供 redis-server、redis-cli 和 redis-sentinel。")
	WatchOtherUsers = text("For nodes that run with sudo or as a service, press `+` and name their ports. "+
		"For containers, run `redislab watch --docker`.",
		"如果节点是用 sudo 或系统服务启动的，请按 `+` 输入它们的端口。如果在容器中，请运行 `redislab watch --docker`。")
	WatchNoContainersYet = text("No Redis or Valkey container is running yet, or none in that project. "+
		"Start one in another terminal, and it appears here. `docker compose ls` names your projects.",
		"还没有运行中的 Redis 或 Valkey 容器，或者该项目中没有。在另一个终端里启动一个，它就会出现在这里。`docker compose ls` 可以列出你的项目。")
	WatchCannotList = text("This system doesn't list your processes. Press `+` and name the ports of your nodes.",
		"这个系统无法列出你的进程。请按 `+` 输入节点的端口。")
	WatchWaitingFmt = text("Nothing listens at %s yet.", "%s 上还没有节点在监听。")

	WatchSingles     = text("Single nodes", "单节点")
	WatchReplication = text("Replication", "主从复制")
	WatchSentinels   = text("Sentinel", "哨兵")
	WatchUnjoined    = text("No cluster yet", "尚未组成集群")
	WatchCluster     = text("Cluster", "集群")
	WatchNodesUpFmt  = text("%d/%d up", "%d/%d 正常")

	WatchNoProblem  = text("No known problem in the nodes that answer.", "有响应的节点没有已知问题。")
	WatchAllStopped = text("These nodes have stopped. Press d to dismiss them.", "这些节点已停止。按 d 可以移除它们。")
	WatchChecking   = text("Checking…", "正在检查…")
	WatchMoreFmt    = text("(f: %d more)", "（f：还有 %d 条）")
	WatchHasSteps   = text("(f: the commands)", "（f：查看命令）")
	WatchErasesFmt  = text("ERASES: %s", "会清除：%s")
	WatchNext       = text("Next: ", "下一步：")
	WatchLessonFmt  = text("Lesson: %s", "课程：%s")
	WatchNotReached = text("not reached", "尚未达到")
	WatchNoStages   = text("No election has been seen. Its stages come from the sentinels' events, or from the log files of a cluster on this machine.",
		"还没有看到选举。选举的各个阶段来自哨兵的事件，或本机集群节点的日志文件。")

	WatchSettings   = text("Settings", "设置")
	WatchNoInfo     = text("Unknown: the node gives no replies.", "未知：该节点没有响应。")
	WatchNoSettings = text("Unknown: the node hasn't answered CONFIG GET.", "未知：该节点没有回复 CONFIG GET。")
	WatchNoLog      = text("Unknown: only your own nodes' log files can be read. If this node is yours, give it a logfile.",
		"未知：只能读取你自己节点的日志文件。如果这是你的节点，请给它设置 logfile。")

	WatchGroupKey    = text("group", "切换分组")
	WatchOpenKey     = text("node", "节点")
	WatchDismissKey  = text("dismiss", "移除")
	WatchSaveKey     = text("save", "保存")
	WatchAddKey      = text("add ports", "添加端口")
	WatchPasswordKey = text("password", "密码")

	WatchAskTargets  = text("Ports or URLs, such as 6379 7001-7006: ", "端口或 URL，例如 6379 7001-7006：")
	WatchAskPassword = text("Password for the nodes that ask for one: ", "节点所需的密码：")
	WatchSavedFmt    = text("Saved in %s. Next: redislab explain, whatif or play with that folder.", "已保存到 %s。可以把它交给 redislab explain、whatif 或 play。")
)
