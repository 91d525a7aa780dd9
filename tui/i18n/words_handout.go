package i18n

func (s *Strings) handout() []word {
	return []word{
		{&s.Handout, "check your handout", "核对讲义"},
		{&s.HandoutHint, "claims", "讲义"},
		{&s.ProveIt, "prove it", "去验证"},
		{&s.OnlyDoubtful, "doubtful claims only", "只看有问题的"},
		{&s.AllClaims, "all claims", "全部说法"},
		{&s.ClaimsCount, "%d claims, %d in doubt", "%d 条说法，%d 条有问题"},
		{&s.ClaimsLegend, "✓ true  ✗ false  ↻ not always true  ≈ incomplete  · to do, to measure", "✓ 正确  ✗ 不对  ↻ 不总是对  ≈ 说得不全  · 步骤、计算"},
		{&s.NoClaim, "No claim matches these words.", "没有说法包含这些词。"},
		{&s.HelpHandout, "Claims", "说法"},
		{&s.ProvedIn, "See it in “%s”, step %d: %s", "验证：“%s”第 %d 步：%s"},
		{&s.ClaimTrue, "True.", "正确。"},
		{&s.ClaimDated, "Outdated or not always true.", "已过时，或并非总是如此。"},
		{&s.ClaimFalse, "False.", "不对。"},
		{&s.ClaimVague, "Incomplete.", "说得不全。"},
		{&s.ClaimCalculation, "Something to measure.", "以实测为准。"},
		{&s.ClaimSetUp, "Something to do.", "一个操作步骤。"},
	}
}
