package i18n

// What a step says when it lacks something, or has reached its goal by another route.
var (
	UnmetReason        = text("✗ %s.", "✗ %s。")
	UnmetRepairHeading = text("Repair that first:", "请先修复：")
	UnmetGoBackHint    = text("Go back to the start of this step, or further.", "请回到这一步的开头，或更早的位置。")
	UnmetGoBack        = text("✗ This step can't go on like this. Press enter to go back.", "✗ 这一步无法照这样继续。按 enter 回退。")
	UnmetRepair        = text("✗ Press c and type the repair (→ fills it in), or press r to go back.",
		"✗ 按 c 输入修复命令（按 → 自动填入），或按 r 回退。")
	UnmetRepairInConsole = text("✗ Type the repair (→ fills it in), or press esc and r to go back.",
		"✗ 请输入修复命令（按 → 自动填入），或按 esc 再按 r 回退。")
	GoalReached = text("Your nodes have reached this step's goal. Press enter to check.", "你的节点已达到这一步的目标。按 enter 检查。")
)
