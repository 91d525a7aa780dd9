package i18n

// The task at the end of a lab.
var (
	TaskLabel     = text("task", "任务")
	TaskTitleFmt  = text("Your turn: %s", "轮到你了：%s")
	OpenTaskLabel = text("your turn: a task", "轮到你了：做任务")
	SkipTaskLabel = text("skip the task", "跳过任务")
	TaskOffer     = text("✓ This lab is done. Enter begins its task, /k skips it, and /P opens the playground.",
		"✓ 这个实验已完成。按 enter 开始它的任务，按 /k 跳过，按 /P 在试验场中使用你的节点。")
	TaskRestored = text("Your nodes are back as they were before the task, which begins again.",
		"你的节点已回到任务开始之前的样子，任务从头开始。")
	GoalChangedFmt = text("The goal has changed with the nodes' roles. It now names %s.",
		"节点的角色变了，目标也随之改变：%s。")
	InPlaceOfFmt  = text("%s in place of %s", "原来的 %[2]s 换成了 %[1]s")
	TaskStillOpen = text("You left this section's task open. Enter takes you back to it.",
		"这一节的任务还没有做完。按 enter 回到任务。")
	TaskSolvedAlone     = text("You solved this task alone.", "你独立完成了这个任务。")
	TaskSolvedWithHints = text("You solved this task, with hints.", "你借助提示完成了这个任务。")
	TaskSolutionSeen    = text("The task is done, with the lab's solution.", "任务已完成，用的是实验环境给出的解法。")
)

// Leaving a task, and coming back.
var (
	LeaveTaskConfirm  = text("Leave? This task will begin again.", "离开吗？这个任务下次会从头开始。")
	LeaveTaskRestores = text("Continue brings back the nodes and keys that you had before the task.",
		"继续时，节点和键会回到任务开始之前的样子。")
	LeaveBuildingConfirm = text("Leave? Your work on this task is saved.", "离开吗？你在这个任务中的进展会保存。")
	LeaveBuildingResumes = text("Continue restarts your nodes, and the task goes on from here.",
		"继续时，你的节点会重启，任务从这里接着做。")
	LeaveLosesSettings = text("Continue restarts your nodes, so each CONFIG SET without a CONFIG REWRITE is lost.",
		"继续时，你的节点会重启，没有用 CONFIG REWRITE 保存的 CONFIG SET 会丢失。")
	LeaveKeepsBreach = text("The broken rule stays broken. To begin the task again, use /r.",
		"已违反的规则不会因此撤销。要从头开始，请按 /r。")
	TaskResumed = text("The task goes on where you left it. Your nodes have restarted.",
		"任务从你离开的地方继续。你的节点已重启。")
)

// Tasks in the list of sections.
var (
	TaskIsOpen    = text("task open", "任务未完成")
	TaskIsSolved  = text("task solved", "任务已完成")
	TaskIsSkipped = text("task skipped", "任务已跳过")
)

// A task's rules, and the picture that a diagnosis hides.
var (
	TaskRuleBrokenFmt = text("A rule of this task is broken: %s.", "违反了任务的规则：%s。")
	TaskRuleRetry     = text("✗ This attempt can no longer pass. /r restores your nodes for another one.",
		"✗ 这次尝试已经无法通过。按 /r 恢复节点，再试一次。")
	ShowPictureLabel = text("show the picture", "显示示意图")
	PictureHidden    = text("Real servers have no diagram. /u shows it, and counts as a hint.",
		"真实的服务器没有示意图。按 /u 可以显示，但算一次提示。")
)

// Tasks in summaries and reports.
var (
	TasksTitle       = text("Tasks", "任务")
	TaskOpen         = text("still open", "尚未完成")
	TaskAlone        = text("solved alone", "独立完成")
	TaskWithHints    = text("solved with hints", "借助提示完成")
	TaskWithSolution = text("solution seen", "看过解法")
	TaskSkipped      = text("skipped", "已跳过")
	ReportTaskResult = text("result", "结果")
)
