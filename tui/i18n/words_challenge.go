package i18n

// Challenges and hints.
var (
	AskHint     = text("hint", "提示")
	HintOf      = text("Hint %d of %d", "提示 %d/%d")
	HintMore    = text("Find the cause in the console (c) and fix it. Press i for a hint.", "在控制台（c）里查明原因并修复。按 i 看提示。")
	HintGoal    = text("Work it out in the console (c), then press enter to check. Press i for a hint.", "在控制台（c）里自己尝试，然后按 enter 检查。按 i 看提示。")
	YourGoal    = text("Your goal:", "你的目标：")
	HintBreak   = text("Cause faults with f. Press i for a hint.", "按 f 制造故障。按 i 看提示。")
	HintCost    = text(" It costs %d of 100 points.", "每条提示扣 %d 分（满分 100）。")
	HintLast    = text("Still stuck? Press i once more to see what to type.", "还是不行？再按一次 i，就会告诉你该输入什么。")
	SolvedIn    = text("%d of %d points. Time: %d min %d s, hints: %d, failed tries: %d.", "得分 %d/%d：用时 %d 分 %d 秒，提示 %d 次，失败 %d 次。")
	SolvedByLab = text("The lab solved it. Try it yourself later.", "这次是实验环境解决的。以后自己再试一次。")
)
