package i18n

func (s *Strings) challenge() []word {
	return []word{
		{&s.AskHint, "a hint", "提示"},
		{&s.HintOf, "Hint %d of %d", "提示 %d/%d"},
		{&s.HintMore, "Find and fix it in the console (c). Press i for a hint.", "在控制台（c）里查明原因，然后修好它。卡住了？按 i 看提示。"},
		{&s.HintGoal, "You decide how: type in the console (c), then press enter to check. Stuck? Press i for a hint.", "怎么做由你决定：在控制台（c）里输入，按 enter 检查。卡住了？按 i 看提示。"},
		{&s.Reach, "Your goal:", "要达到："},
		{&s.HintCosts, " It costs %d points.", "每次扣 %d 分。"},
		{&s.HintLast, "Still stuck? Press i once more to see what to type.", "还是不行？再按一次 i，就会告诉你该输入什么。"},
		{&s.SolvedIn, "%d of %d points: %d min %d s, hints: %d, failed tries: %d.", "得分 %d/%d：用时 %d 分 %d 秒，提示 %d 次，无效的尝试 %d 次。"},
		{&s.SolvedByLab, "The lab solved it. Try it yourself later.", "这次是实验环境解决的。以后自己再试一次。"},
	}
}
