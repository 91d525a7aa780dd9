package i18n

// What a step says when it lacks something, or has reached its goal by another route.
var (
	UnmetReason = text("%s.", "%s。")
	UnmetGoBack = text("✗ This step can't go on like this. Press enter to go back.", "✗ 这一步无法照这样继续。按 enter 回退。")
	LineUndone  = text("“%s” was undone before the step passed.", "这一步还没通过，“%s”的效果就被撤销了。")
	UnmetRepair = text("Send the repair, or go back with /r.", "请发送修复命令，或用 /r 回退。")
)
