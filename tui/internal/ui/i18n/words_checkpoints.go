package i18n

// Where the nodes of a hands-on lab come from.
var (
	NodesKept = text("Your nodes and keys are as you left them. The nodes have restarted.",
		"你的节点和键都和离开时一样。节点已重启。")
	NodesInterrupted = text("The lab wasn't saved at its end. What you did after %s is lost.",
		"上次结束时没有保存，%s 之后的操作已丢失。")
	NodesRestored = text("Your nodes and keys are as they were at %s.", "你的节点和键已回到 %s 的状态。")
	NodesReplayed = text("The lab took your nodes from %s to here. /r goes back.",
		"实验环境用你的节点从%s做到了这里。按 /r 可以回退。")
	NodesNew = text("These are new nodes. Press /r to get your earlier ones back.",
		"这些是新节点。按 /r 可以找回之前的节点。")
	NodesLost = text("Your last lab wasn't saved, so its keys are lost. These are new nodes.",
		"上次的实验没有保存，其中的键已丢失。这些是新节点。")
	NodesRetaken = text("This step can't resume halfway, so you're back at its start. /r undoes that.",
		"这一步无法从中途继续，已回到它开始时。按 /r 可以撤销。")
	NodesRetakenWhy = text("Resuming could change this step's result. The nodes and keys that you left stay saved.",
		"从中途继续可能改变这一步的结果。你离开时的节点和键另有存档。")
	NodesUndoHint  = text(" Press /r to undo.", "按 /r 可以撤销。")
	NodesRestarted = text("A restart resets connections, counters and cached scripts. TTLs keep running.",
		"重启会重置连接、计数器和脚本缓存。TTL 照常计时。")
	NodesStarting    = text("Starting your nodes …", "正在启动你的节点 …")
	NodesCannotStart = text("Your checkpoints are unchanged. Press enter to try again, or /r to choose an earlier one.",
		"你的检查点没有改动。按 enter 重试，或按 /r 选择更早的检查点。")
	LabFinished = text("✓ This lab is done. Press /P to play with your nodes, or enter to go on.",
		"✓ 这个实验已完成。按 /P 在试验场中使用你的节点，按 enter 继续。")
	PlayOwnNodes      = text("playground", "试验场")
	PlayAfterLastStep = text("The playground opens after this lab's last step.", "完成这个实验的最后一步后，才能打开试验场。")
)

// Going back.
var (
	GoBackText = text("The lab saves first, so you can undo this. Your nodes then restart: "+
		"connections and counters reset, and TTLs keep running.",
		"实验环境会先保存，所以可以撤销。随后节点重启：连接和计数器重置，TTL 照常计时。")
	GoBackLabel    = text("rewind", "回退")
	GoBackThisStep = text("the start of this step", "这一步开始时")
	GoBackPassed   = text("the end of the step before", "上一步通过时")
	GoBackUndo     = text("undo", "撤销")
	GoBackNone     = text("none yet", "暂无")
	GoBackEarlier  = text("the start of an earlier step …", "更早的某一步开始时 …")
	GoBackAny      = text("any checkpoint …", "任意检查点 …")
	GoBackNew      = text("this step", "这一步")

	CheckpointsTitle   = text("Checkpoints, newest first", "检查点（从新到旧）")
	CheckpointFinished = text("after the last step", "最后一步之后")
	CheckpointPassed   = text("%s, not begun yet", "%s，通过上一步时")
	CheckpointBroken   = text("%s, repair offered", "%s，提示修复时")
	CheckpointLeft     = text("%s, on leaving", "%s，离开时")
	CheckpointWentBack = text("%s, before going back", "%s，回退之前")
	CheckpointReplays  = text("redone from %s", "从%s重做")
	CheckpointNone     = text("new nodes, without your keys", "新节点，没有你的键")
	CheckpointFailed   = text("%s, did not start", "%s，启动失败")

	RestartDiscards = text("You get new nodes. Your own keys and changes are lost.", "将使用新节点，你自己的键和改动都会丢失。")
	LeaveDiscards   = text("Your own keys and changes to these nodes are lost.", "你在这些节点上的键和改动都会丢失。")
	SolveMayDiscard = text("If the step needs a reset first, your own keys and changes are lost.",
		"如果需要先重置这一步，你自己的键和改动都会丢失。")
	SolveMayGoBack = text("The lab may first go back to the start of this step, without your newer keys. /r undoes that.",
		"实验环境可能先回到这一步开始时，不含之后写入的键。按 /r 可以撤销。")
)

// Opening another step than the one at which the learner has left their nodes.
var (
	MoveTitle    = text("You left your nodes at another step", "你的节点停在另一步")
	MoveRestores = text("This step uses your nodes and keys of %s, without later changes.", "这一步使用 %s 的节点和键，不含之后的改动。")
	MoveBuilds   = text("This step gets new nodes, without your keys.", "这一步将使用新节点，没有你的键。")
	MoveReplays  = text("The lab takes the steps between on your nodes, which may overwrite or delete your keys.",
		"实验环境会在你的节点上完成中间的步骤，可能覆盖或删除你的键。")
	MoveCanBeUndone = text(" What you have now stays saved, and /r returns to it.", "现在的状态仍然保存着，按 /r 可以回去。")
	MoveHere        = text("open this step", "打开这一步")
	MoveNot         = text("continue where I was", "从上次的位置继续")
)

// Opening a lab that last ran on another backend.
var (
	ElsewhereTitle = text("You left your nodes on another backend", "你的节点在另一个后端上")
	ElsewhereSaved = text("Your nodes and keys of %[2]s stay saved there. To get them back, quit and run:\n"+
		"redislab --backend %[1]s",
		"你在 %[2]s 的节点和键仍保存在那里。要找回它们，请退出并运行：\nredislab --backend %[1]s")
	ElsewhereLost = text("Your lab on the backend %s wasn't saved, so its keys are lost.",
		"你在后端 %s 上的实验没有保存，其中的键已丢失。")
	ElsewhereGoOn       = text("go on here", "在这里继续")
	ElsewhereOlderNodes = text("your older nodes of %s", "你在 %s 的旧节点")
	ElsewhereLeave      = text("leave", "离开")
)

// Saving.
var (
	LeaveKeptConfirm = text("Leave? Your nodes and keys are saved.", "离开吗？你的节点和键会保存。")
	SavingNodes      = text("Saving your nodes …", "正在保存你的节点 …")
	NotSavedTitle    = text("Not saved. Your nodes still run", "保存失败，节点仍在运行")
	NotSavedStay     = text("stay here", "留在这里")
	NotSavedGoOn     = text("go on without this checkpoint", "不保存这个检查点，继续")
	NotSavedDiscard  = text("go anyway, and lose what isn't saved", "仍然离开，丢弃未保存的内容")
	AboutResumeWalk  = text("Continue your walkthrough at “%s”.", "从“%s”继续逐节学习。")
)
